#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/signals/writers/writer.hpp"

namespace qw::signals {

/// Which server replicates from which, and which of them is the leader. Many replicas are left writable, so
/// a server becomes a second leader only by logging new transactions or by having replicas of its own.
/// Unreachable servers count with their last report.
class Topology {
 public:
  /// Applies the reports of one poll, and sets `leads` for the servers that responded.
  void observe(const Facts& facts);
  void keep_only(const MemberNames& members);

  /// `member` must have been observed.
  const Writer& at(const std::string& member) const { return writers_.at(member); }
  std::size_t size() const { return writers_.size(); }
  /// All members write by design, so that none makes a claim.
  bool is_leaderless() const { return leaderless_; }
  Claim claim_of(const Writer& writer) const;
  /// Null if no source of the server is a member.
  const Writer* source_of(const Writer& writer) const;
  /// The leader that the server follows, otherwise the other leader that answered last, or in a group the
  /// one that is furthest ahead. Null if there is none.
  const Writer* other_leader(const Writer& writer) const;
  /// The server, its source and so on, up to but not including a leader that is not the server itself.
  std::vector<const Writer*> chain_of(const Writer& writer) const;
  /// False if the server has no channel, or only one that is meant to be stopped.
  bool needs_its_channels(const Writer& writer) const;
  /// The server should replicate from the leader, but has no channel at all.
  bool is_detached(const Writer& writer) const;

 private:
  bool any_other(const Writer& writer, const auto& holds) const;
  Writer& update(WriterState state, const Facts& facts);
  void note_starving(Writer& writer) const;
  bool is_in_writable_ring(const Writer& writer) const;
  bool observe_ring();
  bool writes_apart(const Writer& writer) const;
  bool is_new_server(const Writer& writer) const;
  bool has_evidence(const Writer& writer) const;
  bool is_best_candidate(const Writer& writer) const;

  std::map<std::string, Writer, std::less<>> writers_;
  bool leaderless_ = false;
};

}  // namespace qw::signals
