#pragma once
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Some nodes: their number, and their names if the system reports any.
struct NodeList {
  std::size_t count = 0;
  std::vector<std::string> names = {};
};

/// The nodes that one member misses. Nothing: unknown.
struct Missed {
  std::optional<NodeList> down;    ///< not known to be running
  std::optional<NodeList> unseen;  ///< running, so the member is cut off from them
  std::optional<NodeList> failed_replacements;
};

/// Distinguishes dead nodes from nodes that are only cut off, by comparing the members' views.
class Liveness {
 public:
  /// One result per view, in the same order.
  std::vector<Missed> compare(std::span<const ClusterView> views);

 private:
  using Nodes = std::set<std::string>;
  /// Nodes that a member misses and that another member reports as alive.
  struct Disputed {
    SteadyTime sent;
    Nodes latest;
    Nodes previous;  ///< in the member's view before the latest one
  };
  struct Running {
    Nodes responding, reported;
    std::size_t views = 0;
    unsigned most_alive = 0;
  };

  static Missed from_peers(const ClusterView& view, const Running& running, Disputed& disputed);
  static Missed from_counts(const ClusterView& view, const Running& running);

  std::map<std::string, Disputed> disputed_;  ///< by member
};

}  // namespace qw::signals
