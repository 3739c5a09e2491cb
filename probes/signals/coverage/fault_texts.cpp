#include "probes/signals/coverage/fault_texts.hpp"

#include <algorithm>
#include <array>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kMaxFaultText = 300;
constexpr std::array<std::string_view, 5> kFaultSubjectLabels{"backend", "member", "name", "part", "scope"};

bool is_fault_reading(const Reading& reading) {
  // A backend's readings have a detail only while it has a server that is down, failing or overloaded.
  if (reading.family->name.starts_with("quorumwatch_backend_")) return true;
  // The signal for these exports its own reasons.
  if (reading.family->name.starts_with("quorumwatch_service_")) return false;
  using enum journal::FaultWhen;
  const auto when = reading.family->fault.when;
  return (when == zero && reading.value == 0) || (when == not_zero && reading.value != 0) ||
         (when == not_one && reading.value != 1);
}

}  // namespace

constexpr MetricFamily FaultTexts::kFamily{
    metric::kFaultInfo, MetricType::gauge,
    "1 during a fault, for annotations. what is the name of the metric that shows the fault, without the "
    "prefix, and reason is the error message or the names of the affected nodes. At most 10 series for each "
    "value of what. reason changes at most 5 times during a fault, so it can be out of date.",
    "what member scope backend name part reason"};

void FaultTexts::note(std::string_view what, Subject subject, std::string_view text) {
  // Annotations add their own full stop.
  text = text.substr(0, text.find_last_not_of(". \r\n") + 1);
  if (text.empty()) return;
  std::erase_if(subject, [](const auto& label) {
    return label.second.empty() || std::ranges::count(kFaultSubjectLabels, label.first) == 0;
  });
  auto& texts = kinds_[std::string(what)];
  if (texts.size() >= kMaxPerKind && !texts.contains(subject)) {
    const auto ended = std::ranges::find_if(
        texts, [](const auto& entry) { return !entry.second.current && entry.second.absent_rounds > 0; });
    if (ended == texts.end()) return;
    texts.erase(ended);
  }
  auto& state = texts[std::move(subject)];
  if (std::exchange(state.current, true)) return;
  auto safe = shorten(text, kMaxFaultText);
  if (state.exported.empty()) state.exported = safe;
  state.candidate_rounds = safe == state.candidate ? state.candidate_rounds + 1 : 1;
  state.candidate = std::move(safe);
  const bool is_due = std::exchange(state.absent_rounds, 0) > 0 || state.candidate_rounds >= kRoundsToChange;
  if (state.candidate == state.exported || !is_due || state.changes == kMaxChanges) return;
  state.exported = state.candidate;
  ++state.changes;
}

void FaultTexts::report(const Facts& facts, bool success, Samples& out) {
  for (const auto& failure : facts.unanswered)
    note("member_up", {{"member", failure.member}}, failure.error.message());
  if (success) {
    for (const auto& warning : facts.warnings) {
      if (warning.reason != GapReason::none)
        note("target_incomplete", {{"member", warning.member}, {"part", warning.part}}, warning.text);
    }
    constexpr std::string_view kPrefix = "quorumwatch_";
    for (const auto& reading : facts.readings) {
      if (!reading.detail.empty() && reading.family->name.starts_with(kPrefix) && is_fault_reading(reading))
        note(reading.family->name.substr(kPrefix.size()), reading.labels, reading.detail);
    }
  }
  for (auto& [what, texts] : kinds_) {
    std::erase_if(texts, [](const auto& entry) {
      return !entry.second.current && entry.second.absent_rounds >= kRoundsRemembered;
    });
    for (auto& [subject, text] : texts) {
      if (!std::exchange(text.current, false)) {
        ++text.absent_rounds;
        continue;
      }
      std::vector<Samples::Label> labels{{.name = "what", .value = what},
                                         {.name = "reason", .value = text.exported}};
      for (const auto& [name, value] : subject) labels.push_back({.name = name, .value = value});
      out.add(kFamily, 1, labels);
    }
  }
}

}  // namespace qw::signals
