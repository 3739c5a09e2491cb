#pragma once
#include <memory>
#include <span>
#include <vector>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// How long a question and its answer take to each member, with what error, and how many are lost on the way.
/// State is kept between rounds; no clock, no I/O.
class RoundTrips {
 public:
  RoundTrips();
  ~RoundTrips();
  RoundTrips(RoundTrips&&) noexcept;
  RoundTrips& operator=(RoundTrips&&) noexcept;

  void begin();
  void observe(const Facts& facts);
  /// Others are members no more.
  void keep_only(const MemberNames& members);
  /// Packets to send at once, all trains at the same time: a loss or an odd round trip is a suspicion, and
  /// many packets make it a number. Within a budget; the most urgent come first. Empty when nothing more can
  /// be learnt. Only members and methods that were told of by trains are asked for.
  std::vector<TrainQuestion> ask_trains() const;
  void report(SteadyTime now, Samples& out);
  /// As Judgement::add_gaps().
  void add_gaps(std::vector<Warning>& into) const;

  static std::span<const MetricFamily* const> families();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace qw::signals
