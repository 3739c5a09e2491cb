#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// The last evidence that an unreachable, unfenced leader works. Its replicas report a working link for up to
/// a minute after it has lost power, but their positions stand still at once.
class LeaderSilence {
 public:
  void begin() { is_first_poll_ = true; }
  void observe(const Facts& facts);

  /// Nothing while the leader responds, even with an error.
  std::optional<SteadyTime> last_work() const { return last_work_; }
  /// A steady stream of writes ended when the leader became unreachable. An idle leader gives no such
  /// evidence.
  bool has_stopped() const { return has_stopped_; }

 private:
  /// How far the fastest replica has moved since the last round.
  std::uint64_t advance_replicas(const Facts& facts);

  bool is_first_poll_ = true;
  std::string leader_;
  std::map<std::string, std::uint64_t> positions_;  ///< of the replicas, in the last round
  std::set<std::string> advancing_;                 ///< at or since the leader's last response
  unsigned busy_rounds_ = 0;                        ///< consecutive ones with replicated writes of clients
  SteadyTime polled_;                               ///< when the last round probed the leader
  std::optional<SteadyTime> last_work_;
  bool has_stopped_ = false;
};

}  // namespace qw::signals
