#include "daemon/core/model/coverage.hpp"

#include <algorithm>
#include <ranges>

#include "daemon/core/model/consumer_gaps.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

/// A group's status is then unknown because of the probe, and not because of the group's habits.
bool lacks_offsets(const Facts& facts) {
  const auto lacks_end = [](const TopicLog& log) {
    return std::ranges::any_of(log.partitions, [](const PartitionLog& partition) { return !partition.end; });
  };
  return !facts.unanswered.empty() || std::ranges::any_of(facts.topics, lacks_end) ||
         (!facts.groups.empty() && facts.topics.empty());
}

/// The layout avoids a scan of all samples on the event loop.
void add_unjudged(std::span<const Sample> samples, const PageLayout& layout,
                  std::vector<std::uint64_t>& into) {
  for (const auto& run : layout.runs()) {
    if (run.family->name != metric::kConsumerStatus) continue;
    for (const auto& line : layout.lines().subspan(run.begin, run.end - run.begin)) {
      const auto& [series, value] = samples[line.sample];
      const auto status = value == 0 ? "" : series->labels.get("status");
      if (status == "unknown" || status == "leaderless")
        into.push_back(consumer_key(series->labels.get("consumer_group"), series->labels.get("topic")));
    }
  }
}

void add_measured(std::span<const Sample> samples, Coverage& into) {
  for (const auto& sample : samples) {
    if (sample.series->family->name != metric::kConsumerLagMessages) continue;
    const auto group = sample.series->labels.get("consumer_group");
    into.measured_consumers.push_back(consumer_key(group, sample.series->labels.get("topic")));
    into.measured_consumers.push_back(consumer_key(group, ""));
  }
}

void add_consumers(const Round& round, Coverage::Reader reader, Coverage& into) {
  const Facts& facts = *round.facts;
  for (const auto& backlog : facts.backlogs) {
    if (backlog.state == QueueState::down || backlog.state == QueueState::unmeasured)
      into.unmeasured_consumers.push_back(consumer_key(backlog.group, backlog.topic));
  }
  // A round without a listing repeats the statuses of the last one.
  if (round.layout && (lacks_offsets(facts) || facts.traits.listing_deferred))
    add_unjudged(round.samples, *round.layout, into.unmeasured_consumers);
  const auto* const unexported = round.unexported.get();
  if (unexported != nullptr) {
    std::ranges::copy(unexported->unjudged, std::back_inserter(into.unmeasured_consumers));
    if (reader == Coverage::Reader::rules)
      std::ranges::copy(unexported->judged, std::back_inserter(into.unmeasured_consumers));
    if (lacks_offsets(facts) || facts.traits.listing_deferred)
      add_unjudged(unexported->samples, *unexported->layout, into.unmeasured_consumers);
  }
  std::ranges::sort(into.unmeasured_consumers);

  ConsumerGaps gaps;
  gaps.add(facts);
  into.is_listing_partial =
      gaps.hide_consumers() || (!facts.unanswered.empty() && !facts.traits.lists_all_consumers);
  if (!into.is_listing_partial) return;
  add_measured(round.samples, into);
  if (unexported != nullptr) add_measured(unexported->samples, into);
  std::ranges::sort(into.measured_consumers);
}

}  // namespace

Coverage Coverage::of(const Round& round, Reader reader) {
  Coverage out{.responded = round.success, .unreachable = round.facts.unreachable_members()};
  for (const auto& warning : round.facts->warnings) {
    if (warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable)
      out.incomplete.insert(warning.member);
    if (warning.reason == GapReason::permission) out.denied.emplace(warning.member, warning.part);
  }
  add_consumers(round, reader, out);
  return out;
}

bool Coverage::is_unknown(const Labels& subject, const std::function<bool()>& is_measured) const {
  if (!responded) return !is_measured();
  const auto group = subject.get("consumer_group");
  const auto topic = subject.get("topic");
  if (!group.empty() || !topic.empty()) {
    const auto hash = consumer_key(group, topic);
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
