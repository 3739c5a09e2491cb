#include "daemon/web/replay/replays.hpp"

#include <algorithm>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/async/spare_memory.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/history/recording/files.hpp"
#include "daemon/web/server/site.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kWeek = std::chrono::days(7);
/// A longer replay continues in the background.
constexpr Nanoseconds kWaitForReplay = std::chrono::seconds(3);
/// A page is cached for this multiple of the time that its replay took, which limits the CPU use to 1%.
constexpr int kCacheFactor = 100;

std::vector<std::uint64_t> fingerprints_of(const std::vector<rules::RuleGroup>& groups) {
  std::vector<std::uint64_t> out;
  out.reserve(groups.size());
  for (const auto& group : groups) out.push_back(group.fingerprint);
  return out;
}

/// The job may continue after the request has been cancelled, and owns all that it touches.
struct WeekReplay {
  std::string directory, alert;
  WallTime now;
  std::vector<rules::RuleGroup> groups;
  rules::GroupSettings settings;
  replay::Tunings tunings;
  std::stop_token stop;
  std::optional<double> threshold;
  std::function<void(const Round&)> on_round = nullptr;
};

/// In the notation of the configuration.
std::optional<double> parse_threshold(const ThresholdSpec& spec, std::string_view text) {
  if (spec.is_duration) {
    const auto time = parse_duration(text);
    return time ? std::optional(seconds(*time)) : std::nullopt;
  }
  return parse_uint64(text).transform([](std::uint64_t number) { return static_cast<double>(number); });
}

Result<ReplayedWeek> play_week(const WeekReplay& job) {
  // The rest is for what every replay needs, and for the error of the estimate.
  constexpr std::size_t kEstimatedBytes = (kReplayMebibytes - 8) << 20U;
  const auto since = job.now - kWeek;
  const auto read = [&](recording::Reader& into) {
    return recording::read_directory(recording::recording_directory(job.directory), since, into);
  };
  const auto tunings =
      job.threshold
          ? replay::with_threshold(job.tunings, threshold_of_alert(job.alert)->threshold, *job.threshold)
          : job.tunings;
  auto played = replay::play_alert(read, since, job.alert, job.groups, job.settings, tunings, kEstimatedBytes,
                                   job.stop, job.on_round);
  if (!played && played.error().kind() == ErrorKind::too_large)
    return ReplayedWeek{.made = job.now, .outcome = {}, .then = {}, .too_large = true};
  if (!played) return std::unexpected(played.error());

  ReplayedWeek week{.made = job.now, .outcome = std::move(*played), .then = {}};
  if (!week.outcome.span.from) return week;
  auto then = replay::raised_then(journal_folder(job.directory), week.outcome.span, job.alert);
  if (!then) return std::unexpected(then.error());
  week.then = std::move(*then);
  return week;
}

Result<std::string> week_page(const WeekReplay& job) {
  auto week = play_week(job);
  if (!week) return std::unexpected(week.error());
  week->threshold = job.threshold;
  return replay_page(job.alert, rules::replay_path(job.alert), *week);
}

}  // namespace

void Replays::forget_stale(const std::vector<rules::RuleGroup>& groups, const replay::Tunings& tunings) {
  auto fingerprints = fingerprints_of(groups);
  if (fingerprints != fingerprints_ || tunings != tunings_) {
    pages_.clear();
    running_ = nullptr;
  }
  fingerprints_ = std::move(fingerprints);
  tunings_ = tunings;
  const auto now = parts_.clock.steady();
  std::erase_if(pages_, [now](const auto& entry) { return entry.second.fresh_until <= now; });
}

Result<void> Replays::collect() {
  if (!running_ || !running_->is_done) return {};
  const auto done = std::exchange(running_, nullptr);
  if (!done->html) return std::unexpected(done->html.error());
  const auto now = parts_.clock.steady();
  pages_[done->key] = {.html = std::move(*done->html),
                       .fresh_until = now + (now - done->began) * kCacheFactor};
  return {};
}

Task<net::ServerReply> Replays::page(std::string alert, std::string threshold,
                                     std::vector<rules::RuleGroup> groups, rules::GroupSettings settings,
                                     replay::Tunings tunings) {
  if (parts_.directory.empty())
    co_return net::text_reply(404, "recording is disabled because --storage.path is not set\n");
  const auto known = std::ranges::any_of(groups, [&](const rules::RuleGroup& group) {
    return std::ranges::any_of(
        group.rules, [&](const rules::RulePtr& rule) { return rule->alerting && rule->name == alert; });
  });
  if (!known) co_return net::text_reply(404, "no rule defines an alert with this name\n");
  const auto* const spec = threshold_of_alert(alert);
  const std::pair key(alert, spec != nullptr ? parse_threshold(*spec, threshold) : std::nullopt);
  if (!threshold.empty() && !key.second) {
    co_return net::text_reply(400, spec == nullptr ? "this alert has no threshold\n"
                                   : spec->is_duration
                                       ? "the threshold must be a duration, such as 90s or 5m\n"
                                       : "the threshold must be a whole number\n");
  }

  const auto held = co_await replaying_->acquire();
  if (!held) co_return net::text_reply(503, "the daemon is shutting down\n");
  forget_stale(groups, tunings);
  auto collected = collect();
  if (collected && !pages_.contains(key) && !running_) {
    co_await parts_.recorder.flush();
    const auto running = running_ = std::make_shared<Running>(key, parts_.clock.steady());
    WeekReplay job{.directory = parts_.directory,
                   .alert = alert,
                   .now = parts_.clock.wall(),
                   .groups = std::move(groups),
                   .settings = std::move(settings),
                   .tunings = std::move(tunings),
                   .stop = stop_.get_token(),
                   .threshold = key.second};
    job.on_round = [running](const Round& round) { running->reached = round.at; };
    auto play = [running, job = std::move(job)] {
      running->has_started = true;
      running->html = week_page(job);
      trim_heap();
      running->is_done = true;
      return true;
    };
    auto replaying = async::run(&parts_.disk, std::move(play), {.lane = "replay", .timeout = kWaitForReplay});
    const auto in_time = co_await std::move(replaying);
    // A job that has not started by its timeout never will, so the next request submits it again.
    if (!in_time && !running->has_started) running_ = nullptr;
    collected = collect();
  }
  if (!collected) co_return net::text_reply(500, collected.error().message() + "\n");
  if (const auto page = pages_.find(key); page != pages_.end())
    co_return exporting::page_reply(200, page->second.html);

  const auto reached = running_ && running_->key == key ? running_->reached.load() : WallTime();
  auto reply = exporting::page_reply(202, replay_progress_page(alert, reached, parts_.clock.wall()));
  reply.headers.emplace_back("Refresh", "2");
  co_return reply;
}

}  // namespace qw
