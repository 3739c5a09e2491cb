#include "daemon/core/model/coverage.hpp"

#include <algorithm>
#include <ranges>

#include "daemon/core/model/consumer_gaps.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

std::size_t consumer_hash(std::string_view group, std::string_view topic) {
  const std::hash<std::string_view> hash;
  return (hash(group) * 31) + hash(topic);
}

/// A group's status is then unknown because of the probe, and not because of the group's habits.
bool lacks_offsets(const Facts& facts) {
  const auto lacks_end = [](const TopicLog& log) {
    return std::ranges::any_of(log.partitions, [](const PartitionLog& partition) { return !partition.end; });
  };
  return !facts.unanswered.empty() || std::ranges::any_of(facts.topics, lacks_end) ||
         (!facts.groups.empty() && facts.topics.empty());
}

/// The layout avoids a scan of all samples on the event loop.
void add_unjudged(const Round& round, std::vector<std::size_t>& into) {
  for (const auto& run : round.layout->runs()) {
    if (run.family->name != metric::kConsumerStatus) continue;
    for (const auto& line : round.layout->lines().subspan(run.begin, run.end - run.begin)) {
      const auto& [series, value] = round.samples[line.sample];
      const auto status = value == 0 ? "" : series->labels.get("status");
      if (status == "unknown" || status == "leaderless")
        into.push_back(consumer_hash(series->labels.get("consumer_group"), series->labels.get("topic")));
    }
  }
}

void add_consumers(const Round& round, Coverage& into) {
  const Facts& facts = *round.facts;
  for (const auto& backlog : facts.backlogs) {
    if (backlog.state == QueueState::down || backlog.state == QueueState::unmeasured)
      into.unmeasured_consumers.push_back(consumer_hash(backlog.group, backlog.topic));
  }
  // A round without a listing repeats the statuses of the last one.
  if (round.layout && (lacks_offsets(facts) || facts.traits.listing_deferred))
    add_unjudged(round, into.unmeasured_consumers);
  std::ranges::sort(into.unmeasured_consumers);

  ConsumerGaps gaps;
  gaps.add(facts);
  into.is_listing_partial =
      gaps.hide_consumers() || (!facts.unanswered.empty() && !facts.traits.lists_all_consumers);
  if (!into.is_listing_partial) return;
  for (const auto& sample : round.samples) {
    if (sample.series->family->name != metric::kConsumerLagMessages) continue;
    const auto group = sample.series->labels.get("consumer_group");
    into.measured_consumers.push_back(consumer_hash(group, sample.series->labels.get("topic")));
    into.measured_consumers.push_back(consumer_hash(group, ""));
  }
  std::ranges::sort(into.measured_consumers);
}

}  // namespace

Coverage Coverage::of(const Round& round) {
  Coverage out{.responded = round.success, .unreachable = round.facts.unreachable_members()};
  for (const auto& warning : round.facts->warnings) {
    if (warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable)
      out.incomplete.insert(warning.member);
    if (warning.reason == GapReason::permission) out.denied.emplace(warning.member, warning.part);
  }
  add_consumers(round, out);
  return out;
}

bool Coverage::is_unknown(const Labels& subject, const std::function<bool()>& is_measured) const {
  if (!responded) return !is_measured();
  const auto group = subject.get("consumer_group");
  const auto topic = subject.get("topic");
  if (!group.empty() || !topic.empty()) {
    const auto hash = consumer_hash(group, topic);
    return std::ranges::binary_search(unmeasured_consumers, hash) ||
           (is_listing_partial && !std::ranges::binary_search(measured_consumers, hash));
  }
  const auto member = subject.get("member");
  const bool may_be_hidden = member.empty() ? !unreachable.empty() || !incomplete.empty()
                                            : unreachable.contains(member) || incomplete.contains(member);
  return may_be_hidden && !is_measured();
}

std::set<std::string> Coverage::denied_parts() const {
  return denied | std::views::values | std::ranges::to<std::set>();
}

bool Coverage::has_lost_permission(const Labels& subject, const std::set<std::string>& denied_before) const {
  const auto member = subject.get("member");
  return std::ranges::any_of(denied, [&](const auto& denial) {
    const auto& [where, part] = denial;
    return (member.empty() || where.empty() || where == member) && !denied_before.contains(part);
  });
}

}  // namespace qw
