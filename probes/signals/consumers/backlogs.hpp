#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include "daemon/core/model/consumer_gaps.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/signals/consumers/consumer_overflow.hpp"
#include "probes/signals/consumers/queue_progress.hpp"

namespace qw::signals {

/// How far the consumers of queues are behind, and why: the series of consumer_lag, made from depths.
class Backlogs {
 public:
  void begin();
  void observe(const Facts& facts);
  void report(SteadyTime now, Samples& out, ConsumerOverflow* overflow = nullptr);
  /// As Judgement::add_gaps().
  void add_gaps(std::vector<Warning>& into) const;
  /// As Judgement::consumers(), in any order.
  void add_activity(std::vector<ConsumerActivity>& into) const;

 private:
  using Key = std::pair<std::string_view, std::string_view>;  ///< topic and group
  struct Queue {
    std::string names;  ///< the topic, then the group
    std::uint32_t topic_size = 0;
    mutable bool listed = false;      ///< in this round, or in the last listing if this round defers to it
    mutable bool unmeasured = false;  ///< likewise, although it exists
    mutable QueueProgress progress = {};
    Key key() const {
      const std::string_view both = names;
      return {both.substr(0, topic_size), both.substr(topic_size)};
    }
  };
  struct ByKey {
    using is_transparent = void;
    bool operator()(const Queue& a, const Queue& b) const { return a.key() < b.key(); }
    bool operator()(const Queue& a, const Key& b) const { return a.key() < b; }
    bool operator()(const Key& a, const Queue& b) const { return a < b.key(); }
  };

  /// Once per round, before its first facts count.
  void start_listing();

  std::set<Queue, ByKey> queues_;
  bool beginning_ = false;  ///< it is not known yet whether this round has a listing
  ConsumerDetail detail_;
  std::size_t unevaluated_ = 0, unexported_ = 0;
  ConsumerGaps gaps_;  ///< of this round
};

}  // namespace qw::signals
