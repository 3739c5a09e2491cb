#include "probes/signals/service/write_gate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "probes/signals/leadership/reign.hpp"
#include "probes/signals/membership/sides.hpp"

namespace qw::signals {
namespace {

constexpr const char* kStandbyObjection = "the cluster replicates from a server outside this target";

bool is_started(const ReplicationChannel& channel) {
  return channel.receives || channel.connecting;
}

bool may_be_running(const Unanswered& member) {
  return member.error.kind() != ErrorKind::refused;
}

/// Group Replication's primary keeps its role in a minority, but knows that it cannot commit.
bool has_lost_its_group(const LeadershipClaim& claim, const Facts& facts) {
  return claim.claim == Claim::leader && facts.traits.fencing == Fencing::fenced &&
         std::ranges::any_of(facts.views, [&claim](const ClusterView& view) {
           return view.member == claim.member && view.serving == false;
         });
}

/// The older of two fenced leaders cannot commit, so it matters only while it responds.
std::set<std::string> find_split_scopes(const Round& round) {
  std::set<std::string> scopes;
  for (const auto& [series, value] : round.samples) {
    if (value > 0 && series->family->name == metric::kSplitBrain && series->labels.get("kind") != "fenced")
      scopes.emplace(series->labels.get("scope"));
  }
  return scopes;
}

}  // namespace

void WriteGate::observe(const Facts& facts, const Round* previous) {
  ++round_;
  if (previous != nullptr && previous->success) split_scopes_ = find_split_scopes(*previous);
  has_two_sides_ =
      count_writing_sides(facts.views) > 1U || std::ranges::any_of(facts.views, reports_partition);
  derive_roles(facts);

  auto names = members_in(roles_);
  for (const auto& responded : facts.responded) names.insert(responded.member);
  std::erase_if(members_, [&names](const auto& entry) { return !names.contains(entry.first); });
  for (const auto& name : names) members_.try_emplace(name);

  remember_roles();
  for (const auto& writer : roles_.writers) remember_writer(writer);
}

void WriteGate::derive_roles(const Facts& facts) {
  roles_ = Facts();
  roles_.traits.fencing = facts.traits.fencing;
  roles_.responded = facts.responded;
  roles_.unanswered = facts.unanswered;
  // A broker can have thousands of queues, each with a fenced leader.
  const auto matters = [&facts](const auto& fact) {
    return fact.scope.empty() || facts.traits.fencing == Fencing::unfenced;
  };
  std::ranges::copy_if(facts.claims, std::back_inserter(roles_.claims), matters);
  std::ranges::copy_if(facts.memberships, std::back_inserter(roles_.memberships), matters);
  if (std::ranges::count(roles_.claims, Claim::leader, &LeadershipClaim::claim) > 1) {
    for (auto& claim : roles_.claims) {
      if (has_lost_its_group(claim, facts)) claim.claim = Claim::not_leader;
    }
  }

  // A server may be listed under two addresses.
  for (const auto& writer : facts.writers) {
    if (writer.identity.empty() ||
        std::ranges::count(roles_.writers, writer.identity, &WriterState::identity) == 0)
      roles_.writers.push_back(writer);
  }
  writers_.begin();
  writers_.derive(roles_);
}

void WriteGate::remember_roles() {
  MemberNames followers;
  for (const auto& claim : roles_.claims) {
    auto& member = members_.at(claim.member);
    member.is_witness = !claim.may_lead;
    member.is_replaced = false;
    if (claim.claim == Claim::unknown) continue;
    member.leads = claim.claim == Claim::leader;
    if (member.leads) continue;
    followers.insert(claim.member);
    if (claim.follows) member.source = *claim.follows;
  }
  // A former leader that has rejoined can be promoted again.
  for (auto& [name, member] : members_) {
    if (member.leads && followers.contains(member.source)) member.source.clear();
  }

  // A failover may go unobserved while the leader and another member are both unreachable.
  const auto hidden = std::ranges::count_if(roles_.unanswered, may_be_running);
  for (const auto& absent : roles_.unanswered) {
    if (hidden > (may_be_running(absent) ? 1 : 0)) members_.at(absent.member).admitted = 0;
  }
}

void WriteGate::remember_writer(WriterState writer) {
  auto& member = members_.at(writer.member);
  if (member.writer && writer.uptime < member.writer->uptime) {
    // A restart between two polls interrupts a leadership as an absence does.
    member.admitted = std::min(member.admitted, round_ - 2);
  } else if (member.writer && !writer.channels_known) {
    // The statement that lists the channels can hang together with the writes.
    writer.channels = member.writer->channels;
    writer.channels_known = member.writer->channels_known;
  }
  member.is_writable_replica =
      writer.writable && !writer.channels.empty() &&
      (member.is_writable_replica || std::ranges::any_of(writer.channels, is_started));
  member.writer = std::move(writer);
}

std::set<std::string> WriteGate::scopes() const {
  std::set<std::string> scopes;
  for (const auto& claim : roles_.claims) scopes.insert(claim.scope);
  if (scopes.empty()) scopes.emplace();
  return scopes;
}

WriteGate::Verdict WriteGate::admit_cluster(const std::string& scope) const {
  if (is_split(scope)) return {"the cluster may have a split brain"};

  // Usually only one node of a standby cluster runs the channel, and that node may be down.
  Verdict verdict;
  for (const auto& [name, member] : members_) {
    if (!member.writer || (!member.writer->multi_primary && !member.writer->elected)) continue;
    auto of_member = check_channels(*member.writer);
    if (verdict.objection.empty() || of_member.deliberate) verdict = std::move(of_member);
  }
  return verdict;
}

WriteGate::Verdict WriteGate::admit_leader(const std::string& scope, bool members_forward) {
  if (auto verdict = admit_cluster(scope); !verdict.objection.empty()) return verdict;
  const auto leader = std::ranges::find_if(roles_.claims, [&scope](const LeadershipClaim& claim) {
    return claim.scope == scope && claim.claim == Claim::leader;
  });
  if (leader == roles_.claims.end()) return explain_missing_leader(scope, members_forward);
  is_standby_ = false;

  const auto& name = leader->member;
  auto& history = members_.at(name);
  if (history.writer && !history.writer->elected) {
    if (auto verdict = check_channels(*history.writer); !verdict.objection.empty()) return verdict;
    if (const auto rival = find_writable_rival(name); !rival.empty())
      return {fmt::format(
          "{} is writable too, and may have replaced {}: set read_only on all servers except the primary",
          rival, name)};
  }

  const auto support = find_leader_support(roles_, scope, find_no_rivals(*leader));
  if (support.leader == nullptr) return {fmt::format("the members do not agree that {} is the leader", name)};
  if (const auto rival = find_unreachable_rival(support); !rival.empty())
    return {fmt::format(
        "{} is unreachable, and may have replaced {}: restore that member, or remove it from the target",
        rival, name)};

  for (const auto& claim : roles_.claims) {
    if (claim.scope == scope) members_.at(claim.member).admitted = claim.member == name ? round_ : 0;
  }
  for (const auto& absent : roles_.unanswered) {
    auto& member = members_.at(absent.member);
    if (absent.scope != scope || !std::exchange(member.leads, false)) continue;
    member.is_replaced = true;
    member.admitted = 0;
  }
  return {.leader = name};
}

bool WriteGate::is_split(const std::string& scope) const {
  const LeadershipClaim* leader = nullptr;
  std::set<std::string_view> clusters;
  for (const auto& claim : roles_.claims) {
    if (claim.scope != scope) continue;
    if (claim.votes && claim.may_lead && !claim.tenure.lineage.empty()) clusters.insert(claim.tenure.lineage);
    if (claim.claim != Claim::leader) continue;
    if (leader == nullptr) leader = &claim;
    // An election has one winner, which may be listed under two addresses.
    const bool is_same_winner =
        roles_.traits.fencing == Fencing::fenced && claim.tenure.epoch && claim.tenure == leader->tenure;
    if (leader != &claim && !is_same_winner && !are_one_server(leader->tenure, claim.tenure)) return true;
  }
  return clusters.size() > 1 || has_two_sides_ || split_scopes_.contains(scope);
}

bool WriteGate::is_from_member(const ReplicationChannel& channel) const {
  return std::ranges::any_of(members_, [&channel](const auto& entry) {
    const auto& writer = entry.second.writer;
    return entry.first == channel.address || (writer && writer->origin == channel.origin);
  });
}

/// A promoted server may keep its channel from a member. A stopped channel from elsewhere may be restarted.
WriteGate::Verdict WriteGate::check_channels(const WriterState& writer) const {
  if (!writer.channels_known)
    return {fmt::format("the replication status of {} is unknown: check the account's privileges",
                        writer.member)};

  Verdict verdict;
  for (const auto& channel : writer.channels) {
    if (!writer.multi_primary && !writer.elected && is_from_member(channel)) continue;
    if (is_started(channel)) return {.objection = kStandbyObjection, .deliberate = true};
    verdict.objection = fmt::format(
        "{} has a stopped replication channel from {}: remove the channel if this cluster has been promoted "
        "for good",
        writer.member, channel.address);
  }
  return verdict;
}

WriteGate::Verdict WriteGate::explain_missing_leader(const std::string& scope, bool members_forward) {
  const auto is_in_ring = [](const WriterState& writer) {
    return writer.writable && !writer.channels.empty();
  };
  if (roles_.claims.empty() && std::ranges::any_of(roles_.writers, is_in_ring))
    return {.objection = "several writable servers replicate from each other", .deliberate = true};

  const bool is_fenced = roles_.traits.fencing == Fencing::fenced;
  for (const auto& claim : roles_.claims) {
    if (claim.scope != scope || claim.claim != Claim::not_leader || !claim.may_lead) continue;
    const bool follows_stranger =
        claim.follows ? !members_.contains(*claim.follows) : claim.hears_leader || !claim.names_leader;
    if (is_fenced && members_forward && claim.follows &&
        std::ranges::count(roles_.claims, *claim.follows, &LeadershipClaim::member) == 0)
      return {};
    // A stranger that is gone may be an unreachable member under another name.
    if (!is_fenced && scope.empty() && follows_stranger && (claim.hears_leader || roles_.unanswered.empty()))
      is_standby_ = true;
  }
  if (is_standby_) return {.objection = kStandbyObjection, .deliberate = true};
  return {"no reachable member is the leader"};
}

MemberNames WriteGate::find_no_rivals(const LeadershipClaim& leader) const {
  MemberNames replaced, witnesses;
  bool has_rival = false;
  for (const auto& absent : roles_.unanswered) {
    const auto& member = members_.at(absent.member);
    if (member.is_replaced || absent.member == members_.at(leader.member).source) {
      replaced.insert(absent.member);
    } else if (member.is_witness) {
      witnesses.insert(absent.member);
    } else if (may_be_running(absent)) {
      has_rival = true;
    }
  }
  // Hidden witnesses matter only if they have a member to promote.
  if (!has_rival) replaced.merge(witnesses);
  return replaced;
}

/// Even a stopped member is a rival, because the old leader may return while its successor is down.
std::string WriteGate::find_unreachable_rival(const LeaderSupport& support) const {
  if (support.confirmed) return {};
  const auto& name = support.leader->member;
  const auto& leader = members_.at(name);
  const bool is_established = leader.admitted > 0 || !leader.source.empty() || support.following > 0;

  for (const auto& absent : roles_.unanswered) {
    if (absent.scope != support.leader->scope) continue;
    if (may_be_running(absent) && !support.is_enough()) return absent.member;
    const auto& member = members_.at(absent.member);
    if (member.is_witness || absent.member == leader.source) continue;
    if (!is_established || (member.leads && (member.source == name || support.following == 0)))
      return absent.member;
  }
  return {};
}

/// The alerts need a client's write as evidence of a promotion, which comes too late for the gate.
std::string WriteGate::find_writable_rival(const std::string& leader) const {
  const bool is_incumbent = members_.at(leader).admitted + 1 == round_;
  for (const auto& writer : roles_.writers) {
    if (writer.member == leader || !writer.writable || !writer.may_lead) continue;
    // Many replicas are left writable, and a backup may stop their replication.
    if (is_incumbent && members_.at(writer.member).is_writable_replica) continue;
    const bool has_diverged =
        std::ranges::any_of(roles_.positions, [&writer](const ReplicaPosition& position) {
          return position.member == writer.member && position.diverged;
        });
    if (has_diverged || std::ranges::none_of(writer.channels, is_started)) return writer.member;
  }
  return {};
}

}  // namespace qw::signals
