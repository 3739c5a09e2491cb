#include "daemon/alerting/health/judgement.hpp"

#include <algorithm>

#include "daemon/alerting/health/episode.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// A problem that names no member may depend on any of them.
bool is_its_member_down(const Problem& open, Survey& survey) {
  const auto& down = survey.down().names;
  const auto is_down = [&](std::string_view member) {
    return std::ranges::count(down, survey.with_host(member)) > 0;
  };
  if (const auto member = open.labels.get("member"); !member.empty()) return is_down(member);
  return open.witnesses.empty() ? !down.empty() : std::ranges::any_of(open.witnesses, is_down);
}

}  // namespace

Judgement judge_open_problem(const Problem& open, Survey& survey) {
  // A restart, or another split brain, makes the signal forget the lost data.
  if (!survey.round().success || open.lasted < open.code->period) return {State::unknown};
  auto out = open.code->judge(open, survey);
  if (out.state == State::unknown && out.doubt == Doubt::gap && is_its_member_down(open, survey))
    out.doubt = Doubt::member_down;
  return out;
}

Judgement judge_by_response(const Problem& open, Survey& survey) {
  return {lacks_history(open, survey) ? State::unknown : State::healthy};
}

Judgement judge_by_sample(const Problem& open, Survey& survey) {
  return {lacks_history(open, survey) ? State::unknown : state_of_subject(open, survey)};
}

Judgement judge_by_measurement(const Problem& open, Survey& survey) {
  const bool is_measured = survey.find(open.code->metric, open.labels) != nullptr;
  if (survey.is_unknown(open.labels, is_measured) || (!is_measured && has_lost_permission(open, survey)))
    return {State::unknown};
  if (open.code->needs_history) return healthy_after_warm_up(open, std::max(kSignalWindow, open.code->wait));
  return healthy_after_warm_up(open, is_measured ? 0 : kSignalWindow);
}

State state_of_subject(const Problem& open, Survey& survey) {
  const auto scope = open.labels.get("scope");
  const auto member = open.labels.get("member");
  const auto identity = identity_of(open);
  const auto has_identity = [&identity](const Sample* sample) {
    return std::ranges::all_of(
        identity, [sample](const auto& pair) { return label(sample, pair.first) == pair.second; });
  };
  // Other members and the signals go on reporting about a member that does not respond.
  const bool is_measured = member.empty()
                               ? std::ranges::any_of(survey.select(open.metric, "scope", scope), has_identity)
                               : !survey.coverage().unreachable.contains(member);
  if (survey.is_unknown(identity, is_measured)) return State::unknown;
  if (has_lost_permission(open, survey) &&
      (member.empty() ? !is_measured : survey.select(open.metric, "member", member).empty()))
    return State::unknown;
  if (is_measured) return State::healthy;

  // The subject was removed. The cluster itself cannot be, so any gap may hide it.
  const auto is_gap = [](const Warning& warning) { return warning.reason != GapReason::none; };
  const bool may_be_hidden =
      !survey.select(metric::kLockUnreadable, "scope", scope).empty() ||
      (identity.empty() && std::ranges::any_of(survey.round().facts->warnings, is_gap));
  return may_be_hidden ? State::unknown : State::healthy;
}

bool has_lost_permission(const Problem& open, Survey& survey) {
  return survey.coverage().has_lost_permission(open.labels, open.denied);
}

bool lacks_history(const Problem& open, const Survey& survey) {
  return open.code->needs_history && open.warmed_up && !survey.has_history();
}

Judgement healthy_after_warm_up(const Problem& open, double needed) {
  if (open.warmed_up && *open.warmed_up < needed) return {State::unknown, Doubt::warm_up};
  return {State::healthy};
}

}  // namespace qw::health
