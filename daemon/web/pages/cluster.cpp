#include "daemon/web/pages/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using MembersByName = std::map<std::string_view, ClusterMember>;

ClusterMember& member_in(MembersByName& members, std::string_view name) {
  return members.try_emplace(name, ClusterMember{.name = name}).first->second;
}

void read_roles(const Facts& facts, const RoleWords& words, MembersByName& members) {
  // A later claim confirms or replaces an earlier one.
  for (const auto& claim : facts.claims) {
    if (!claim.scope.empty()) continue;
    auto& member = member_in(members, claim.member);
    member.role = role_of(claim, words);
    member.leads = claim.claim == Claim::leader;
    member.votes = claim.votes;
    member.holds_data = claim.may_lead;
    member.refuses_clients = claim.refuses_clients;
    member.epoch = claim.tenure.epoch;
    member.follows = claim.follows && !member.leads ? std::string_view(*claim.follows) : "";
  }

  for (const auto& position : facts.positions) {
    if (!position.scope.empty() || position.role != Role::replica) continue;
    auto& member = member_in(members, position.member);
    member.holds_data = true;
    // In a cascade, the upstream is not the leader.
    if (!member.leads && !position.source.empty() && members.contains(position.source))
      member.follows = position.source;
    if (member.leads || !member.role.empty() || position.reported_by == position.member) continue;
    member.role = words.follower;
    member.follows = position.reported_by;
  }

  for (const auto& failed : facts.unanswered) {
    auto& member = member_in(members, failed.member);
    member.error = failed.error.message();
    member.failure = failure_of(failed.error);
  }
}

void read_member_samples(const Round& round, MembersByName& members) {
  for (const auto& [series, value] : round.samples) {
    if (series->family->name == metric::kMemberUp)
      member_in(members, series->labels.get("member")).is_up = value == 1;
  }
  for (const auto& [series, value] : round.samples) {
    const auto& labels = series->labels;
    const auto found = members.find(labels.get("member"));
    if (found == members.end() || !labels.get("scope").empty()) continue;
    auto& member = found->second;
    const auto family = series->family->name;
    if (family == metric::kRttSeconds) {
      member.rtt_seconds = std::min(member.rtt_seconds.value_or(value), value);
    } else if (family == metric::kClockOffsetSeconds && labels.has("source", "all")) {
      member.clock_offset_seconds = value;
    } else if (family == metric::kClockBoundSeconds && labels.has("source", "all")) {
      member.clock_bound_seconds = value;
    } else if (family == metric::kMemberServing) {
      member.refuses_clients = member.refuses_clients || value == 0;
    } else if (family == metric::kSplitBrainLeaderOrder && value != 0) {
      member.side = value == 1 ? ClusterMember::Side::old_leader : ClusterMember::Side::new_leader;
    }
  }
}

}  // namespace

std::string_view ClusterMember::problem() const {
  if (!is_up.value_or(error.empty())) return failure.word;
  if (refuses_clients) return "not serving";
  return has_broken_link() ? "link down" : "";
}

const ClusterMember* Cluster::find(std::string_view name) const {
  const auto found = std::ranges::find(members, name, &ClusterMember::name);
  return found != members.end() ? &*found : nullptr;
}

Cluster cluster_of(const Round& round, const Machines& machines) {
  Cluster out{.system = round.target.system,
              .words = role_words(round.target.system),
              .members = {},
              .whole = {},
              .scopes = {},
              .tuning = round.tuning.get()};
  MembersByName members;
  read_roles(*round.facts, out.words, members);
  read_member_samples(round, members);

  for (const auto& side : advised_sides(round.samples, "")) {
    const auto found = members.find(side.member);
    if (found == members.end() || side.advice == SplitAdvice::rejoined || side.advice == SplitAdvice::kept)
      continue;
    found->second.advice = side.advice;
    found->second.evidence = side.evidence;
  }

  out.sides = compare_sides(round.samples, "");

  for (auto& replica : replicas_of(round.samples)) {
    const auto found = members.find(replica.member);
    // The list has the worst first, which stands for all scopes of the member.
    if (found != members.end() && !found->second.replica) found->second.replica = std::move(replica);
  }

  members.erase("");
  for (auto& [name, member] : members) {
    member.host = machines.name_of(machine_of(round.tuning.get(), name));
    out.members.push_back(std::move(member));
  }

  std::ranges::stable_sort(out.members, {},
                           [](const ClusterMember& member) { return numeric_order(member.name); });
  for (auto& row : leaderships_of(round.samples)) {
    if (row.scope.empty()) {
      out.whole = std::move(row);
    } else {
      out.scopes.push_back(std::move(row));
    }
  }
  return out;
}

std::string describe_replica_lag(const ReplicaRow& replica) {
  const auto amount = replica.bytes.value_or(0) > 0 ? print_bytes(replica.bytes.value_or(0))
                      : replica.entries.value_or(0) > 0
                          ? number(replica.entries) + (replica.entries == 1.0 ? " entry" : " entries")
                          : "";
  if (replica.seconds.value_or(0) > 0) {
    return fmt::format("{}{} behind{}", replica.lower_bound == 1.0 ? "at least " : "",
                       duration(replica.seconds), amount.empty() ? "" : " (" + amount + ")");
  }
  if (!amount.empty()) return amount + " behind";
  if (replica.lower_bound == 1.0 && replica.link_up != 0.0) return "no lag detected";
  const bool is_known = (replica.seconds || replica.bytes || replica.entries) && replica.lower_bound != 1.0;
  return is_known ? "no lag" : "lag unknown";
}

}  // namespace qw::status
