#include "daemon/alerting/health/survey.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/changes/details.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

bool is_faulty(const Sample& sample) {
  const auto when = sample.series->family->fault.when;
  return when == FaultWhen::not_one ? sample.value != 1 : (sample.value == 0) == (when == FaultWhen::zero);
}

}  // namespace

std::vector<Detail> details_of(const Round& round) {
  std::vector<Detail> out;
  for (const auto& reading : round.facts->readings) {
    // The views show the peers that have never replied as a blind spot.
    if (reading.family->name == metric::kMeshPeers) continue;
    const auto when = reading.family->fault.when;
    if (!reading.detail.empty() && (when == FaultWhen::never || when == FaultWhen::rises))
      out.push_back({subject_of(health::journal_subject(reading)), reading.detail});
  }
  return out;
}

void find_states(const Round& round, const Picked& samples, Memory& memory, Findings& out) {
  health::Survey survey(round);
  for (const auto& sample : samples.states) {
    const auto& family = *sample.series->family;
    const auto& fault = family.fault;
    const bool is_event = fault.when == FaultWhen::rises;
    if (is_event ? memory.counters.rise(sample) <= 0 : !is_faulty(sample)) continue;
    Finding finding{.kind = fault.kind,
                    .severity = fault.needs_all ? Severity::warning : fault.severity,
                    .what = std::string(fault.what),
                    .subject = subject_of(health::journal_subject(sample, health::label(&sample, "member"))),
                    .text = std::string(fault.text) + survey.detail(sample),
                    .evidence = {{std::string(family.name), print_number(sample.value)}},
                    .flickers = fault.flickers,
                    .size = sample.value,
                    .alert = std::string(fault.alert)};
    (is_event ? out.events : out.notes).push_back(std::move(finding));
  }
}

}  // namespace qw::journal
