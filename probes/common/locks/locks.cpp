#include "probes/common/locks/locks.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/random.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/typed_text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/locks/lock_history.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kLockCanaryAttempts{"quorumwatch_lock_canary_attempts_total", MetricType::counter,
                                       "Attempts by the lock canary to acquire and release its own lock.",
                                       ""};
const MetricFamily kLockCanaryFailures{
    "quorumwatch_lock_canary_failures_total", MetricType::counter,
    "Lock canary attempts that failed or did not finish within the probe round, excluding permission errors.",
    ""};
const MetricFamily kLockCanarySeconds{"quorumwatch_lock_canary_seconds", MetricType::gauge,
                                      "Duration of the last lock canary attempt. Absent if it failed.", ""};
const MetricFamily kLockCanaryUp{metric::kLockCanaryUp,
                                 MetricType::gauge,
                                 "1 if the last lock canary attempt succeeded.",
                                 "",
                                 {.when = journal::FaultWhen::zero,
                                  .kind = journal::Kind::target,
                                  .severity = journal::Severity::warning,
                                  .what = "lock_canary_fails",
                                  .text = "canary could not acquire and release its lock in time"}};
const MetricFamily kLockUnreadable{
    metric::kLockUnreadable, MetricType::gauge,
    "1 while a configured lock cannot be read, absent otherwise; reason is permission, missing, unreadable, "
    "limit, throttled, unreachable (no route to the store's leader), timeout or unavailable (server error). "
    "At most 200 series per target.",
    "reason scope"};

namespace {

/// Only `timeout` and `unavailable` suggest that the lock's clients fail too.
std::string_view unreadable_reason(const Error& error) {
  if (error.kind() == ErrorKind::unreachable) return "unreachable";
  if (codes::http_status(error) == 429U) return "throttled";
  return name(gap_reason(error));
}

struct UnreadLock {
  std::string_view name;
  Error error;
};

void report_unread(std::span<const UnreadLock> unread, std::size_t configured, Facts& into) {
  constexpr std::size_t kMaxSeries = 200;
  if (unread.empty()) return;
  for (const auto& [lock, error] : unread.first(std::min(unread.size(), kMaxSeries)))
    Readings(into).of("reason", unreadable_reason(error)).of("scope", lock).add(kLockUnreadable, 1);
  // One warning per reason, so that a missing lock does not hide a missing permission.
  std::map<GapReason, std::vector<const UnreadLock*>> by_reason;
  for (const auto& failure : unread) by_reason[gap_reason(failure.error)].push_back(&failure);
  for (const auto& [reason, locks] : by_reason) {
    into.warnings.push_back(gap(GapPart::locks, reason,
                                fmt::format("{} of {} locks cannot be read: {}: {}", locks.size(), configured,
                                            locks.front()->name, locks.front()->error.message())));
  }
}

}  // namespace

void check_lock_names(config::Fields& fields, std::string_view key, const std::vector<std::string>& names) {
  constexpr std::size_t kMaxLocks = 1000, kLongestName = 512;
  fields.check(key, names.size() <= kMaxLocks, "has more than 1000 names: split them across several targets");
  std::set<std::string_view> seen;
  for (const auto& name : names) {
    fields.check(key, !name.empty() && shown_name(name, kLongestName) == name,
                 "each name must be a single line of 1 to 512 bytes");
    fields.check(key, seen.insert(name).second, fmt::format("{} is listed twice", quote_typed(name)));
  }
}

LockOptions read_lock_options(config::Fields& fields, std::string_view locks) {
  LockOptions out;
  fields.optional("locks", &out.names, locks);
  check_lock_names(fields, "locks", out.names);
  Nanoseconds interval = std::chrono::seconds(30);
  const bool canary =
      fields.object("lock_canary",
                    "Acquire and release a test lock within the probe timeout. The canary writes to the "
                    "store, so it is disabled unless this key is set.",
                    [&](config::Fields& inner) {
                      inner.optional("interval", &interval,
                                     "Time between attempts. The canary runs at most once per probe round.");
                      inner.optional("prefix", &out.canary_prefix, "Prefix of the canary's lock names.");
                      inner.check("prefix", !out.canary_prefix.empty(), "must not be empty");
                    });
  if (canary) out.canary_interval = interval;
  return out;
}

