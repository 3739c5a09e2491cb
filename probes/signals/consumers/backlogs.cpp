#include "probes/signals/consumers/backlogs.hpp"

#include <algorithm>
#include <bit>
#include <limits>
#include <string>
#include "daemon/core/model/warnings.hpp"
#include "probes/signals/consumers/catch_up.hpp"
#include "probes/signals/consumers/consumer_metrics.hpp"
#include "probes/signals/consumers/pause_samples.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kMaxQueues = 20'000;
/// 8 MiB in total. With fewer points per queue, the age of a backlog is less exact.
constexpr std::size_t kMaxHistoryPoints = 1U << 19U;
/// The most series of one queue, excluding its statuses.
constexpr std::size_t kMaxOfQueue = 14;
constexpr ConsumerStatus kQueueStatuses[] = {
    ConsumerStatus::lossy,      ConsumerStatus::stopped,   ConsumerStatus::forgotten,
    ConsumerStatus::poison,     ConsumerStatus::failing,   ConsumerStatus::stalled,
    ConsumerStatus::unattended, ConsumerStatus::abandoned, ConsumerStatus::slow,
    ConsumerStatus::leaderless, ConsumerStatus::unknown,   ConsumerStatus::uncommitted,
    ConsumerStatus::parked,     ConsumerStatus::ok};

class QueueWriter {
 public:
  QueueWriter(std::pair<std::string_view, std::string_view> key, const QueueProgress& queue, Samples& out)
      : topic_(key.first), group_(key.second), queue_(queue), out_(out) {}

  std::size_t written() const { return written_; }

  /// `is_listed` is false for a queue that only keeps its last status.
  void write(bool is_listed, bool with_zeros) {
    write_status(with_zeros);
    const bool measured = is_listed && queue_.last().state == QueueState::up;
    write_purpose(measured);
    if (measured) write_numbers();
  }

  void write_status(bool with_zeros) {
    for (const auto status : kQueueStatuses) {
      const bool holds = status == queue_.status();
      if (holds || with_zeros) add(consumer_metrics::kStatus, holds ? 1 : 0, {"status", name(status)});
    }
  }

  /// Most queues are plain work queues, which their other series identify as queues.
  void write_purpose(bool with_numbers) {
    const auto& last = queue_.last();
    const bool plain =
        purpose_name(last.use) == purpose_name(QueueUse::work) && !queue_.is_purpose_inferred();
    if (plain && with_numbers && (last.consumers || last.unacknowledged)) return;
    const Samples::Label all[] = {{"consumer_group", group_},
                                  {"topic", topic_},
                                  {"kind", purpose_name(last.use)},
                                  {"source", queue_.is_purpose_inferred() ? "inferred" : "known"}};
    out_.add(consumer_metrics::kPurpose, 1, std::span(all).subspan(group_.empty() ? 1 : 0));
    ++written_;
  }

  void write_numbers() {
    const auto& last = queue_.last();
    if (last.counted) count(consumer_metrics::kMessages, queue_.depth());
    count(consumer_metrics::kUnacknowledged, last.unacknowledged);
    count(consumer_metrics::kMembers, last.consumers);
    count(consumer_metrics::kDeadLetters, last.undeliverable, {"state", "undeliverable"});
    if (last.use == QueueUse::dead_letters)
      count(consumer_metrics::kDeadLetters, queue_.depth(), {"state", "parked"});
    // A queue that expects no consumer has neither lag nor losses.
    if (queue_.status() == ConsumerStatus::parked || queue_.status() == ConsumerStatus::uncommitted) return;
    count(consumer_metrics::kLost, last.lost);
    if (last.dropped.value_or(0) > 0) count(consumer_metrics::kDropped, last.dropped);
    if (last.redelivered) count(consumer_metrics::kRedelivered, queue_.redelivered());
    if (queue_.status() != ConsumerStatus::unknown) write_times();
  }

