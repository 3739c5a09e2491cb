#pragma once
#include <map>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/round_trip/margin_metrics.hpp"
#include "probes/signals/round_trip/rtt_histogram.hpp"

namespace qw::signals {

/// Compares a cluster's timeouts with the daemon's response time, as releases up to 0.5.0 did. These series
/// exist only for users' queries. The daemon's distance cannot cause an election, so nothing judges them.
class ResponseMargin {
 public:
  void begin();
  void observe(const Facts& facts);
  /// For each member and method that was probed in this round. `method` must stay valid until report().
  void add(std::string_view member, std::string_view method, RecentRtt& recent, SteadyTime now);
  void report(Samples& out) const;

 private:
  struct Fastest {
    std::string_view method;  ///< empty until a method has enough samples
    Nanoseconds time = Nanoseconds::max();
  };

  ConsensusTimeouts timeouts_;
  /// The members that reported their role in this round.
  std::map<std::string, Fastest, std::less<>> members_;
};

}  // namespace qw::signals
