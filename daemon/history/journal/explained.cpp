#include "daemon/history/journal/explained.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>

#include "daemon/alerting/causes/symptoms.hpp"

namespace qw::journal {
namespace {

bool is_one_of(std::string_view what, std::initializer_list<std::string_view> list) {
  return std::ranges::find(list, what) != list.end();
}

struct SymptomOf {
  causes::Symptom symptom;
  bool whole_target = false;
};

std::optional<SymptomOf> symptom_of(const Condition& condition) {
  using enum causes::Symptom;
  const auto& what = condition.what;
  if (condition.kind == Kind::clock)
    return SymptomOf{.symptom = clock, .whole_target = condition.subject.empty()};
  if (condition.kind == Kind::round_trip)
    return SymptomOf{.symptom = what.starts_with("slow") ? latency : reachability};
  if (what == "member_silent") return SymptomOf{.symptom = reachability};
  if (is_one_of(what, {"link_down", "lag", "not_serving", "requests_fail"}))
    return SymptomOf{.symptom = redundancy};
  if (is_one_of(what, {"at_risk", "views_disagree", "sees_dead", "cut_off"}))
    return SymptomOf{.symptom = redundancy, .whole_target = true};
  if (is_one_of(what, {"silent", "no_leader", "lost"}))
    return SymptomOf{.symptom = visibility, .whole_target = true};
  return std::nullopt;
}

/// A subject is a member, possibly followed by its scope or by the probe method.
bool concerns(const Condition& condition, std::string_view member) {
  const std::string_view subject = condition.subject;
  return subject.starts_with(member) && (subject.size() == member.size() || subject[member.size()] == ' ');
}

}  // namespace

const causes::Cause* explained_by(const causes::Causes& all, const Condition& condition) {
  const auto wanted = symptom_of(condition);
  if (!wanted) return nullptr;
  for (const auto& cause : all) {
    const auto* affected = cause.find(condition.target);
    if (affected == nullptr) continue;
    // The alert for an unreachable member is not folded under its process, because it reports that cause.
    if (condition.what == "member_silent" && cause.kind == causes::Kind::process_unresponsive &&
        concerns(condition, cause.member))
      return &cause;
    for (const auto& [symptom, member] : causes::symptoms_of(cause, *affected)) {
      if (symptom == wanted->symptom &&
          (member.empty() ? wanted->whole_target : !wanted->whole_target && concerns(condition, member)))
        return &cause;
    }
  }
  return nullptr;
}

}  // namespace qw::journal
