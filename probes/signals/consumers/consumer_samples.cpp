#include "probes/signals/consumers/consumer_samples.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <tuple>
#include <unordered_set>
#include "probes/signals/consumers/consumer_metrics.hpp"
#include "probes/signals/consumers/dead_letters.hpp"
#include "probes/signals/consumers/pause_samples.hpp"

namespace qw::signals {
namespace {

/// As many as any group and topic has with what is the group's, besides its statuses.
constexpr std::size_t kMostOfTopic = 19;
/// Without those for which is_only_for_queues() holds.
constexpr std::size_t kLogStatuses = kConsumerStatuses - 5;
constexpr std::size_t kMostOfPartition = 4;

std::string_view method(DatedBy by) {
  switch (by) {
    case DatedBy::history:
      return "history";
    case DatedBy::bisection:
      return "bisection";
    case DatedBy::at_least:
      break;
  }
  return "at_least";
}

/// False for a lower bound of 0.
bool is_informative(const LagSeconds& lag) {
  return lag.value > 0 || lag.by != DatedBy::at_least;
}

class Writer {
 public:
  Writer(const ConsumerDetail& detail, std::size_t reports, std::uint32_t round, Samples& out)
      : detail_(detail),
        limit_(detail.series_limit),
        all_statuses_(reports * kLogStatuses * 2 <= limit_),
        round_(round),
        out_(out) {}

  bool has_room(std::size_t series) const { return count_ + series <= limit_; }

  void write_dead_letter_topics(const TopicCounts& topics) {
    count_ += topics.write_dead_letters(limit_ - count_, out_);
  }
  /// Leaves up to half of the remaining room to `partitions`.
  void write_counters(TopicCounts& topics, std::size_t partitions) {
    const auto room = limit_ - std::min(limit_, count_);
    count_ += topics.write_counters(room - std::min(room / 2, partitions * kMostOfPartition), out_);
  }

  void write_topic(const ConsumerReport& report) {
    group_ = report.group->name;
    topic_ = report.consumer->topic;
    write_statuses(*report.consumer);
    // Dead letters are counted once for each topic, unless only a group is declared.
    if (report.sum.unknown == 0 && report.sum.messages && is_for_dead_letters(detail_, group_, topic_) &&
        !is_for_dead_letters(detail_, "", topic_))
      add(consumer_metrics::kDeadLetters, *report.sum.messages, {"state", "parked"});
    if (report.consumer->status == ConsumerStatus::parked) {
      add(consumer_metrics::kMessages, report.sum.messages);
      return;
    }
    add(consumer_metrics::kLost, static_cast<double>(report.consumer->lost));
    if (!report.told) return;
    write_extent(*report.consumer);
    if (report.consumer->allowed_pause > Nanoseconds{})
      add(consumer_metrics::kAllowedPause, seconds(report.consumer->allowed_pause));
    if (const auto& activity = report.consumer->activity)
      write_pause(*activity, report.consumer->status,
                  [this](const MetricFamily& family, double value) { add(family, value); });
    const auto& sum = report.sum;
    add(consumer_metrics::kUnknown, static_cast<double>(sum.unknown));
    add(consumer_metrics::kMessages, sum.messages);
    add(consumer_metrics::kBlocked, sum.blocked);
    add(consumer_metrics::kBeyondEnd, sum.beyond_end);
    add(consumer_metrics::kRetention, sum.retention);
    add(consumer_metrics::kCatchUp, sum.catch_up);
    add(consumer_metrics::kSkew, sum.skew);
    if (sum.in) add(consumer_metrics::kRate, *sum.in, {"direction", "in"});
    if (sum.out) add(consumer_metrics::kRate, *sum.out, {"direction", "out"});
    if (!sum.seconds) return;
    if (report.oldest_timestamp)
      add(consumer_metrics::kOldestTimestamp, std::round(seconds(*report.oldest_timestamp)));
    if (is_informative(*sum.seconds)) add(consumer_metrics::kSeconds, sum.seconds->value);
    add(consumer_metrics::kError, std::max(sum.seconds->below, sum.seconds->above),
        {"method", method(sum.seconds->by)});
  }

