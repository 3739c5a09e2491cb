#include "probes/systems/postgres/postgres_subscriptions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/core/model/metric_names.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kPostgresSubscriptionStopped{
    metric::kPostgresSubscriptionStopped,
    MetricType::gauge,
    "1 if an enabled subscription has no worker, has received nothing for wal_receiver_timeout, or keeps "
    "failing to copy a table or to apply changes, or if disable_on_error has disabled a subscription. Absent "
    "until that first happens.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .what = "subscription_stopped",
     .text = "a subscription is not applying changes",
     .flickers = true}};

namespace {

/// A restart of the publisher is an error too.
constexpr unsigned kErrorsOfFailure = 3;
/// Errors that are further apart are unrelated. A worker restarts after 5 s by default.
constexpr Nanoseconds kLongestRetryPause = std::chrono::minutes(3);
constexpr Nanoseconds kShortestRecovery = std::chrono::seconds(20);
constexpr std::size_t kMaxNamedFailures = 3;

}  // namespace

void PostgresSubscriptions::ErrorSeries::observe(std::uint64_t count, bool is_retrying, SteadyTime now) {
  if (now - last_attempt > kLongestRetryPause) rises = 0;
  const bool has_risen = count > std::exchange(errors, count);
  if (has_risen || is_retrying) last_attempt = now;
  if (!has_risen) return;
  ++rises;
  period = now - std::exchange(last_rise, now);
}

bool PostgresSubscriptions::ErrorSeries::is_failing(SteadyTime now) const {
  return rises >= kErrorsOfFailure && now - last_rise <= std::max(kShortestRecovery, 2 * period);
}

std::string PostgresSubscriptions::find_failure(const wire::SubscriptionErrors& row, Subscription& known,
                                                SteadyTime now) {
  known.apply.observe(row.apply_errors, /*is_retrying=*/false, now);
  known.copy.observe(row.copy_errors, row.is_copying, now);
  const auto errors = row.apply_errors + row.copy_errors;
  if (!row.enabled) {
    // The counters can be reset.
    known.earlier_errors = std::min(known.earlier_errors, errors);
    const bool is_by_error = row.disables_on_error && errors > known.earlier_errors;
    return is_by_error ? "is disabled after an error (disable_on_error)" : "";
  }

  known.earlier_errors = std::exchange(known.errors_while_enabled, errors);
  if (known.copy.is_failing(now)) return "keeps failing to copy a table";
  return known.apply.is_failing(now) ? "keeps failing to apply changes" : "";
}

void PostgresSubscriptions::add_readings(const PostgresSaid& server, Facts& into) {
  is_visible_ = !server.hides("subscriptions");
  if (!is_visible_) return;

  std::vector<std::string> failures;
  const bool knows_errors = !server.hides("subscription errors");
  auto before = knows_errors ? std::exchange(subscriptions_, {}) : subscriptions_;
  // A standby has its primary's subscriptions, and runs none.
  for (const auto& row : server.subscriptions.errors) {
    if (server.in_recovery) break;
    auto& known = subscriptions_[row.id] = before[row.id];
    const auto failure = find_failure(row, known, server.asked.received);
    if (!failure.empty() && failures.size() < kMaxNamedFailures)
      failures.push_back(fmt::format("subscription {} {}", row.name, failure));
  }
  auto stopped = server.in_recovery ? "" : server.subscriptions.stopped;
  // A failing worker restarts every few seconds, so one poll does not prove its recovery.
  if (auto earlier = std::exchange(stopped_before_, stopped); stopped.empty()) stopped = std::move(earlier);
  if (!stopped.empty())
    failures.push_back("subscription " + stopped +
                       " has no running worker, or receives nothing from its publisher");

  is_visible_ = knows_errors || !failures.empty();
  if (!is_visible_ || (failures.empty() && link_ == Link::unknown)) return;
  link_ = failures.empty() ? Link::up : Link::down;
  if (!failures.empty()) failures.emplace_back("see the server log");
  Readings(into)
      .of("member", server.member)
      .add(kPostgresSubscriptionStopped, link_ == Link::down, fmt::to_string(fmt::join(failures, "; ")));
}

}  // namespace qw::probes
