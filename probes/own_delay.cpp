#include "probes/own_delay.hpp"

#include <algorithm>
#include <expected>
#include <map>

#include "daemon/core/base/error_codes.hpp"

namespace qw::probes {
namespace {

bool member_timed_out(const Unanswered& member) {
  return member.error.kind() == ErrorKind::timeout;
}

bool part_timed_out(const Warning& warning) {
  return warning.reason == GapReason::timeout;
}

bool check_timed_out(const ServiceResult& result) {
  return result.outcome == ServiceOutcome::unavailable && !result.reported;
}

bool states_outage(const ServiceResult& result) {
  return result.essential && (result.outcome == ServiceOutcome::refused ||
                              (result.outcome == ServiceOutcome::unavailable && result.reported));
}

bool has_two_unfenced_leaders(const Facts& facts) {
  if (facts.traits.fencing == Fencing::fenced) return false;
  std::map<std::string_view, std::string_view> leaders;
  return std::ranges::any_of(facts.claims, [&leaders](const LeadershipClaim& claim) {
    return claim.claim == Claim::leader && !claim.fences_itself &&
           leaders.try_emplace(claim.scope, claim.member).first->second != claim.member;
  });
}

/// Harm that the replies show cannot wait for the daemon's own trouble to end.
bool is_urgent(const Facts& facts) {
  return facts.responded.size() > facts.unanswered.size() &&
         (has_two_unfenced_leaders(facts) || std::ranges::any_of(facts.service, states_outage));
}

}  // namespace

Result<Facts> unless_short_of_resources(Result<Facts> facts) {
  if (!facts || facts->responded.empty()) return facts;
  const auto unknown = std::ranges::find_if(
      facts->unanswered, [](const Unanswered& member) { return member.error.code() == codes::kOwnShortage; });
  if (unknown == facts->unanswered.end() || is_urgent(*facts)) return facts;
  return std::unexpected(unknown->error.within("quorumwatch is short of memory or workers"));
}

bool doubt_timeouts(Facts& facts, const std::set<std::string>& failed_before) {
  const bool has_new_timeout = std::ranges::any_of(facts.unanswered, [&](const Unanswered& member) {
    return member_timed_out(member) && !failed_before.contains(member.member);
  });
  if (facts.responded.empty() || (has_new_timeout && !is_urgent(facts))) return false;
  std::erase_if(facts.service, check_timed_out);
  return true;
}

bool has_timeout(const Result<Facts>& facts) {
  if (!facts) return facts.error().kind() == ErrorKind::timeout;
  return std::ranges::any_of(facts->unanswered, member_timed_out) ||
         std::ranges::any_of(facts->warnings, part_timed_out) ||
         std::ranges::any_of(facts->service, check_timed_out);
}

std::string with_own_delay(std::string_view timeout) {
  return std::string(timeout) + "; quorumwatch itself was delayed, which can cause timeouts";
}

void mention_own_delay(Result<Facts>& facts) {
  const auto reworded = [](const Error& error) { return error.reworded(with_own_delay(error.message())); };
  if (!facts) {
    facts = std::unexpected(reworded(facts.error()));
    return;
  }
  for (auto& member : facts->unanswered)
    if (member_timed_out(member)) member.error = reworded(member.error);
  for (auto& warning : facts->warnings)
    if (part_timed_out(warning)) warning.text = with_own_delay(warning.text);
  for (auto& result : facts->service)
    if (check_timed_out(result)) result.reason = with_own_delay(result.reason);
}

}  // namespace qw::probes