  void write_group(const Group& group, bool told) {
    const auto write = [&](const MetricFamily& family, double value) {
      out_.add(family, value, {{"consumer_group", group.name}});
      ++count_;
    };
    if (told && group.round == round_ && group.members) write(consumer_metrics::kMembers, *group.members);
    write(consumer_metrics::kRebalances, static_cast<double>(group.rebalances.count()));
    write(consumer_metrics::kRebalanceSeconds, seconds(group.rebalances.lasted()));
  }

  void write_partition(const ConsumerReport& report, const Place& place) {
    group_ = report.group->name;
    topic_ = report.consumer->topic;
    const auto partition = std::to_string(place.partition);
    if (place.lag_known && place.has_commit)
      add(consumer_metrics::kPartitionMessages, static_cast<double>(place.lag), {"partition", partition});
    if (const auto lag = lag_seconds(*report.group, *report.consumer, place, round_);
        lag && is_informative(*lag)) {
      add(consumer_metrics::kPartitionSeconds, lag->value, {"partition", partition});
    }
    write_owner(report, place, partition);
    if (place.status == ConsumerStatus::ok) return;
    out_.add(consumer_metrics::kPartitionStatus, 1,
             {{"consumer_group", group_},
              {"topic", topic_},
              {"partition", partition},
              {"status", name(place.status)}});
    ++count_;
  }

  void write_left_out(std::size_t topics, std::size_t partitions) {
    out_.add(consumer_metrics::kLeftOut, static_cast<double>(topics), {{"what", "topic"}});
    out_.add(consumer_metrics::kLeftOut, static_cast<double>(partitions), {{"what", "partition"}});
  }

 private:
  void add(const MetricFamily& family, std::optional<double> value) {
    if (!value) return;
    out_.add(family, *value, {{"consumer_group", group_}, {"topic", topic_}});
    ++count_;
  }
  void add(const MetricFamily& family, double value, Samples::Label label) {
    out_.add(family, value, {{"consumer_group", group_}, {"topic", topic_}, label});
    ++count_;
  }
  void write_owner(const ConsumerReport& report, const Place& place, std::string_view partition) {
    if (!report.owners) return;
    const auto owner = std::ranges::find_if(*report.owners, [&place](const PartitionOwner& one) {
      return std::ranges::binary_search(one.partitions, place.partition);
    });
    if (owner == report.owners->end()) return;
    out_.add(consumer_metrics::kPartitionOwner, 1,
             {{"consumer_group", group_},
              {"topic", topic_},
              {"partition", partition},
              {"client_id", owner->client_id},
              {"client_host", owner->host}});
    ++count_;
  }
  void write_extent(const Consumer& consumer) {
    if (consumer.status == ConsumerStatus::ok) return;
    const auto affected = std::ranges::count(consumer.places, consumer.status, &Place::status);
    if (affected == 0 || affected == std::ssize(consumer.places)) return;
    add(consumer_metrics::kPartitions, static_cast<double>(affected), {"state", "affected"});
    add(consumer_metrics::kPartitions, static_cast<double>(consumer.places.size()), {"state", "all"});
  }
  void write_statuses(const Consumer& consumer) {
    const auto held = consumer.held | consumer.held_before;
    for (std::size_t i = 0; i < kConsumerStatuses; ++i) {
      const auto status = static_cast<ConsumerStatus>(i);
      if ((!all_statuses_ || is_only_for_queues(status)) && (held >> i & 1U) == 0) continue;
      add(consumer_metrics::kStatus, status == consumer.status ? 1 : 0, {"status", name(status)});
    }
  }

