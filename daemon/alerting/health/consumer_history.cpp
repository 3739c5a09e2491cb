#include "daemon/alerting/health/consumer_history.hpp"

#include <algorithm>
#include <utility>

namespace qw::health {
namespace {

constexpr double kQualifyingHour = 3600;
/// A deployment that replaces all members at once does not interrupt the hour.
constexpr double kLongestDeployment = 120;
/// A hung consumer may be restarted between two probes. Kafka's clients give up after 5 minutes by default.
constexpr double kPauseBeforeRestart = 240;
/// A consumer that was deleted is forgotten after these times. Temporary queues must not fill the table.
constexpr double kKeptIfInUse = 24 * kQualifyingHour, kKeptOtherwise = kQualifyingHour / 4;

/// A consumer that crashes or hangs may handle a message at each restart, while its backlog grows. A consumer
/// that has recovered shrinks its backlog, or advances again in the next listing.
bool is_single_step(const ConsumerHistory& history, const ConsumerActivity& activity) {
  return activity.has_grown &&
         (history.has_left || std::min(history.idle, history.pause) >= kPauseBeforeRestart);
}

void follow_pause(ConsumerHistory& history, const ConsumerActivity& activity, double elapsed) {
  const bool continues = history.pause > 0 && std::ranges::count(activity.positions, history.position) > 0;
  // The consumer has advanced while no probe observed it, or its backlog was removed.
  const bool is_other_backlog = activity.positions.empty() || (history.pause > 0 && !continues);
  const bool has_recovered = activity.has_progressed ? !is_single_step(history, activity) : is_other_backlog;
  const bool had_member = history.absent < kPauseBeforeRestart;
  if (has_recovered && activity.has_progressed) history.works_without_members = !had_member;
  if (has_recovered) history.deserted = history.starved = 0;
  if (has_recovered || activity.has_progressed) history.has_left = false;

  history.pause += elapsed;
  if (!continues) {
    // The signal's pause includes the time in which the cluster was down.
    history.pause = std::min(history.pause, seconds(activity.pause));
    history.position = activity.positions.empty() ? 0 : activity.positions.front();
  }

  const double waited = std::min(elapsed, history.pause);
  if (!has_recovered) history.starved += activity.has_progressed ? elapsed : waited;
  if (!activity.has_members.value_or(true) && history.pause > 0) {
    history.has_left = history.has_left || had_member;
    history.deserted += waited;
  }
}

void follow_connection(ConsumerHistory& history, const ConsumerActivity& activity, double elapsed) {
  history.absent = activity.has_members.value_or(false) ? 0 : history.absent + elapsed;
  if (activity.has_members.value_or(false)) history.works_without_members = false;
  history.connected += elapsed;
  history.has_worked = history.has_worked || activity.has_progressed;
  if (history.absent > std::min(kLongestDeployment, history.connected / 2) ||
      history.pause >= seconds(kLongestConsumerPause)) {
    history.connected = 0;
    history.has_worked = false;
  }
  if (history.has_worked && history.absent == 0 && history.connected >= kQualifyingHour)
    history.is_steady = true;
}

void follow_progress(ConsumerHistory& history, const ConsumerActivity& activity, double elapsed) {
  history.idle += elapsed;
  if (history.known) *history.known += elapsed;
  if (history.active) *history.active += elapsed;
  if (std::max(history.idle, history.pause) >= seconds(kLongestConsumerPause)) history.active.reset();
  if (!activity.has_progressed) return;

  history.idle = 0;
  history.active = history.active.value_or(0);
  history.known = history.known.value_or(0);
  history.is_regular = history.is_regular || history.active >= kQualifyingHour;
  history.has_recurred = history.has_recurred || history.known >= kQualifyingHour;
}

void follow_lag(ConsumerHistory& history, const ConsumerActivity& activity, double elapsed) {
  // The lag may be unknown, or a lower bound that has started again with a new probe.
  const double lag = std::max(activity.least_lag, history.pause);
  history.cleared.follow(lag, history.known && history.idle < kPauseBeforeRestart, elapsed);
  history.trend.follow(lag, activity.backlog, activity.has_progressed, elapsed);
}

ConsumerHistory followed(ConsumerHistory history, const ConsumerActivity& activity, double elapsed) {
  history.key = activity.key;
  history.is_named = activity.is_named;
  history.window = activity.window;
  history.unlisted.reset();
  follow_pause(history, activity, elapsed);
  follow_connection(history, activity, elapsed);
  follow_progress(history, activity, elapsed);
  follow_lag(history, activity, elapsed);
  return history;
}

void keep_unlisted(ConsumerHistory history, double elapsed, std::vector<ConsumerHistory>& into) {
  history.unlisted = history.unlisted.value_or(0) + elapsed;
  const bool is_in_use = history.is_steady || history.has_recurred;
  if (history.unlisted < (is_in_use ? kKeptIfInUse : kKeptOtherwise)) into.push_back(std::move(history));
}

ConsumerHistories share_histories(std::vector<ConsumerHistory> histories) {
  if (histories.empty()) return nullptr;
  return std::make_shared<const std::vector<ConsumerHistory>>(std::move(histories));
}

}  // namespace

const ConsumerHistory* find_history(const ConsumerHistories& histories, std::uint64_t key) {
  if (!histories) return nullptr;
  const auto found = std::ranges::lower_bound(*histories, key, {}, &ConsumerHistory::key);
  return found != histories->end() && found->key == key ? &*found : nullptr;
}

ConsumerHistories follow_consumers(const ConsumerHistories& before, std::span<const ConsumerActivity> listing,
                                   double elapsed) {
  const auto known = before ? std::span(*before) : std::span<const ConsumerHistory>();
  std::vector<ConsumerHistory> out;
  out.reserve(std::max(known.size(), listing.size()));
  auto count = known.size();
  auto next = known.begin();
  for (const auto& activity : listing) {
    for (; next != known.end() && next->key < activity.key; ++next) keep_unlisted(*next, elapsed, out);
    if (next != known.end() && next->key == activity.key) {
      out.push_back(followed(*next++, activity, elapsed));
    } else if (count++ < kMaxConsumerHistories) {
      out.push_back(followed({}, activity, 0));
    }
  }
  for (; next != known.end(); ++next) keep_unlisted(*next, elapsed, out);
  return share_histories(std::move(out));
}

ConsumerHistories merge_histories(const ConsumerHistories& own, std::vector<ConsumerHistory> saved) {
  // The first rounds may finish before the saved state arrives, but that state covers a longer time.
  for (auto& history : saved) {
    const auto* const known = find_history(own, history.key);
    if (known == nullptr) continue;
    history.is_steady = history.is_steady || known->is_steady;
    history.is_regular = history.is_regular || known->is_regular;
    history.has_recurred = history.has_recurred || known->has_recurred;
  }
  if (own) saved.insert(saved.end(), own->begin(), own->end());
  std::ranges::stable_sort(saved, {}, [](const ConsumerHistory& history) { return history.key; });
  saved.erase(std::ranges::unique(saved, {}, &ConsumerHistory::key).begin(), saved.end());
  saved.resize(std::min(saved.size(), kMaxConsumerHistories));
  return share_histories(std::move(saved));
}

}  // namespace qw::health
