#include "probes/signals/consumers/backlogs.hpp"

#include <limits>
#include "daemon/base/stable_sort.hpp"
#include "daemon/model/warnings.hpp"
#include "probes/signals/consumers/consumer_metrics.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kMostQueues = 20'000;
/// Besides its statuses.
constexpr std::size_t kMostOfQueue = 12;
constexpr ConsumerStatus kQueueStatuses[] = {
    ConsumerStatus::lossy, ConsumerStatus::stopped,     ConsumerStatus::poison, ConsumerStatus::stalled,
    ConsumerStatus::slow,  ConsumerStatus::uncommitted, ConsumerStatus::parked, ConsumerStatus::ok};

class QueueWriter {
 public:
  QueueWriter(const QueueProgress& queue, Samples& out) : queue_(queue), out_(out) {}

  std::size_t written() const { return written_; }

  void write_status(bool with_zeros) {
    for (const auto status : kQueueStatuses) {
      const bool holds = status == queue_.status();
      if (holds || with_zeros) add(consumer_metrics::kStatus, holds ? 1 : 0, {"status", name(status)});
    }
  }

  void write_numbers() {
    const auto& said = queue_.last();
    if (said.counted) count(consumer_metrics::kMessages, queue_.depth());
    count(consumer_metrics::kUnacknowledged, said.unacknowledged);
    count(consumer_metrics::kMembers, said.consumers);
    count(consumer_metrics::kDeadLetters, said.undeliverable, {"state", "undeliverable"});
    if (said.use == QueueUse::dead_letters)
      count(consumer_metrics::kDeadLetters, queue_.depth(), {"state", "parked"});
    // What waits for nobody is neither late nor missed.
    if (queue_.status() == ConsumerStatus::parked || queue_.status() == ConsumerStatus::uncommitted) return;
    count(consumer_metrics::kLost, said.lost);
    if (said.redelivered) count(consumer_metrics::kRedelivered, queue_.redelivered());
    write_times();
  }

 private:
  void write_times() {
    const auto age = queue_.age();
    const std::string_view method = queue_.last().oldest ? "told" : "history";
    add(consumer_metrics::kSeconds, seconds(age.value));
    add(consumer_metrics::kError, age.error ? seconds(*age.error) : std::numeric_limits<double>::infinity(),
        {"method", age.error ? method : "at_least"});
    const auto pace = queue_.pace();
    if (!pace) return;
    add(consumer_metrics::kRate, pace->in, {"direction", "in"});
    add(consumer_metrics::kRate, pace->out, {"direction", "out"});
    if (pace->out > pace->in)
      add(consumer_metrics::kCatchUp, static_cast<double>(queue_.depth()) / (pace->out - pace->in));
  }
  void count(const MetricFamily& family, std::optional<std::uint64_t> value, Samples::Label more = {}) {
    if (value) add(family, static_cast<double>(*value), more);
  }
  void add(const MetricFamily& family, double value, Samples::Label more = {}) {
    const auto& said = queue_.last();
    const Samples::Label all[] = {{"consumer_group", said.group}, {"topic", said.topic}, more};
    out_.add(family, value,
             std::span(all).first(more.name.empty() ? 2 : 3).subspan(said.group.empty() ? 1 : 0));
    ++written_;
  }

  const QueueProgress& queue_;
  Samples& out_;
  std::size_t written_ = 0;
};

void observe_queue(QueueProgress& progress, const Backlog& backlog, const ConsumerDetail& detail) {
  const auto window = window_of(detail, backlog.group, backlog.topic);
  const bool may_override = backlog.use == QueueUse::parking && detail.tuning;
  const auto* entry = may_override ? detail.tuning->find(backlog.group, backlog.topic) : nullptr;
  if (entry == nullptr || !entry->expects_consumers()) return progress.observe(backlog, window);
  auto unparked = backlog;
  unparked.use = QueueUse::work;
  progress.observe(unparked, window);
}

}  // namespace

void Backlogs::begin() {
  for (auto& [key, queue] : queues_) queue.told = false;
  unjudged_ = unexported_ = 0;
  listing_failed_ = queues_hidden_ = any_told_ = false;
}

void Backlogs::observe(const Facts& facts) {
  if (!facts.backlogs.empty()) detail_ = facts.traits.consumers;
  any_told_ = any_told_ || !facts.backlogs.empty();
  for (const auto& warning : facts.warnings) {
    if (warning.part != name(GapPart::queues) || warning.reason == GapReason::missing) continue;
    queues_hidden_ = true;
    listing_failed_ =
        listing_failed_ || warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable;
  }
  for (const auto& backlog : facts.backlogs) {
    const std::pair key(backlog.topic, backlog.group);
    if (queues_.size() >= kMostQueues && !queues_.contains(key)) {
      ++unjudged_;
    } else if (auto& queue = queues_[key]; !std::exchange(queue.told, true)) {
      observe_queue(queue.progress, backlog, detail_);
    }
  }
}

void Backlogs::report(SteadyTime now, Samples& out) {
  const auto unseen = [now](const Queue& queue) { return now - queue.progress.last().asked.received; };
  const auto is_troubled = [](const Queue& queue) { return queue.progress.status() <= ConsumerStatus::slow; };
  // An alert stays while its queue cannot be seen. A permanent gap next to visible queues, such as one hidden
  // virtual host, must not keep the alert of a deleted queue.
  const bool blind = listing_failed_ || (queues_hidden_ && !any_told_);
  std::erase_if(queues_, [&](const auto& entry) {
    return unseen(entry.second) > std::chrono::minutes(10) && !(blind && is_troubled(entry.second));
  });
  std::vector<const Queue*> shown;
  for (const auto& [key, queue] : queues_) {
    if (queue.told || (is_troubled(queue) && (blind || unseen(queue) < detail_.window / 2)))
      shown.push_back(&queue);
  }
  if (shown.empty()) return;
  const bool few = shown.size() * (kMostOfQueue + std::size(kQueueStatuses)) <= detail_.series_limit;
  if (!few) sort_stably(shown, [](const Queue* queue) { return queue->progress.status(); });
  std::size_t written = 0;
  unexported_ = shown.size();
  for (const auto* queue : shown) {
    if (written + kMostOfQueue >= detail_.series_limit) break;
    QueueWriter writer(queue->progress, out);
    writer.write_status(few);
    if (queue->told) writer.write_numbers();
    written += writer.written();
    --unexported_;
  }
  out.add(consumer_metrics::kLeftOut, static_cast<double>(unjudged_ + unexported_), {{"what", "topic"}});
}

void Backlogs::add_gaps(std::vector<Warning>& into) const {
  if (unjudged_ > 0)
    into.push_back(gap(GapPart::queues, GapReason::limit,
                       std::to_string(unjudged_) + " queues beyond the first 20,000 are not monitored: "
                                                   "exclude queues, or split the target into several"));
  if (unexported_ > 0)
    into.push_back(
        gap(GapPart::queues, GapReason::limit,
            std::to_string(unexported_) + " queues have no series: raise 'series_limit', or exclude queues"));
}

}  // namespace qw::signals
