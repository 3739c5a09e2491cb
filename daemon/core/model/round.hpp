#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/consumer_partitions.hpp"
#include "daemon/core/model/page_layout.hpp"
#include "daemon/core/model/request_evidence.hpp"
#include "daemon/core/model/round_facts.hpp"
#include "daemon/core/model/unexported_consumers.hpp"

namespace qw {

struct Risks;  // requirements.hpp

/// A target by name: "etcd" and "control-plane". Unique in a configuration.
struct TargetId {
  std::string system;
  std::string name;
  auto operator<=>(const TargetId&) const = default;
};

/// One question of a round: what it was about, and how far its answer reaches in each list of the facts. So a
/// recording can give the same answers again, one after the other.
struct Look {
  enum class About : std::uint8_t { members, offsets, reads, trains };

  About about = About::members;
  std::string member;  ///< the only one that was asked; empty: all were
  SteadyTime ended;
  FactCounts until{};
};

/// What one measurement of one target reports; published whole or not at all, and never changed after that.
struct Round {
  TargetId target;
  std::uint64_t number = 0;  ///< 1 for the first round of this target in this process
  SteadyTime started;
  SteadyTime finished;
  WallTime at;  ///< start, for people
  /// The list of members is another one than in the round before.
  bool new_members = false;
  /// False if no member responded. The only samples are then probe_success 0 and the reachability of members.
  bool success = false;
  /// Why not, outside in; empty on success. The reasons of single members are in facts.unanswered.
  std::string reason;
  RoundFacts facts;  ///< of all looks of this round, in order
  std::vector<Look> looks;
  std::vector<Sample> samples;
  /// Of no target: what a group of rules wrote. Snapshots list such rounds apart.
  bool derived = false;
  PageLayoutPtr layout = nullptr;  ///< of exactly these samples; null: whoever needs one makes it
  TuningPtr tuning = nullptr;      ///< the thresholds and labels that applied to this round
  std::shared_ptr<const Risks> risks = nullptr;     ///< from the latest round that listed them
  std::vector<ConsumerActivity> consumers = {};     ///< by key; empty if the round defers the listing
  std::vector<ConsumerPartitions> partitions = {};  ///< by key; only of consumers that lag or are unhealthy
  std::vector<RequestEvidence> requests = {};
  std::shared_ptr<const UnexportedConsumers> unexported = nullptr;  ///< null if there is none
};
using RoundPtr = std::shared_ptr<const Round>;

}  // namespace qw
