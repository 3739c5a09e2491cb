#include <fmt/format.h>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/member_clocks.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

Evidence evidence_of(const ClockRow& row, const ClocksRow& all) {
  Evidence out;
  add_evidence(out, metric::kClockOffsetSeconds, row.offset_seconds);
  add_evidence(out, metric::kClockBoundSeconds, row.bound_seconds);
  add_evidence(out, metric::kClockLimitSeconds, all.limit_seconds);
  return out;
}

void find_member(const ClockRow& row, const ClocksRow& all, Findings& out) {
  const auto member = subject_of(row.member);
  if (out.is_open("skewed", member) && row.offset_seconds) {
    out.fine(Kind::clock, "skewed", member,
             row.proof == ClockProof::proved_in_sync ? "clock is back in sync" : "", evidence_of(row, all));
  }
  const auto judge = [&](const std::optional<double>& flag, std::string_view what, std::string_view text) {
    if (!out.matters(flag, what, member)) return;
    out.judge(flag, {.kind = Kind::clock,
                     .severity = Severity::warning,
                     .what = std::string(what),
                     .subject = member,
                     .text = std::string(text),
                     .evidence = evidence_of(row, all)});
  };
  judge(row.slewing, "slewing", "clock runs so fast or slow that it is probably being slewed");
  const auto unsynchronised =
      row.synchronised ? std::optional(*row.synchronised == 0 ? 1.0 : 0.0) : std::nullopt;
  judge(unsynchronised, "unsynchronised", "member reports that its clock is not synchronised");
}

/// The size of a step is no sample; what the offset moved by since the last round says it, give or take.
std::string step_words(const ClocksRow& all, const std::string& member, const Memory& memory,
                       std::string_view direction) {
  const auto before = memory.clock_offset.find(member);
  for (const auto& row : all.members) {
    if (subject_of(row.member) != member || !row.offset_seconds || before == memory.clock_offset.end())
      continue;
    // A slow reply can show the step before the offset is measured again.
    if (*row.offset_seconds == before->second) continue;
    return fmt::format("clock was stepped {}; its offset changed by {}", direction,
                       spoken_duration(*row.offset_seconds - before->second));
  }
  return fmt::format("clock was stepped {}", direction);
}

void find_steps(const Picked& samples, const ClocksRow& all, Memory& memory, Findings& out) {
  for (const auto& sample : samples.clocks) {
    if (sample.series->family->name != metric::kClockStepsTotal) continue;
    if (memory.counters.rise(sample) <= 0) continue;
    const auto member = subject_of(sample.series->labels.get("member"));
    const auto direction = sample.series->labels.get("direction");
    Evidence evidence{
        {series_name(metric::kClockStepsTotal, "direction", direction), print_number(sample.value)}};
    for (const auto& row : all.members) {
      if (subject_of(row.member) == member)
        add_evidence(evidence, metric::kClockOffsetSeconds, row.offset_seconds);
    }
    out.happened({.kind = Kind::clock,
                  .severity = Severity::warning,
                  .what = "step",
                  .subject = member,
                  .text = step_words(all, member, memory, direction),
                  .evidence = std::move(evidence)});
  }
}

/// Every target tells of it: it is said of none.
void find_own_steps(const Picked& samples, Memory& memory, Findings& out) {
  for (const auto& sample : samples.clocks) {
    if (sample.series->family->name != metric::kClockOwnStepsTotal) continue;
    if (memory.counters.rise(sample) <= 0) continue;
    out.happened({.kind = Kind::clock,
                  .severity = Severity::warning,
                  .what = std::string(kOwnStep),
                  .subject = std::string(sample.series->labels.get("direction")),
                  .text = fmt::format("the quorumwatch host's clock was stepped {}, so earlier and later "
                                      "timestamps are not comparable",
                                      sample.series->labels.get("direction")),
                  .evidence = {{std::string(metric::kClockOwnStepsTotal), print_number(sample.value)}}});
  }
}

void find_agreement(const Picked& samples, const ClocksRow& all, Findings& out) {
  if (!out.is_open("apart", "")) return;
  for (const auto& sample : samples.clocks) {
    if (sample.series->family->name != metric::kClockSkewState || sample.value != 1 ||
        !sample.series->labels.has("state", "proved_in_sync"))
      continue;
    Evidence evidence;
    add_evidence(evidence, series_name(metric::kClockSkewSeconds, "bound", "lower"), all.skew_lower_seconds);
    add_evidence(evidence, series_name(metric::kClockSkewSeconds, "bound", "upper"), all.skew_upper_seconds);
    out.fine(Kind::clock, "apart", "", "all clocks agree again", std::move(evidence));
  }
}

}  // namespace

void find_clocks(const Picked& samples, Memory& memory, Findings& out) {
  if (samples.clocks.empty()) return;
  find_own_steps(samples, memory, out);
  const auto all = clocks_of(samples.clocks);
  if (!all) return;
  for (const auto& row : all->members) find_member(row, *all, out);
  find_steps(samples, *all, memory, out);
  find_agreement(samples, *all, out);
  memory.clock_offset.clear();
  for (const auto& row : all->members) {
    if (row.offset_seconds) memory.clock_offset[subject_of(row.member)] = *row.offset_seconds;
  }
}

}  // namespace qw::journal
