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
  const auto add = [&](std::string what, std::string text) {
    out.notes.push_back({.kind = Kind::clock,
                         .what = std::move(what),
                         .subject = subject_of(row.member),
                         .text = std::move(text),
                         .evidence = evidence_of(row, all)});
  };
  if (row.slewing == 1.0) add("slewing", "clock runs so fast or slow that it is probably being slewed");
  if (row.synchronised == 0.0) add("unsynchronised", "member reports that its clock is not synchronised");
}

std::string step_words(const Picked& samples, std::string_view member, std::string_view direction) {
  for (const auto& [series, size] : samples.clocks) {
    if (series->family->name == metric::kClockLastStepSeconds && series->labels.get("member") == member)
      return fmt::format("clock was stepped {} by about {}", direction, spoken_duration(size));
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
    out.events.push_back({.kind = Kind::clock,
                          .severity = Severity::warning,
                          .what = "step",
                          .subject = member,
                          .text = step_words(samples, sample.series->labels.get("member"), direction),
                          .evidence = std::move(evidence)});
  }
}

/// Every target tells of it: it is said of none.
void find_own_steps(const Picked& samples, Memory& memory, Findings& out) {
  for (const auto& sample : samples.clocks) {
    if (sample.series->family->name != metric::kClockOwnStepsTotal) continue;
    if (memory.counters.rise(sample) <= 0) continue;
    out.events.push_back(
        {.kind = Kind::clock,
         .severity = Severity::warning,
         .what = std::string(kOwnStep),
         .subject = std::string(sample.series->labels.get("direction")),
         .text = fmt::format("the quorumwatch host's clock was stepped {}, so earlier and later "
                             "timestamps are not comparable",
                             sample.series->labels.get("direction")),
         .evidence = {{std::string(metric::kClockOwnStepsTotal), print_number(sample.value)}}});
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
}

}  // namespace qw::journal
