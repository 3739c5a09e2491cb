#include "daemon/web/server/live_page.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <utility>

#include "daemon/core/async/condition_variable.hpp"
#include "daemon/core/base/gzip.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/series/track.hpp"
#include "daemon/history/week/history.hpp"
#include "daemon/web/metrics/page.hpp"
#include "daemon/web/pages/history_ranges.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/server/form.hpp"
#include "daemon/web/server/page_stream.hpp"
#include "daemon/web/server/shared_builds.hpp"

namespace qw::exporting {
namespace {

constexpr Nanoseconds kRenewEvery = std::chrono::seconds(1);
/// In a hurry, but not more often: something may flap.
constexpr Nanoseconds kRenewAfter = std::chrono::milliseconds(400);
/// To tell one who looks takes some 15 us of the loop: however many look, it is about 1 ms each second.
constexpr Nanoseconds kRestForEach = std::chrono::milliseconds(15);
/// What is not urgent is sent this often.
constexpr Nanoseconds kSendAllEvery = std::chrono::seconds(5);
/// Who hears nothing for longer thinks that we are gone (the script: 25 s).
constexpr Nanoseconds kBeatEvery = std::chrono::seconds(10);
constexpr Nanoseconds kTrendLength = std::chrono::minutes(10);
/// Other targets, silences and deliveries also change the page of a target.
constexpr Nanoseconds kShareTargetFor = std::chrono::seconds(3);
/// The history of so few series is sampled in less time than it takes to wake a worker.
constexpr std::size_t kSampledOnLoop = 2'000;

/// What a worker has built.
struct Built {
  explicit Built(std::uint64_t number_) : number(number_) {}
  const std::uint64_t number;
  std::vector<status::Section> sections;
  WallTime at;
  std::atomic<bool> done = false;  ///< all of it is the worker's until then
};

/// The series that the page of a target draws. Finding them reads every queue, so it is done once for each
/// probe round, however many pages are open.
struct DrawnSeries {
  explicit DrawnSeries(const RoundPtr& round_) : round(round_) {}
  const std::weak_ptr<const Round> round;
  std::vector<SeriesPtr> series;
  std::atomic<bool> done = false;  ///< `series` belongs to the worker until then
};

/// The page of a target, which its viewers share until the next probe round.
struct SharedPage {
  std::weak_ptr<const Round> round;
  SteadyTime until;
  LivePage::Body body;
};

std::string join(const Built& built, WallTime wall) {
  auto out = status::page_head("quorumwatch", "/", "/events?since=" + std::to_string(built.number), wall);
  for (const auto& section : built.sections) out += section.html;
  return out + status::page_tail();
}

status::Trend trend_in(const store::Track& track, SteadyTime now) {
  status::Trend trend;
  track.visit(now - kTrendLength, now, [&trend](SteadyTime at, double value) {
    if (!store::is_stale_marker(value)) trend.push_back({.at = at, .value = value});
  });
  return trend;
}

RoundPtr find_round(const store::Snapshot& snapshot, const TargetId& id) {
  const auto found = std::ranges::find(
      snapshot.rounds, id, [](const RoundPtr& round) -> const TargetId& { return round->target; });
  return found == snapshot.rounds.end() ? nullptr : *found;
}

}  // namespace

struct LivePage::Impl {
  Impl(store::Store& store_, async::WorkerPool& pool_, Source source_)
      : store(store_), pool(pool_), source(std::move(source_)), builds(pool_), targets(pool_) {
    // Beyond whatever an earlier process has given to pages that are still open somewhere.
    number = static_cast<std::uint64_t>(
        std::chrono::floor<std::chrono::milliseconds>(clock.wall().time_since_epoch()).count());
  }

  status::View view();
  SharedBuilds::Plan plan(bool compressed);
  SharedBuilds::Plan plan_target(const TargetId& id, const status::TargetQuery& query,
                                 const std::vector<SeriesPtr>& drawn, bool compressed);
  std::shared_ptr<DrawnSeries> drawn_in(const RoundPtr& round);
  void release(bool all);
  void forget_old_pages() {
    std::erase_if(shared_pages, [now = clock.steady()](const auto& entry) {
      return entry.second.until <= now || entry.second.round.expired();
    });
  }

