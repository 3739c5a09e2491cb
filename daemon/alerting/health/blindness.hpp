#pragma once
#include "daemon/alerting/causes/peer_reach.hpp"
#include "daemon/alerting/health/subject.hpp"

namespace qw::health {

/// Decides whether what a round shows may be a fault of the daemon's own view, and not of the cluster.
class Blindness {
 public:
  /// Call it for every round, before judge().
  void observe(const Survey& survey);
  void forget(const TargetId& target);

  /// Gives the problems that may exist only in the daemon's view the impact `blind`. Returns the problem in
  /// `of_causes` that reports this, if any.
  const Problem* judge(Survey& survey, Subject& target, const causes::Causes& causes,
                       const std::shared_ptr<const Episodes>& of_causes);

  /// The diagnosis of an isolated daemon can take longer than the wait of an outage.
  bool seems_isolated() const {
    return reaching_.empty() && losses_.size() > 1 && losses_by_host_.size() > 1;
  }
  const std::string& own_host() const { return own_host_; }

 private:
  /// The last round of a target that reached no other host.
  struct Loss {
    std::set<std::string> hosts;  ///< up to two
    SteadyTime since;             ///< the start of the first such round in a row
    unsigned rounds = 0;
  };

  Loss continue_loss(const Round& round) const;
  bool seems_isolated_again(const Round& round) const;
  bool awaits_other_targets(const Round& round, bool is_isolated) const;
  bool seems_in_minority(const Round& round) const;
  const Problem* find_blinding(const Subject& target, const std::shared_ptr<const Episodes>& of_causes);

  std::shared_ptr<const Episodes> searched_;
  const Problem* any_blinding_ = nullptr;  ///< in `searched_`
  std::string own_host_;
  std::set<TargetId> reaching_;  ///< their last round reached another host
  SteadyTime last_reached_;      ///< the start of the latest round that did
  std::optional<SteadyTime> last_isolated_;
  std::map<TargetId, Loss> losses_;
  std::map<std::string, std::size_t> losses_by_host_;
  std::map<TargetId, std::size_t> lost_meshes_;  ///< the sizes of those that have lost most of their peers
};

/// Whether the target has a problem that is attributed to the daemon's view.
bool is_in_doubt(const Subject& target);
/// A daemon that still reaches the last leader can tell whether it leads, and pages if it does not.
bool is_left_to_peers(const Problem& problem, const Memory& memory, const causes::ReachedMembers& reached);

}  // namespace qw::health
