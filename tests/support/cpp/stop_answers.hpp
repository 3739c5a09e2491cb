#pragma once
#include "probes/signals/redundancy/redundancy.hpp"

namespace qw::probes {

/// "ANSWER: REASON" if these members stop, and each member has its own host.
inline std::string answer_for_stop(Facts facts, const HostSet& members) {
  facts.traits.lists_risks = true;
  Round round;
  round.success = true;
  round.facts = std::move(facts);
  auto risks = *signals::Redundancy().observe(round, {});
  for (auto& [member, host] : risks.hosts) {
    if (member != "unlisted members") host = member;
  }
  const auto outcome = predict_stop(risks, members).value();
  return std::string(kStopAnswerNames.at(static_cast<std::size_t>(outcome.answer))) + ": " + outcome.reason;
}

}  // namespace qw::probes
