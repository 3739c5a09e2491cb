#pragma once
#include <map>
#include <string>
#include <utility>
#include "daemon/model/consumer_gaps.hpp"
#include "daemon/model/facts.hpp"
#include "probes/signals/consumers/queue_progress.hpp"

namespace qw::signals {

/// How far the consumers of queues are behind, and why: the series of consumer_lag, made from depths.
class Backlogs {
 public:
  void begin();
  void observe(const Facts& facts);
  void report(SteadyTime now, Samples& out);
  /// As Judgement::add_gaps().
  void add_gaps(std::vector<Warning>& into) const;

 private:
  struct Queue {
    QueueProgress progress;
    bool told = false;        ///< in this round
    bool unmeasured = false;  ///< in this round, although it exists
  };
  std::map<std::pair<std::string, std::string>, Queue> queues_;  ///< by topic and group
  ConsumerDetail detail_;
  std::size_t unjudged_ = 0, unexported_ = 0;
  ConsumerGaps gaps_;  ///< of this round
};

}  // namespace qw::signals
