#pragma once
#include <memory>
#include <span>
#include <vector>

#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/consumer_partitions.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/signals/consumers/consumer_overflow.hpp"

namespace qw::signals {

/// How far consumer groups are behind, in messages and in seconds, and why.
/// State is kept between rounds; no clock, no I/O.
class ConsumerLag {
 public:
  ConsumerLag();
  ~ConsumerLag();
  ConsumerLag(ConsumerLag&&) noexcept;
  ConsumerLag& operator=(ConsumerLag&&) noexcept;

  void begin();
  /// The first look of a round, and each answer to what was asked last.
  void observe(const Facts& facts);
  /// What to read of the logs at once, where a group stands before what may be no message. To be asked before
  /// the offsets, and to be told what was answered, until nothing more is wanted.
  std::vector<ReadQuestion> ask_reads();
  /// What to ask the logs at once, for lags that our own history of their ends does not reach; all questions
  /// can be asked at the same time, and each answer brings the next ones nearer. Empty: nothing more is to be
  /// learnt in this round.
  std::vector<OffsetQuestion> ask_offsets();
  void report(SteadyTime now, Samples& out, ConsumerOverflow* overflow = nullptr);
  /// As Judgement::add_gaps().
  void add_gaps(std::vector<Warning>& into) const;
  /// As Judgement::consumers(), in any order.
  void add_activity(std::vector<ConsumerActivity>& into) const;
  /// As Judgement::take_partitions().
  std::vector<ConsumerPartitions> take_partitions();

  static std::span<const MetricFamily* const> families();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace qw::signals
