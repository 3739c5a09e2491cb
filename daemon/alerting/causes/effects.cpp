#include "daemon/alerting/causes/effects.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/causes/member_links.hpp"

namespace qw::causes {
namespace {

/// A daemon that starts during a split brain sees the evidence of its cause up to a few rounds later.
constexpr Nanoseconds kFoundWithSplit = std::chrono::seconds(15);

/// Two offsets within this fraction of each other come from the same wrong clock.
constexpr double kSameOffset = 0.25;
/// A leader may be replaced this long before the evidence of its fault is complete.
constexpr Nanoseconds kLedBeforeFault = std::chrono::seconds(45);

/// Finds the members that one cause hits.
class Reach {
 public:
  Reach(const Finding& finding, const Viewpoint& from)
      : finding_(&finding), cause_(&finding.cause), own_(from.own), own_in_mesh_(from.own_in_mesh) {
    for (const auto* failure : finding.failures) {
      since_ = std::min(since_, failure->since);
      failing_targets_.emplace(failure->system, failure->target);
      if (failure->origin.empty() && failure->reporter.empty() && failure->step != Step::write &&
          failure->step != Step::clock)
        obstructed_.emplace(failure->system, failure->target, failure->member);
      const bool is_degraded = failure->outcome == Outcome::lossy || failure->outcome == Outcome::slow ||
                               failure->step == Step::large_echo;
      if (failure->origin.empty() && is_degraded) degraded_hosts_.insert(failure->host);
      if (failure->observer != failure->host && names_path_of(*failure)) {
        paths_.emplace(failure->observer, failure->host);
        paths_.emplace(failure->host, failure->observer);
      }
    }
  }

  Affected in(const TargetState& target) const {
    Affected out{.target = target.id, .members = {}};
    if (is_about_ports() && !failing_targets_.contains({target.id.system, target.id.name})) return out;
    for (const auto& member : target.members) {
      const bool is_obstructed =
          obstructed_.contains({target.id.system, target.id.name, member.name}) || loses_packets(member);
      if (is_obstructed) out.obstructed.push_back(member.name);
      if (is_obstructed || is_at_fault(target, member)) {
        out.members.push_back(member.name);
      } else if (degraded_hosts_.contains(member.host)) {
        out.delayed.push_back(member.name);
      } else if (cause_->kind == Kind::host_unreachable && !member.down_hosts.empty() &&
                 std::ranges::all_of(member.down_hosts,
                                     [this](const auto& host) { return includes(host); })) {
        out.dependents.push_back(member.name);
      }
    }
    if (out.members.empty() || cause_->kind == Kind::clock_skewed) return out;
    if (paths_.empty() && !blinds()) add_dependents(target, out);
    if (cause_->kind == Kind::monitor_isolated) add_dependents(target, out);
    out.can_damage = can_damage(target, out);
    out.follows_split = target.is_split && since_ > target.split_since + kFoundWithSplit;
    return out;
  }

  bool blinds() const {
    return cause_->kind == Kind::monitor_isolated || cause_->kind == Kind::resolver_failing ||
           cause_->kind == Kind::login_rejected;
  }

  /// Whether the daemon's own packets show that each member that times out is behind a bad path.
  bool hides(const TargetState& target) const {
    return std::ranges::all_of(target.members, [this](const MemberState& member) {
      return !member.failure || (member.unreachable && degraded_hosts_.contains(member.host));
    });
  }

 private:
  bool includes(const std::string& host) const {
    return !host.empty() && (host == cause_->host || std::ranges::binary_search(cause_->hosts, host));
  }

  /// Merged paths also bring the reports of members on other hosts, whose paths the cause does not state.
  bool names_path_of(const Observation& failure) const {
    if (!has_several_paths(*cause_)) return !cause_->peer.empty();
    return includes(failure.host) && (failure.observer.empty() || includes(failure.observer));
  }

  bool is_about_ports() const {
    return std::ranges::all_of(finding_->suspects,
                               [](const auto& resource) { return resource.type == Resource::Type::port; });
  }

  /// The loss on a path is confirmed before the path counts as bad, and a cut begins as loss.
  bool loses_packets(const MemberState& member) const {
    if (!member.pinged || (cause_->kind != Kind::bad_path && cause_->kind != Kind::link_fault)) return false;
    // If one of several equal-cost paths fails, the other pairs of these hosts lose some new flows.
    if (has_several_paths(*cause_) && includes(std::string(own_in_mesh_))) return includes(member.host);
    if (!paths_.empty()) return paths_.contains({own_in_mesh_, member.host});
    return member.host == cause_->host || cause_->host == own_in_mesh_;
  }

  bool is_on_bad_path(const TargetState& target, const MemberState& member) const {
    if (!member.was_clustered && !member.failure) return false;
    const auto* const upstream = find_upstream(target, member);
    if (upstream != nullptr) return paths_.contains({member.host, upstream->host});
    return std::ranges::any_of(
        target.members, [&](const MemberState& other) { return paths_.contains({member.host, other.host}); });
  }

  bool shows_same_skew(const MemberState& member) const {
    if (!member.clock.skewed && !member.clock.outlier && !member.clock.rejects_certificate) return false;
    if (member.host == cause_->host) return true;
    const double others = -finding_->failures.front()->value;
    const auto& offset = member.clock.offset_seconds;
    return cause_->host == own_ && !member.clock.outlier && offset &&
           std::abs(*offset - others) <= std::abs(others) * kSameOffset;
  }

