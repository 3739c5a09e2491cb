#include "daemon/app/replays.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/app/chronicle.hpp"
#include "daemon/recording/files.hpp"
#include "daemon/rules/links.hpp"
#include "daemon/status/page.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kWeek = std::chrono::days(7);
/// A page that stays open asks again and again: of all time, at most so much goes into its answers.
constexpr int kOneIn = 100;

std::vector<std::uint64_t> fingerprints_of(const std::vector<rules::RuleGroup>& groups) {
  std::vector<std::uint64_t> out;
  out.reserve(groups.size());
  for (const auto& group : groups) out.push_back(group.fingerprint);
  return out;
}

Result<ReplayedWeek> play_week(const std::string& folder, WallTime now, std::vector<rules::RuleGroup> groups,
                               const rules::GroupSettings& settings, const replay::Tunings& tunings,
                               const std::stop_token& stop) {
  const auto since = now - kWeek;
  const auto read = [&](recording::Reader& into) {
    return recording::read_folder(recording::recording_folder(folder), since, into);
  };
  auto played = replay::play(read, since, {std::move(groups)}, settings, stop, tunings);
  if (!played) return std::unexpected(played.error());
  ReplayedWeek week{.made = now, .outcome = std::move(*played), .then = {}};
  if (!week.outcome.span.from) return week;
  auto then = replay::raised_then(journal_folder(folder), week.outcome.span);
  if (!then) return std::unexpected(then.error());
  week.then = std::move(*then);
  return week;
}

}  // namespace

bool Replays::is_fresh(const std::vector<rules::RuleGroup>& groups) const {
  return week_ && parts_.clock.steady() < fresh_until_ && fingerprints_of(groups) == fingerprints_;
}

Task<net::ServerReply> Replays::page(std::string alert, std::vector<rules::RuleGroup> groups,
                                     rules::GroupSettings settings, replay::Tunings tunings) {
  if (parts_.folder.empty())
    co_return net::text_reply(404, "recording is disabled because --storage.path is not set\n");
  const auto known = std::ranges::any_of(groups, [&](const rules::RuleGroup& group) {
    return std::ranges::any_of(
        group.rules, [&](const rules::RulePtr& rule) { return rule->alerting && rule->name == alert; });
  });
  if (!known) co_return net::text_reply(404, "no rule defines an alert with this name\n");
  const auto held = co_await one_->acquire();
  if (!held) co_return net::text_reply(503, "the daemon is shutting down\n");
  if (!is_fresh(groups) || tunings != tunings_) {
    if (!worker_) worker_.emplace(1);
    co_await parts_.recorder.flush();
    const auto began = parts_.clock.steady();
    auto fingerprints = fingerprints_of(groups);
    // The job may go on after this has been cancelled, and owns all that it touches.
    struct Work {
      std::string folder;
      WallTime now;
      std::vector<rules::RuleGroup> groups;
      rules::GroupSettings settings;
      replay::Tunings tunings;
      std::stop_token stop;
      Result<ReplayedWeek> week;
    };
    auto work = std::make_shared<Work>(parts_.folder, parts_.clock.wall(), std::move(groups),
                                       std::move(settings), tunings, stop_.get_token(), ReplayedWeek());
    co_await worker_->run([work] {
      work->week = play_week(work->folder, work->now, std::move(work->groups), work->settings, work->tunings,
                             work->stop);
    });
    if (!work->week) co_return net::text_reply(500, work->week.error().message() + "\n");
    week_ = std::make_shared<const ReplayedWeek>(std::move(*work->week));
    fingerprints_ = std::move(fingerprints);
    tunings_ = std::move(tunings);
    const auto now = parts_.clock.steady();
    fresh_until_ = now + (now - began) * kOneIn;
  }
  auto reply =
      net::reply(200, "text/html; charset=utf-8", replay_page(alert, rules::replay_path(alert), *week_));
  reply.headers.emplace_back("Cache-Control", "no-store");
  reply.headers.emplace_back("Content-Security-Policy", status::kPolicy);
  co_return reply;
}

}  // namespace qw
