#include "daemon/targets/discovery/pod_feeds.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "daemon/core/base/log.hpp"

namespace qw::members {
namespace {

/// How long a start or a reload waits for an API server.
constexpr Nanoseconds kFirstListTimeout = std::chrono::seconds(10);
/// How long a start or a reload waits for the state file.
constexpr Nanoseconds kPodStateTimeout = std::chrono::seconds(2);

std::vector<std::shared_ptr<const config::PodSource>> pod_sources_in(const config::Config& config) {
  std::vector<std::shared_ptr<const config::PodSource>> out;
  for (const auto* list : {&config.targets, &config.templates}) {
    for (const auto& target : *list) {
      for (const auto& sources : target.sources) {
        if (sources.kubernetes) out.push_back(sources.kubernetes);
      }
    }
  }
  return out;
}

}  // namespace

std::shared_ptr<PodFeed> find_feed(const Feeds& feeds, const config::PodSource& source) {
  const auto found =
      std::ranges::find_if(feeds, [&source](const auto& feed) { return feed->source().same_watch(source); });
  return found == feeds.end() ? nullptr : *found;
}

Task<Feeds> PodFeeds::prepare(const config::Config& config, Feeds before) {
  Feeds feeds;
  std::optional<SavedPods> known;
  std::vector<std::shared_ptr<PodFeed>> added;
  const auto sources = pod_sources_in(config);
  for (const auto& source : sources) {
    if (find_feed(feeds, *source)) continue;
    auto feed = find_feed(before, *source);
    if (!feed) {
      if (!known) {
        known = co_await load();
        // A feed with other credentials begins with what its predecessor had.
        for (const auto& old : before) known->insert_or_assign(query_key(old->source()), old->pods());
      }
      feed = added.emplace_back(std::make_shared<PodFeed>(*source, (*known)[query_key(*source)]));
    }
    feeds.push_back(std::move(feed));
  }

  std::vector<Task<bool>> lists;
  for (const auto& feed : added)
    lists.push_back(PodFeed::start(feed, tools_, tools_.clock.steady() + kFirstListTimeout));
  if (!lists.empty()) co_await async::all(std::move(lists));
  co_return feeds;
}

void PodFeeds::run_only(const Feeds& feeds, const asio::any_io_executor& executor,
                        const async::TaskGroup::OnBug& on_bug, const std::function<void()>& changed) {
  if (stopped_) return;
  std::erase_if(ending_, [](const auto& tasks) { return tasks->size() == 0; });
  auto before = std::exchange(running_, {});
  for (const auto& feed : feeds) {
    if (auto kept = before.extract(feed)) {
      running_.insert(std::move(kept));
      continue;
    }
    auto& tasks = running_[feed] = std::make_unique<async::TaskGroup>(executor, on_bug);
    tasks->spawn("Pod discovery", PodFeed::run(feed, tools_, changed));
  }
  for (auto& [feed, tasks] : before) {
    tasks->cancel();
    ending_.push_back(std::move(tasks));
  }
}

Task<void> PodFeeds::stop() {
  run_only({}, {}, {}, {});
  stopped_ = true;
  const auto ending = std::exchange(ending_, {});
  for (const auto& tasks : ending) co_await tasks->join();
}

Task<SavedPods> PodFeeds::load() {
  if (tools_.storage.empty()) co_return SavedPods();
  auto job = [writer = writer_] { return writer->file.read(parse_pod_state, print_pod_state); };
  auto loading =
      async::run(&tools_.disk, std::move(job), {.lane = writer_->file.path(), .timeout = kPodStateTimeout});
  auto saved = co_await std::move(loading);
  read_failed_ = !saved;
  if (saved) co_return std::move(saved->value).value_or(SavedPods());
  writer_->file.give_up(saved.error().message());
  co_return SavedPods();
}

void PodFeeds::save(const Feeds& feeds) {
  // Until the API server responds, an unread file is more useful than empty lists.
  const auto is_empty = [](const auto& feed) { return feed->pods().groups().empty(); };
  if (tools_.storage.empty() || (read_failed_ && std::ranges::all_of(feeds, is_empty))) return;

  const auto& path = writer_->file.path();
  const auto note_failure = [writer = writer_, path](const std::string& why) {
    if (!writer->failed.exchange(true))
      log::warning("cannot save the Pod lists", {{"file", path}, {"reason", why}});
  };
  if (writer_->busy) {
    if (tools_.clock.steady() - write_started_ > tools_.disk.timeout())
      note_failure("the file system does not respond");
    return;
  }

  decltype(saved_) revisions;
  for (const auto& feed : feeds) revisions.emplace(feed, feed->pods().revision());
  if (revisions == saved_ && !writer_->failed) return;

  SavedPods state;
  for (const auto& feed : feeds) state.emplace(query_key(feed->source()), feed->pods());
  saved_ = std::move(revisions);
  write_started_ = tools_.clock.steady();
  writer_->busy = true;
  auto job = [writer = writer_, note_failure, state = std::move(state)] {
    if (const auto written = writer->file.write(print_pod_state(state))) {
      writer->failed = false;
    } else {
      note_failure(written.error().message());
    }
    writer->busy = false;
  };
  tools_.disk.post(std::move(job), path);
}

}  // namespace qw::members