  const ConsumerDetail& detail_;
  std::size_t limit_, count_ = 0;
  bool all_statuses_;
  std::uint32_t round_;
  Samples& out_;
  std::string_view group_, topic_;
};

double lag_of(const ConsumerReport& report) {
  return report.sum.seconds ? report.sum.seconds->value : 0.0;
}

/// Unhealthy consumers come first, and among them those that are in use. The others keep their series.
bool goes_before(const ConsumerReport& a, const ConsumerReport& b) {
  const auto rank = [](const ConsumerReport& report) {
    const bool fine = report.consumer->status == ConsumerStatus::ok;
    return std::tuple(fine && !report.is_configured, !report.is_configured, !fine && !report.group->commits,
                      !report.consumer->exported, -lag_of(report));
  };
  return rank(a) < rank(b);
}

void write_overflow(const std::vector<ConsumerReport>& reports, const ConsumerDetail& detail,
                    std::uint32_t round, ConsumerOverflow& overflow) {
  const double least_lag = least_judged_lag(detail);
  std::vector<const ConsumerReport*> late;
  for (const auto& report : reports) {
    const auto status = report.consumer->status;
    if (!report.consumer->exported && status != ConsumerStatus::parked &&
        (status != ConsumerStatus::ok || report.is_configured || lag_of(report) >= least_lag))
      late.push_back(&report);
  }
  // A new probe has seen no commit yet, but a leftover has stood still for longer than a consumer in use.
  std::ranges::stable_sort(late, {}, [](const ConsumerReport* report) {
    return std::tuple(!report->is_configured, !report->group->commits, lag_of(*report));
  });

  std::unordered_set<const Group*> written;
  for (const auto* report : late) {
    auto* const samples = overflow.admit(report->group->name, report->consumer->topic);
    if (samples == nullptr) continue;
    Writer writer(detail, detail.series_limit + 1, round, *samples);
    writer.write_topic(*report);
    if (written.insert(report->group).second) writer.write_group(*report->group, report->told);
  }
}

using ShownPartitions = std::vector<std::pair<const ConsumerReport*, Place*>>;

// Those that had series in the round before keep them: where not all fit, others would come and go with each
// round.
ShownPartitions order_partitions(const std::vector<ConsumerReport>& reports) {
  ShownPartitions shown, fresh;
  for (const auto& report : reports) {
    if (!report.told) continue;
    for (auto& place : report.consumer->places) {
      if (place.shown) (place.exported ? shown : fresh).emplace_back(&report, &place);
      place.exported = false;
    }
  }
  shown.insert(shown.end(), fresh.begin(), fresh.end());
  return shown;
}

/// Returns how many are left out.
std::size_t write_partitions(const ShownPartitions& shown, Writer& writer) {
  std::size_t left_out = 0;
  for (const auto& [report, place] : shown) {
    place->exported = report->consumer->exported && writer.has_room(kMostOfPartition);
    if (place->exported)
      writer.write_partition(*report, *place);
    else
      ++left_out;
  }
  return left_out;
}

}  // namespace

std::size_t write_consumers(std::vector<ConsumerReport>& reports, TopicCounts& topics,
                            const ConsumerDetail& detail, std::uint32_t round, Samples& out,
                            ConsumerOverflow* overflow) {
  Writer writer(detail, reports.size(), round, out);
  writer.write_dead_letter_topics(topics);
  const auto most_of_topic = kMostOfTopic + kLogStatuses;
  if (reports.size() * most_of_topic > detail.series_limit) {
    for (auto& report : reports)
      report.is_configured = is_configured(detail, report.group->name, report.consumer->topic);
    std::ranges::sort(reports, goes_before);
  }
  std::size_t topics_left_out = 0;
  std::unordered_set<const Group*> written;
  for (auto& report : reports) {
    report.consumer->exported = writer.has_room(most_of_topic);
    if (!report.consumer->exported) {
      ++topics_left_out;
      continue;
    }
    writer.write_topic(report);
    if (written.insert(report.group).second) writer.write_group(*report.group, report.told);
  }
  if (topics_left_out > 0 && overflow != nullptr) write_overflow(reports, detail, round, *overflow);
  const auto partitions = order_partitions(reports);
  writer.write_counters(topics, partitions.size());
  if (!reports.empty()) writer.write_left_out(topics_left_out, write_partitions(partitions, writer));
  return topics_left_out;
}

std::span<const MetricFamily* const> consumer_families() {
  return consumer_metrics::kFamilies;
}

}  // namespace qw::signals
