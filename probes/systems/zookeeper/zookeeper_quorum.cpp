#include "probes/systems/zookeeper/zookeeper_quorum.hpp"

#include "probes/common/members/quorums.hpp"

namespace qw::probes {

void ZookeeperQuorum::add_requirements(const std::string& leader, Facts& into) const {
  if (!members_.contains(leader))
    return into.requirements.push_back(
        unverified(risk::kQuorum, "the leader has not responded to `conf`", ""));
  const auto& [ensemble, read] = members_.at(leader);
  std::map<std::uint64_t, std::vector<RequiredMember>> groups;
  for (const auto& [id, server] : ensemble.servers) {
    if (server.address.empty() || server.weight == 0) continue;
    RequiredMember voter{.member = server.address, .weight = server.weight};
    for (const auto& [name, member] : members_) {
      if (member.ensemble.own_id == id) voter.member = name;
    }
    groups[server.group].push_back(std::move(voter));
  }

  if (groups.empty())
    into.requirements.push_back(unverified(
        risk::kQuorum, "the leader does not list the voters",
        "add `conf` to 4lw.commands.whitelist on every server; ClickHouse Keeper is not supported"));
  for (auto& [id, voters] : groups) {
    auto& quorum = into.requirements.emplace_back(majority_of(std::move(voters), "", "the ensemble"));
    quorum.as_of = read;
    if (groups.size() < 3) continue;
    // The ensemble needs only most groups, which a requirement cannot express.
    quorum.if_unmet = IfUnmet::unknown;
    quorum.consequence = "a group of the hierarchical quorum would lose its majority";
    quorum.remedy = "check that most groups keep theirs";
  }
}

}  // namespace qw::probes