  SystemClock clock;
  store::Store& store;
  async::WorkerPool& pool;
  Source source;
  MachinesSource machines;
  status::HistoryPtr history;
  SharedBuilds builds;
  SharedBuilds targets;
  std::uint64_t number;
  std::vector<std::shared_ptr<Built>> builds_begun;  ///< and not yet released
  SteadyTime sent_all, sent;
  std::shared_ptr<PageHub> hub = std::make_shared<PageHub>();
  /// The number by which `targets` knows a target; given once.
  std::map<TargetId, unsigned> keys;
  std::map<TargetId, std::shared_ptr<DrawnSeries>> drawn_by_target;
  std::map<unsigned, SharedPage> shared_pages;
  bool hurry = false;  ///< since the last renewal
  async::ConditionVariable hurried;
  async::ConditionVariable opened;  ///< a stream was opened
};

LivePage::LivePage(store::Store& store, async::WorkerPool& pool, Source source, MachinesSource machines)
    : impl_(std::make_unique<Impl>(store, pool, std::move(source))) {
  impl_->machines = std::move(machines);
}
LivePage::~LivePage() = default;

status::View LivePage::Impl::view() {
  auto out = source ? source() : status::View();
  out.snapshot = store.snapshot();
  out.history = history;
  out.wall = clock.wall();
  out.now = clock.steady();
  return out;
}

SharedBuilds::Plan LivePage::Impl::plan(bool compressed) {
  auto built = std::make_shared<Built>(++number);
  builds_begun.push_back(built);
  auto taken = std::make_shared<const status::View>(view());
  const auto generation = taken->snapshot->generation;
  built->at = taken->wall;
  return {generation, [built = std::move(built), taken = std::move(taken), compressed] {
            built->sections = status::sections(*taken);
            built->done = true;
            auto page = join(*built, taken->wall);
            return compressed ? gzip(page) : page;
          }};
}

/// Called when a build has ended. The newest one stays listed, as it may be released in part.
void LivePage::Impl::release(bool all) {
  std::shared_ptr<Built> newest;
  for (const auto& built : builds_begun) {
    if (built->done) newest = built;
  }
  if (newest) {
    std::erase_if(builds_begun, [&](const auto& built) { return built->number < newest->number; });
  }
  if (!newest) return;
  const auto now = clock.steady();
  all = all || now - sent_all >= kSendAllEvery;
  bool tell = hub->take(newest->number, newest->sections, all, newest->at);
  if (all) sent_all = now;
  if (!tell && now - sent >= kBeatEvery) {
    hub->beat(newest->number, newest->at);
    tell = true;
  }
  if (!tell) return;
  sent = now;
  hub->wake();
}

Task<Result<LivePage::Body>> LivePage::page(bool compressed) {
  auto& impl = *impl_;
  std::function<SharedBuilds::Plan()> plan = [&impl, compressed] { return impl.plan(compressed); };
  const auto generation = impl.store.snapshot()->generation;
  auto body = co_await impl.builds.get(compressed ? 1 : 0, generation, std::move(plan));
  // What this page shows, the streams must not take for something that they have yet to send.
  impl.release(true);
  co_return body;
}

Task<void> LivePage::renew() {
  auto& impl = *impl_;
  std::function<SharedBuilds::Plan()> plan = [&impl] { return impl.plan(false); };
  const auto generation = impl.store.snapshot()->generation;
  const auto built = co_await impl.builds.get(0, generation, std::move(plan));
  impl.release(false);
}

Task<void> LivePage::run() {
  auto& impl = *impl_;
  auto sample_due = next_tick(impl.clock.steady(), status::History::kSampleEvery);
  while (true) {
    if (impl.clock.steady() >= sample_due) {
      co_await sample();
      sample_due = next_tick(impl.clock.steady(), status::History::kSampleEvery);
    }
    if (impl.hub->streams() == 0) {
      const bool going_on = co_await impl.opened.wait_until(sample_due);
      if (!going_on) co_return;
      continue;
    }
    const auto renewed = impl.clock.steady();
    const auto rest = std::max(kRenewAfter, kRestForEach * static_cast<std::int64_t>(impl.hub->streams()));
    const bool rested = co_await async::sleep_until(renewed + rest);
    if (!rested) co_return;
    if (!impl.hurry) {
      const bool going_on = co_await impl.hurried.wait_until(renewed + std::max(rest, kRenewEvery));
      if (!going_on) co_return;
    }
    impl.hurry = false;
    if (impl.hub->streams() > 0) co_await renew();
  }
}

Task<void> LivePage::sample() {
  auto& impl = *impl_;
  impl.forget_old_pages();
  auto job = [before = impl.history, snapshot = impl.store.snapshot(), now = impl.clock.steady(),
              machines = impl.machines ? impl.machines() : std::make_shared<const Machines>()] {
    return std::make_shared<const status::History>(
        status::with_sample(before.get(), *snapshot, now, *machines));
  };
  const auto rows = impl.history ? impl.history->hosts.size() + impl.history->targets.size() : 0;
  const bool small = impl.store.series() + rows <= kSampledOnLoop;
  auto next = co_await async::run(small ? nullptr : &impl.pool, std::move(job));
  // A timeout leaves a gap in the plots.
  if (next) impl.history = std::move(*next);
}

void LivePage::hurry() {
  impl_->hurry = true;
  impl_->shared_pages.clear();
  impl_->hurried.notify_all();
}

Task<std::shared_ptr<net::ServerStream>> LivePage::open(std::string query) {
  if (impl_->hub->streams() >= kMostStreams) co_return nullptr;
  const Form form(query, "");
  const auto seen = parse_uint64(form.get("since")).value_or(0);
  impl_->opened.notify_all();
  // A page of the future is one of another process.
  co_return std::make_shared<PageHub::Stream>(impl_->hub, seen > impl_->number ? 0 : seen);
}

void LivePage::close_streams() {
  impl_->hub->close_all();
}

status::View LivePage::view() {
  return impl_->view();
}

status::HistoryPtr LivePage::history() const {
  return impl_->history;
}

std::size_t LivePage::streams() const {
  return impl_->hub->streams();
}

SharedBuilds::Plan LivePage::Impl::plan_target(const TargetId& id, const status::TargetQuery& query,
                                               const std::vector<SeriesPtr>& drawn, bool compressed) {
  auto taken = std::make_shared<status::View>(view());
  for (const auto& series : drawn) {
    std::vector<store::Matcher> matchers{{.label = "__name__", .value = std::string(series->family->name)}};
    for (const auto& [name, value] : Labels(series->labels))
      matchers.push_back({.label = name, .value = value});
    for (const auto* track : store.find(matchers))
      taken->trends[track->series()] = trend_in(*track, taken->now);
  }
  const auto generation = taken->snapshot->generation;
  return {generation, [taken = std::move(taken), id, query, compressed] {
            const auto round = find_round(*taken->snapshot, id);
            if (round == nullptr) return std::string();
            auto page = status::target_page(*taken, *round, query);
            return compressed ? gzip(page) : page;
          }};
}

std::shared_ptr<DrawnSeries> LivePage::Impl::drawn_in(const RoundPtr& round) {
  std::erase_if(drawn_by_target, [](const auto& one) { return one.second->round.expired(); });
  auto& drawn = drawn_by_target[round->target];
  if (!drawn || drawn->round.lock() != round) drawn = std::make_shared<DrawnSeries>(round);
  return drawn;
}

Task<Result<LivePage::Body>> LivePage::target(TargetId id, status::TargetQuery query, bool compressed) {
  auto& impl = *impl_;
  const auto snapshot = impl.store.snapshot();
  const auto round = find_round(*snapshot, id);
  if (round == nullptr) co_return Body();
  const auto drawn = impl.drawn_in(round);
  if (!query.raw && !drawn->done) {
    auto find = [drawn, round] {
      // The jobs of a lane run one at a time, and an earlier request may have done the work.
      if (!drawn->done) drawn->series = status::wanted_trends(*round);
      drawn->done = true;
      return true;
    };
    auto finding = async::run(&impl.pool, std::move(find), {.lane = "trends"});
    const auto found = co_await std::move(finding);
    if (!found) co_return std::unexpected(found.error());
  }
  // Each target has a page for each range, and the raw page.
  constexpr auto kRaw = static_cast<unsigned>(status::kHistoryRanges.size());
  const auto variant = query.raw ? kRaw : static_cast<unsigned>(status::index_of_range(query.range));
  const auto known = impl.keys.emplace(id, static_cast<unsigned>(impl.keys.size())).first->second;
  const auto key = (known * (kRaw + 1) + variant) * 2 + (compressed ? 1U : 0U);
  impl.forget_old_pages();
  if (const auto shared = impl.shared_pages.find(key);
      shared != impl.shared_pages.end() && shared->second.round.lock() == round)
    co_return shared->second.body;
  std::function<SharedBuilds::Plan()> plan = [&impl, id, query, drawn, compressed] {
    return impl.plan_target(id, query, query.raw ? std::vector<SeriesPtr>() : drawn->series, compressed);
  };
  auto body = co_await impl.targets.get(key, snapshot->generation, std::move(plan));
  // It may have gone meanwhile.
  if (body && (*body)->empty()) co_return Body();
  if (body)
    impl.shared_pages[key] = {.round = round, .until = impl.clock.steady() + kShareTargetFor, .body = *body};
  co_return body;
}

Task<Result<LivePage::Body>> LivePage::list(status::ListQuery query, status::StopPredictor predict,
                                            bool compressed) {
  auto write = [view = std::make_shared<const status::View>(impl_->view()), query = std::move(query),
                predict = std::move(predict), compressed] {
    const auto page = status::list_page(*view, query, predict);
    return std::make_shared<const std::string>(compressed ? gzip(page) : page);
  };
  // One at a time, so that open lists cannot occupy all workers.
  return async::run(&impl_->pool, std::move(write), {.lane = "lists"});
}

}  // namespace qw::exporting