  bool is_at_fault(const TargetState& target, const MemberState& member) const {
    if (!cause_->member.empty()) return member.name == cause_->member;
    if (!paths_.empty()) return is_on_bad_path(target, member);
    if (cause_->kind == Kind::clock_skewed) return shows_same_skew(member);
    if (cause_->kind == Kind::monitor_isolated)
      return member.unreachable && (own_.empty() || member.host != own_);
    if (!includes(member.host)) return false;
    if (cause_->kind == Kind::host_unreachable) return static_cast<bool>(member.unreachable);
    // The other clusters on the host are hit too, although some take a minute to notice.
    return member.standing.clustered && !member.failure;
  }

  void add_dependents(const TargetState& target, Affected& out) const {
    const auto is_listed = [&out](const MemberState& member) {
      return std::ranges::binary_search(out.members, member.name);
    };
    const bool lacks_leader = std::ranges::none_of(target.members, [&](const MemberState& member) {
      return !is_listed(member) && (member.standing.leads || (member.failure && member.led));
    });
    for (const auto& member : target.members) {
      if (member.failure || is_listed(member) || member.standing.leads) continue;
      const auto& standing = member.standing;
      // A member without a quorum may report no role, and a replica that has lost its link no leader.
      if (!standing.replica && !member.has_problem()) continue;
      if (standing.follows.empty() ? lacks_leader : std::ranges::binary_search(out.members, standing.follows))
        out.dependents.push_back(member.name);
    }
  }

  bool can_damage(const TargetState& target, const Affected& affected) const {
    const auto has_led = [this](const MemberState& member) {
      return member.last_led >= since_ - kLedBeforeFault;
    };
    if (blinds() || (target.lacks_members && !target.is_split)) return true;
    // If no leader was seen, it may be any member that does not respond, and some systems have none.
    const bool knows_leader = std::ranges::any_of(target.members, has_led);
    return std::ranges::any_of(target.members, [&](const MemberState& member) {
      if (!std::ranges::binary_search(affected.members, member.name)) return false;
      return has_led(member) || (!knows_leader && (member.failure || !member.may_lead));
    });
  }

  const Finding* finding_;
  const Cause* cause_;
  std::string_view own_, own_in_mesh_;
  SteadyTime since_ = SteadyTime::max();
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> obstructed_;
  std::set<std::pair<std::string_view, std::string_view>> failing_targets_;
  std::set<std::pair<std::string_view, std::string_view>> paths_;  ///< in both directions
  std::set<std::string_view> degraded_hosts_;
};

bool explains_skew(const TargetState& target, const Affected& affected) {
  return std::ranges::all_of(target.members, [&affected](const MemberState& member) {
    const bool shows_skew = member.clock.skewed || member.clock.outlier || member.clock.rejects_certificate;
    return !shows_skew || std::ranges::binary_search(affected.members, member.name);
  });
}

/// Whether the daemon sees too few members to judge the cluster, only because of this cause.
bool is_blind(const Cause& cause, const TargetState& target, const Affected& affected) {
  std::size_t failing = 0;
  for (const auto& member : target.members) {
    if (!member.failure) continue;
    if (!std::ranges::binary_search(affected.members, member.name)) return false;
    ++failing;
  }
  return cause.kind == Kind::monitor_isolated || 2 * failing > target.members.size();
}

/// Servers also stop or hang for other reasons, and the daemon does not know which file systems they use.
bool is_confirmed_disk_fault(const Finding& finding) {
  return finding.cause.kind == Kind::disk_fault &&
         std::ranges::count(finding.failures, Step::write, &Observation::step) > 0;
}

bool leads_on_host(const TargetState& target, const Affected& affected) {
  return std::ranges::any_of(target.members, [&affected](const MemberState& member) {
    return member.standing.leads && std::ranges::binary_search(affected.members, member.name);
  });
}

/// False if the target has lost its quorum, and would still have it if these were its only faults.
bool explain_lost_quorum(const TargetState& target, std::span<Affected* const> hits) {
  std::set<std::string_view> lost;
  for (const auto* affected : hits) {
    if (affected->blind) return true;
    lost.insert(affected->members.begin(), affected->members.end());
  }
  return target.is_split || lost.size() >= target.fatal_losses;
}

}  // namespace

void add_effects(std::span<Finding> findings, std::span<const TargetState* const> targets,
                 const Viewpoint& from) {
  std::vector<Reach> reaches;
  reaches.reserve(findings.size());
  for (const auto& finding : findings) reaches.emplace_back(finding, from);

  for (const auto* target : targets) {
    std::set<std::string> explained;
    std::vector<Affected*> hits;
    for (std::size_t i = 0; i < findings.size(); ++i) {
      auto& cause = findings[i].cause;
      auto found = reaches[i].in(*target);
      if (found.members.empty() && found.dependents.empty()) continue;
      auto& affected = cause.affected.emplace_back(std::move(found));
      if (cause.kind == Kind::clock_skewed) {
        affected.whole = explains_skew(*target, affected);
        continue;
      }
      affected.blind =
          (reaches[i].blinds() || reaches[i].hides(*target)) && is_blind(cause, *target, affected);
      cause.critical = cause.critical || affected.blind ||
                       (is_confirmed_disk_fault(findings[i]) && leads_on_host(*target, affected));
      explained.insert(affected.members.begin(), affected.members.end());
      explained.insert(affected.dependents.begin(), affected.dependents.end());
      hits.push_back(&affected);
    }

    // A symptom of a whole target is explained only if the problems of all its members are.
    const bool whole =
        hits.empty() || std::ranges::all_of(target->members, [&explained](const MemberState& member) {
          return !member.has_problem() || explained.contains(member.name);
        });
    for (auto* affected : hits) affected->whole = whole;
    if (!explain_lost_quorum(*target, hits)) {
      for (auto* affected : hits) affected->can_damage = false;
    }
  }
}

}  // namespace qw::causes
