#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/zookeeper/wire/zookeeper_words.hpp"

namespace qw::probes {

/// Derives the facts of the service signal from the successive responses of one member.
class ZookeeperEvidence {
 public:
  /// `leads`: no other member claims to be the leader.
  void observe(const LeadershipClaim& claim, bool leads, const wire::ZookeeperState& state,
               const wire::ZookeeperFollowers& counters, Facts& into);
  void observe_failure(const Error& error) {
    // A running server closes its connections when an election begins.
    was_refused_ = was_refused_ || (error.kind() == ErrorKind::refused && error.step() == ErrorStep::connect);
  }

 private:
  void add_process(const LeadershipClaim& claim, const wire::ZookeeperState& state, Facts& into);
  void add_outstanding(const LeadershipClaim& claim, const wire::ZookeeperState& state, Facts& into);

  wire::ZookeeperState last_;
  std::uint64_t rounds_with_replies_ = 0;
  bool was_refused_ = false;
  std::uint64_t received_ = 0, restarts_ = 0, zxid_ = 0;
  std::optional<std::uint64_t> led_epoch_;
  std::optional<std::uint64_t> commits_;
  std::uint64_t proposals_at_commit_ = 0;  ///< when `commits_` or `zxid_` last changed
};

}  // namespace qw::probes