 private:
  void write_times() {
    const auto age = queue_.age();
    const std::string_view method = queue_.last().oldest ? "told" : "history";
    // A lower bound of 0 carries no information.
    if (age.error || age.value > Nanoseconds{}) add(consumer_metrics::kSeconds, seconds(age.value));
    add(consumer_metrics::kError, age.error ? seconds(*age.error) : std::numeric_limits<double>::infinity(),
        {"method", age.error ? method : "at_least"});
    if (queue_.allowed_pause() > Nanoseconds{})
      add(consumer_metrics::kAllowedPause, seconds(queue_.allowed_pause()));
    write_pause(queue_.activity(), queue_.status(),
                [this](const MetricFamily& family, double value) { add(family, value); });
    const auto pace = queue_.pace();
    // Reserves two series for the rates, which first appear in the second poll.
    if (!pace && queue_.last().done && queue_.last().counted) written_ += 2;
    if (!pace) return;
    add(consumer_metrics::kRate, pace->in, {"direction", "in"});
    add(consumer_metrics::kRate, pace->out, {"direction", "out"});
    if (const auto time = time_to_catch_up(static_cast<double>(queue_.depth()), *pace))
      add(consumer_metrics::kCatchUp, *time);
  }
  void count(const MetricFamily& family, std::uint64_t value, Samples::Label more = {}) {
    add(family, static_cast<double>(value), more);
  }
  void count(const MetricFamily& family, QueueCount value, Samples::Label more = {}) {
    if (value) count(family, value.value_or(0), more);
  }
  void add(const MetricFamily& family, double value, Samples::Label more = {}) {
    const Samples::Label all[] = {{"consumer_group", group_}, {"topic", topic_}, more};
    out_.add(family, value, std::span(all).first(more.name.empty() ? 2 : 3).subspan(group_.empty() ? 1 : 0));
    ++written_;
  }

  std::string_view topic_, group_;
  const QueueProgress& queue_;
  Samples& out_;
  std::size_t written_ = 0;
};

void apply_purpose(const ConsumerTuning& entry, Backlog& backlog) {
  // A paused consumer is a fact that no configuration changes.
  if (backlog.use == QueueUse::delaying && backlog.basis == UseBasis::stated) return;
  const bool matches_parked = backlog.use == QueueUse::parking || backlog.basis == UseBasis::listed ||
                              backlog.basis == UseBasis::name;
  if (!entry.purpose && !(matches_parked && entry.expects_consumers())) return;
  backlog.use = entry.purpose.value_or(QueueUse::work);
  backlog.basis = UseBasis::stated;
  backlog.had_consumer.reset();
}

void observe_queue(QueueProgress& progress, Backlog backlog, const ConsumerDetail& detail,
                   std::size_t most_points) {
  const auto window = window_of(detail, backlog.group, backlog.topic);
  const auto* entry = detail.tuning ? detail.tuning->find(backlog.group, backlog.topic) : nullptr;
  if (entry != nullptr) apply_purpose(*entry, backlog);
  progress.observe(backlog, window, entry != nullptr && entry->holds_messages, most_points);
}

}  // namespace

void Backlogs::begin() {
  beginning_ = true;
  unexported_ = 0;
  gaps_ = {};
}

void Backlogs::start_listing() {
  for (const auto& queue : queues_) queue.listed = queue.unmeasured = false;
  unevaluated_ = 0;
}

void Backlogs::observe(const Facts& facts) {
  if (std::exchange(beginning_, false) && !facts.traits.listing_deferred) start_listing();
  gaps_.add(facts);
  // A deferred round only repeats queues of the last listing.
  if (facts.traits.listing_deferred || facts.backlogs.empty()) return;
  detail_ = facts.traits.consumers;
  const auto most_points = std::clamp(std::bit_floor(kMaxHistoryPoints / facts.backlogs.size()),
                                      PositionHistory::kFewestPoints, PositionHistory::kMostPoints);
  for (const auto& backlog : facts.backlogs) {
    const auto known = queues_.find(Key(backlog.topic, backlog.group));
    if (backlog.state == QueueState::unmeasured) {
      if (known != queues_.end()) known->unmeasured = true;
    } else if (known != queues_.end()) {
      if (!std::exchange(known->listed, true)) observe_queue(known->progress, backlog, detail_, most_points);
    } else if (queues_.size() < kMaxQueues) {
      Queue queue{.names = backlog.topic + backlog.group,
                  .topic_size = static_cast<std::uint32_t>(backlog.topic.size()),
                  .listed = true};
      observe_queue(queue.progress, backlog, detail_, most_points);
      queues_.insert(std::move(queue));
    } else {
      ++unevaluated_;
    }
  }
}