Task<Result<void>> LockStore::take_and_release(std::string /*name*/, SteadyTime /*deadline*/) {
  co_return fail(ErrorKind::rejected, "the lock canary is not supported for this system");
}

Locks::Locks(const ProbeContext& context, LockOptions options)
    : options_(std::move(options)),
      history_(std::make_shared<LockHistory>(context, std::to_string(options_.database))),
      holders_(context.last_rounds) {}

void Locks::skip(Facts& into) const {
  std::vector<UnreadLock> unread;
  unread.reserve(options_.names.size());
  for (const auto& lock : options_.names)
    unread.push_back({.name = lock, .error = Error(ErrorKind::unreachable, "no leader is reachable")});
  report_unread(unread, unread.size(), into);
}

Task<void> Locks::query(LockStore& store, const Clock& clock, Facts& into, SteadyTime deadline) {
  const auto now = clock.steady();
  const bool due = options_.canary_interval && now >= next_canary_;
  // The canary must not fail because there are many locks to read.
  co_await read_all(store, into, due ? now + (deadline - now) / 2 : deadline);
  holders_.name_members(into);
  if (due) {
    // The margin lets a canary with the target's own interval run in every round, despite jitter.
    next_canary_ = now + *options_.canary_interval / 20 * 19;
    co_await try_canary(store, clock, deadline);
  }
  co_await history_->annotate(options_.names, into);
  if (!last_canary_) co_return;
  const auto& took = *last_canary_;
  into.readings.push_back({&kLockCanaryAttempts, {}, static_cast<double>(attempts_)});
  into.readings.push_back({&kLockCanaryFailures, {}, static_cast<double>(failures_)});
  if (took || took.error().kind() != ErrorKind::rejected)
    into.readings.push_back({&kLockCanaryUp, {}, took ? 1.0 : 0.0});
  if (took) into.readings.push_back({&kLockCanarySeconds, {}, seconds(*took)});
  if (took) co_return;
  auto text = fmt::format("the lock canary cannot write under {}: {}", options_.canary_prefix,
                          took.error().message());
  // Other failures are what the canary measures, and have their own alert.
  into.warnings.push_back(took.error().kind() == ErrorKind::rejected
                              ? gap(GapPart::lock_canary, GapReason::permission, std::move(text))
                              : hint(std::move(text)));
}

Task<void> Locks::read_all(LockStore& store, Facts& into, SteadyTime deadline) {
  const auto& names = options_.names;
  const auto start = first_;
  std::vector<UnreadLock> unread;
  bool out_of_time = false;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto turn = (start + i) % names.size();
    if (out_of_time) {
      unread.push_back({.name = names[turn], .error = unread.back().error});
      continue;
    }
    auto grant = co_await store.read(names[turn], deadline);
    if (grant) {
      grant->scope = names[turn];
      into.grants.push_back(std::move(*grant));
      continue;
    }
    unread.push_back({.name = names[turn], .error = grant.error()});
    out_of_time = grant.error().kind() == ErrorKind::timeout;
    if (out_of_time) first_ = i == 0 ? turn + 1 : turn;
  }
  report_unread(unread, names.size(), into);
}

Task<void> Locks::try_canary(LockStore& store, const Clock& clock, SteadyTime deadline) {
  const auto began = clock.steady();
  // A random name avoids conflicts with other daemons and with locks that a failed attempt left behind.
  const auto done = co_await store.take_and_release(options_.canary_prefix + random_name(), deadline);
  last_canary_ = done ? Result<Nanoseconds>(clock.steady() - began) : std::unexpected(done.error());
  if (!done && done.error().kind() == ErrorKind::rejected) co_return;
  ++attempts_;
  if (!done) ++failures_;
}

}  // namespace qw::probes
