#pragma once
#include <map>
#include <string>
#include <string_view>

#include "probes/common/bookmarks.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Finds discarded writes without the timeline history, which needs the REPLICATION attribute. A primary that
/// commits beside another one must give up those commits before it can stream from the other.
class PostgresDiscards {
 public:
  /// Call it for a primary in each poll that finds `rival` as a second primary of the same cluster.
  void observe_primary(const PostgresSaid& primary, const std::string& rival);
  /// `sender` is the member from which the standby streams, or empty.
  void observe_standby(const PostgresSaid& standby, std::string_view sender);
  void add_facts(SteadyTime now, Facts& into) const;

  /// The sides and the recent discards, for a restart of the daemon.
  Bookmarks::Values bookmarks(const Clock& clock) const;
  void restore(const Bookmarks::Values& values, const Clock& clock);

 private:
  struct Side {
    std::string rival;
    unsigned polls_with_commits = 0;
  };
  struct Discard {
    SteadyTime at;
    WallTime wall;
  };
  std::map<std::string, Side> sides_;
  std::map<std::string, Discard> discards_;
};

}  // namespace qw::probes
