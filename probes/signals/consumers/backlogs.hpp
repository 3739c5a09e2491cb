#pragma once
#include <map>
#include <string>
#include <utility>
#include "daemon/model/facts.hpp"
#include "probes/signals/consumers/queue_progress.hpp"

namespace qw::signals {

/// How far the consumers of queues are behind, and why: the series of consumer_lag, made from depths.
class Backlogs {
 public:
  void begin();
  void observe(const Facts& facts);
  void report(SteadyTime now, Samples& out);

 private:
  struct Queue {
    QueueProgress progress;
    bool told = false;  ///< in this round
  };
  std::map<std::pair<std::string, std::string>, Queue> queues_;  ///< by topic and group
  ConsumerDetail detail_;
  std::size_t unjudged_ = 0;
};

}  // namespace qw::signals
