#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/core/model/round.hpp"
#include "probes/signals/service/agreed_leader.hpp"
#include "probes/signals/writers/writers.hpp"

namespace qw::signals {

/// Decides where the write check may write. It uses the same claims and split brain verdict as the alerts.
/// An alert waits for proof, but a write cannot be undone, so the gate already closes on a suspicion.
class WriteGate {
 public:
  struct Verdict {
    std::string objection = {};  ///< empty if a write is allowed
    bool deliberate = false;     ///< the objection is the cluster's design, and needs no fix
    std::string leader = {};
  };

  /// The first poll of each round. `previous` is the target's last round, or null.
  void observe(const Facts& facts, const Round* previous);
  /// Of a system whose leaders are not fenced. Never empty.
  std::set<std::string> scopes() const;

  /// For a write that any member can accept.
  Verdict admit_cluster(const std::string& scope) const;
  /// For a write to the leader. If members forward writes, a leader that only they reach is enough, and the
  /// verdict then names none.
  Verdict admit_leader(const std::string& scope, bool members_forward = false);

 private:
  /// What was last known about a member.
  struct History {
    std::string source;  ///< the leader that it follows, or that it has replaced
    bool leads = false;
    bool is_witness = false;
    bool is_replaced = false;    ///< another leader was admitted while this one was unreachable
    std::uint64_t admitted = 0;  ///< the last round in which it was; 0 if it may have been replaced since
    std::optional<WriterState> writer;
    bool is_writable_replica = false;  ///< it was already writable while it replicated
  };

  void derive_roles(const Facts& facts);
  void remember_roles();
  void remember_writer(WriterState writer);
  bool is_split(const std::string& scope) const;
  bool is_from_member(const ReplicationChannel& channel) const;
  Verdict check_channels(const WriterState& writer) const;
  Verdict explain_missing_leader(const std::string& scope, bool members_forward);
  MemberNames find_no_rivals(const LeadershipClaim& leader) const;
  std::string find_unreachable_rival(const LeaderSupport& support) const;
  std::string find_writable_rival(const std::string& leader) const;

  Writers writers_;
  Facts roles_;  ///< the part of the current poll that concerns leadership
  std::map<std::string, History> members_;
  std::set<std::string> split_scopes_;  ///< in the last round that succeeded
  bool has_two_sides_ = false;
  bool is_standby_ = false;
  std::uint64_t round_ = 1;
};

}  // namespace qw::signals
