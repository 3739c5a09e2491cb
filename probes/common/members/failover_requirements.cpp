#include "probes/common/members/failover_requirements.hpp"

#include <fmt/format.h>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/fact_members.hpp"

namespace qw::probes {

void add_unlisted(std::uint64_t counted, std::uint64_t listed, std::vector<RequiredMember>& into) {
  if (counted > listed)
    into.push_back({"unlisted members", Readiness::unknown, static_cast<unsigned>(counted - listed)});
}

void add_external_failover(const std::string& primary, bool has_manager, std::vector<RequiredMember> replicas,
                           std::vector<Requirement>& into) {
  const std::string remedy = "move the primary to another host first";
  if (!has_manager)
    return into.push_back(
        {.risk = risk::kFailover,
         .trigger = primary,
         .consequence = "writes would fail, because the primary has no known automatic failover",
         .remedy = remedy,
         .redundant = false});

  into.push_back(
      unverified(risk::kFailover, "the state of the failover manager is not visible", remedy, primary));
  if (replicas.empty())
    return into.push_back(unverified(risk::kSuccessor, "no replica is known that could be promoted",
                                     "add the replicas to the target", primary));
  into.push_back({.risk = risk::kSuccessor,
                  .members = std::move(replicas),
                  .trigger = primary,
                  .consequence = "the failover manager would have no replica to promote",
                  .remedy = "keep a replica on another host",
                  .takeover = Takeover::asynchronous,
                  .redundant = false});
}

Requirement cascade_notice(const std::string& source) {
  return {.trigger = source,
          .if_unmet = IfUnmet::notice,
          .consequence = fmt::format("the replicas of {} would fall behind", source)};
}

std::uint32_t hash_managed_primary(std::string_view identifier, std::string_view cluster,
                                   std::string_view member) {
  return static_cast<std::uint32_t>(
      stable_hash(fmt::format("{} {} {}", identifier, cluster, host_of(member))));
}

bool SettingsSchedule::is_due(const Question& question, SteadyTime now) const {
  if (!question.risks) return false;
  if (is_denied_) return question.fresh_since > last_;
  return !last_ || question.fresh_since || now - *last_ >= std::chrono::minutes(1);
}

}  // namespace qw::probes
