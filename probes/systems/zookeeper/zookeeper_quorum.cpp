#include "probes/systems/zookeeper/zookeeper_quorum.hpp"

#include "daemon/core/model/unlisted_voters.hpp"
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

bool ZookeeperQuorum::is_removed(const std::string& member, const std::string& leader) const {
  if (!members_.contains(member) || !members_.contains(leader)) return false;
  const auto id = members_.at(member).ensemble.own_id;
  const auto& servers = members_.at(leader).ensemble.servers;
  return id && !servers.empty() && !servers.contains(*id);
}

std::size_t ZookeeperQuorum::report_unlisted(const std::string& leader, std::size_t listed,
                                             Facts& into) const {
  if (members_.empty()) return 0;
  auto servers =
      (members_.contains(leader) ? members_.at(leader) : members_.begin()->second).ensemble.servers;
  auto unidentified = listed;
  for (const auto& [name, member] : members_) {
    if (!member.ensemble.own_id) continue;
    servers.erase(*member.ensemble.own_id);
    --unidentified;
  }
  std::vector<std::string> unmatched;
  for (const auto& [id, server] : servers) {
    if (!server.address.empty()) unmatched.push_back(server.address);
  }
  return report_unlisted_voters(unmatched, unidentified, into.warnings) ? unmatched.size() - unidentified : 0;
}

}  // namespace qw::probes
