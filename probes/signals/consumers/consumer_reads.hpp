#pragma once
#include <cstddef>
#include <vector>

#include "probes/signals/consumers/consumer_progress.hpp"

namespace qw::signals {

/// Asks whether there is a message where a group stands still: before the mark of a transaction, or before
/// one that was aborted, it has read all there is. What was read is remembered with the log, so that each
/// place is asked for once.
class ConsumerReads {
 public:
  void begin();
  /// All places of a group that was told in `round`.
  void consider(Group& group, std::uint32_t round);
  /// After all groups: what to ask at once.
  void plan(SteadyTime now);
  const std::vector<ReadQuestion>& questions() const { return questions_; }
  /// Takes up what was answered, and plans what to ask next. Returns whether any lag is another one now.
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
  std::vector<PartitionState*> asked_;  ///< whom the questions are for
  std::size_t asked_in_round_ = 0;
  SteadyTime paused_until_;
};

}  // namespace qw::signals
