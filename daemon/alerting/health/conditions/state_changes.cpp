#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "daemon/alerting/health/conditions/details.hpp"
#include "daemon/alerting/health/conditions/finders.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw::journal {
namespace {

using Details = std::map<std::pair<const MetricFamily*, std::string>, std::string_view>;

/// The values of its labels, the member first.
std::string subject_in(const Reading& reading) {
  std::string out;
  for (const auto& [name, value] : reading.labels) out.insert(name == "member" ? 0 : out.size(), value + " ");
  if (!out.empty()) out.pop_back();
  return out;
}

bool is_faulty(const Sample& sample) {
  const auto when = sample.series->family->fault.when;
  return when == FaultWhen::not_one ? sample.value != 1 : (sample.value == 0) == (when == FaultWhen::zero);
}

Severity severity_of(const MetricFamily& family, const std::vector<Sample>& samples) {
  const auto is_spared = [&family](const Sample& one) {
    return one.series->family == &family && !is_faulty(one);
  };
  return family.fault.needs_all && std::ranges::any_of(samples, is_spared) ? Severity::warning
                                                                           : family.fault.severity;
}

/// For other families, an absent series is unknown. These exist only during their fault.
void end_absent_faults(Findings& out) {
  for (const auto& [kind, what] :
       {std::pair(Kind::target, "outage"), std::pair(Kind::replication, "reset")}) {
    std::set<std::string> present;
    for (const auto& one : out.wrong()) {
      if (one.what == what) present.insert(one.subject);
    }
    out.fine_except(kind, what, present, "");
  }
}

}  // namespace

std::vector<Detail> details_of(const Round& round) {
  std::vector<Detail> out;
  for (const auto& reading : round.facts->readings) {
    const auto when = reading.family->fault.when;
    if (!reading.detail.empty() && (when == FaultWhen::never || when == FaultWhen::rises))
      out.push_back({subject_of(subject_in(reading)), reading.detail});
  }
  return out;
}

void find_states(const Round& round, const Picked& samples, Memory& memory, Findings& out) {
  Details details;
  for (const auto& reading : round.facts->readings) {
    if (!reading.detail.empty()) details[{reading.family, subject_in(reading)}] = reading.detail;
  }
  for (const auto& sample : samples.states) {
    const auto& family = *sample.series->family;
    const auto& fault = family.fault;
    const auto& labels = sample.series->labels;
    std::string subject(labels.get("member"));
    if (!fault.label.empty())
      subject += fmt::format("{}{}", subject.empty() ? "" : " ", labels.get(fault.label));
    const auto detail = details.find({&family, subject});
    Findings::Finding finding{.kind = fault.kind,
                              .severity = severity_of(family, samples.states),
                              .what = std::string(fault.what),
                              .subject = subject_of(subject),
                              .text = detail == details.end()
                                          ? std::string(fault.text)
                                          : fmt::format("{}: {}", fault.text, detail->second),
                              .evidence = {{std::string(family.name), print_number(sample.value)}},
                              .flickers = fault.flickers,
                              .size = sample.value};
    if (fault.when != FaultWhen::rises) {
      out.judge(is_faulty(sample) ? 1.0 : 0.0, std::move(finding));
    } else if (memory.counters.rise(sample) > 0) {
      out.happened(std::move(finding));
    }
  }
  end_absent_faults(out);
}

}  // namespace qw::journal