void Backlogs::report(SteadyTime now, Samples& out, ConsumerOverflow* overflow) {
  if (std::exchange(beginning_, false)) start_listing();
  const auto unseen = [now](const Queue& queue) { return now - queue.progress.last().asked.received; };
  const auto is_unhealthy = [](const Queue& queue) {
    return queue.progress.status() <= ConsumerStatus::leaderless;
  };
  // An alert stays while its queue cannot be seen.
  const auto is_kept = [&](const Queue& queue) {
    return is_unhealthy(queue) && (queue.unmeasured || gaps_.hide_consumers());
  };

  // At the limit, deleted queues make room for new ones at once.
  const auto patience = unevaluated_ > 0 ? Nanoseconds{} : std::chrono::minutes(10);
  std::erase_if(queues_, [&](const Queue& queue) {
    return !queue.listed && unseen(queue) > patience && !is_kept(queue);
  });

  std::vector<const Queue*> shown;
  for (const auto& queue : queues_) {
    if (queue.listed || is_kept(queue) || (is_unhealthy(queue) && unseen(queue) < detail_.window / 2))
      shown.push_back(&queue);
  }
  if (shown.empty()) return;

  const bool few = shown.size() * (kMaxOfQueue + std::size(kQueueStatuses)) <= detail_.series_limit;
  // Declared queues come first, and then the least healthy.
  auto undeclared = std::ranges::subrange(shown);
  if (!few) {
    undeclared = std::ranges::stable_partition(shown, [this](const Queue* queue) {
      return is_configured(detail_, queue->key().second, queue->key().first);
    });
    std::ranges::stable_sort(undeclared, {}, [](const Queue* queue) { return queue->progress.status(); });
  }
  std::size_t written = 0;
  auto next = shown.begin();
  for (; next != shown.end() && written + kMaxOfQueue < detail_.series_limit; ++next) {
    QueueWriter writer((*next)->key(), (*next)->progress, out);
    writer.write((*next)->listed, few);
    written += writer.written();
  }
  unexported_ = static_cast<std::size_t>(shown.end() - next);

  const double least_lag = least_judged_lag(detail_);
  for (; next != shown.end() && overflow != nullptr; ++next) {
    const auto& progress = (*next)->progress;
    const bool keeps_up =
        progress.status() == ConsumerStatus::ok && seconds(progress.age().value) < least_lag;
    if (progress.status() == ConsumerStatus::parked || (keeps_up && next >= undeclared.begin())) continue;
    const auto [topic, group] = (*next)->key();
    if (auto* const samples = overflow->admit(group, topic))
      QueueWriter((*next)->key(), progress, *samples).write((*next)->listed, /*with_zeros=*/false);
  }
  out.add(consumer_metrics::kLeftOut, static_cast<double>(unevaluated_ + unexported_), {{"what", "topic"}});
}

void Backlogs::add_activity(std::vector<ConsumerActivity>& into) const {
  for (const auto& queue : queues_) {
    if (!queue.listed || !queue.progress.may_need_consumer()) continue;
    const auto [topic, group] = queue.key();
    into.emplace_back(queue.progress.activity()).key = consumer_key(group, topic);
  }
}

void Backlogs::add_gaps(std::vector<Warning>& into) const {
  if (unevaluated_ > 0)
    into.push_back(gap(GapPart::queues, GapReason::limit,
                       std::to_string(unevaluated_) + " queues beyond the first 20,000 are not monitored: "
                                                      "exclude queues, or split the target into several"));
  if (unexported_ > 0)
    into.push_back(
        gap(GapPart::queues, GapReason::limit,
            std::to_string(unexported_) + " queues have no series: raise 'series_limit', or exclude queues"));
}

}  // namespace qw::signals
