#pragma once
#include <cstddef>
#include <vector>

#include "probes/signals/consumers/consumer_progress.hpp"

namespace qw::signals {

/// Checks whether there is a message at the position where a group has stopped. A group in front of a
/// transaction marker or an aborted transaction has read everything. The result is stored with the log, so
/// each position is queried once.
class ConsumerReads {
 public:
  void begin();
  /// Considers all positions of a group that was reported in `round`.
  void consider(Group& group, std::uint32_t round);
  /// Chooses the queries, after all groups have been considered.
  void plan(SteadyTime now);
  const std::vector<ReadQuestion>& questions() const { return questions_; }
  /// Applies the results and plans the next queries. Returns whether any lag has changed.
  bool take(const std::vector<FirstReadable>& answers, PartitionLogs& logs, std::uint32_t round,
            SteadyTime now);

 private:
  struct Standing {
    Place* place;
    PartitionState* log;
    const std::string* topic;
  };
  std::vector<Standing> standing_;
  std::vector<ReadQuestion> questions_;
  std::vector<PartitionState*> queried_;  ///< the partitions of `questions_`
  std::size_t queries_in_round_ = 0;
  SteadyTime paused_until_;
};

}  // namespace qw::signals
