#pragma once
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "daemon/core/model/requirements.hpp"
#include "probes/signals/redundancy/readiness.hpp"

namespace qw::probes {

/// "no: REASON" if these members stop. Every member is on its own host.
inline std::string after_stop(const Facts& facts, const HostSet& members) {
  if (facts.requirements.empty()) return "no requirements";
  const signals::MemberReadiness readiness(facts);
  Risks risks;
  risks.requirements = facts.requirements;
  for (const auto& member : members) risks.hosts[member] = member;
  for (auto& requirement : risks.requirements) {
    for (auto& member : requirement.members) member.readiness = readiness.of(member, requirement.scope, {});
  }
  const auto outcome = predict_stop(risks, members).value();
  return fmt::format("{}: {}", kStopAnswerNames.at(std::to_underlying(outcome.answer)), outcome.reason);
}

/// The same in a new round of a TextCluster with three members.
template <class Cluster>
std::string after_stop_in(Cluster& cluster, std::initializer_list<std::size_t> indexes) {
  // A target lists its risks every 15 s, but at once after a change of members.
  cluster.set_members({0, 1, 2});
  cluster.list_risks();
  HostSet members;
  for (const auto index : indexes) members.insert(cluster.name(index));
  return after_stop(*cluster.round().facts, members);
}

inline auto is_answer(const std::string& answer, const std::string& reason = "") {
  return ::testing::AllOf(::testing::StartsWith(answer + ": "), ::testing::HasSubstr(reason));
}

}  // namespace qw::probes
