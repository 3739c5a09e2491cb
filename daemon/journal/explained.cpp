#include "daemon/journal/explained.hpp"

#include <algorithm>
#include <initializer_list>

namespace qw::journal {
namespace {

bool is_one_of(std::string_view what, std::initializer_list<std::string_view> list) {
  return std::ranges::find(list, what) != list.end();
}

/// A subject is a member, possibly followed by its scope or by the probe method.
bool concerns(const Condition& condition, const std::vector<std::string>& members) {
  return std::ranges::any_of(members, [&](const std::string& member) {
    return condition.subject == member || condition.subject.starts_with(member + ' ');
  });
}

bool is_clock_symptom(const Condition& condition, const causes::Affected& affected) {
  if (condition.kind != Kind::clock) return false;
  return condition.subject.empty() ? affected.whole : concerns(condition, affected.members);
}

bool is_symptom(const Condition& condition, causes::Kind cause, const causes::Affected& affected) {
  using enum causes::Kind;
  if (cause == clock_skewed) return is_clock_symptom(condition, affected);
  const auto& what = condition.what;
  const bool at_fault = concerns(condition, affected.members);
  if (condition.kind == Kind::round_trip)
    return at_fault && cause != host_partitioned && cause != process_unresponsive;
  if (what == "member_silent") return at_fault && cause != host_partitioned;
  if (is_one_of(what, {"link_down", "lag", "not_serving"}))
    return at_fault || concerns(condition, affected.dependents);
  if (!affected.whole) return false;
  if (is_one_of(what, {"at_risk", "views_disagree", "sees_dead", "cut_off"})) return true;
  return cause == monitor_isolated && is_one_of(what, {"silent", "no_leader", "lost"});
}

}  // namespace

const causes::Cause* explained_by(const causes::Causes& all, const Condition& condition) {
  for (const auto& cause : all) {
    const auto* affected = cause.find(condition.target);
    if (affected != nullptr && is_symptom(condition, cause.kind, *affected)) return &cause;
  }
  return nullptr;
}

}  // namespace qw::journal
