#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/service/refusals.hpp"
#include "probes/signals/service/request_progress.hpp"
#include "probes/signals/service/stalls.hpp"

namespace qw::signals {

/// Whether each member completes reads and writes, and whether clients are still served if it does not.
class Service {
 public:
  /// The first poll of a round.
  void observe(const Facts& facts);
  void report(Samples& out) const;
  /// The failures, with their reasons.
  const std::vector<Reading>& readings() const { return readings_; }
  const std::vector<RequestEvidence>& evidence() const { return progress_.evidence(); }

 private:
  struct Failure {
    SteadyTime last;
    Nanoseconds lasted{};
    Nanoseconds limit{};
    bool current = false;  ///< this round has evidence for it
    bool interrupted = false;
    DiskFault disk = DiskFault::none;
    bool essential = false;
    bool checked = false;  ///< the daemon's own request failed
    bool blocked = false;  ///< as in ServiceResult
    int rank = 0;          ///< of the evidence that `reason` comes from
    std::string reason = {};
  };
  struct State {
    std::optional<RequestTimes> success;  ///< of the last check
    std::optional<Failure> failure;
  };
  using Key = std::pair<Operation, std::string>;

  std::optional<ServiceResult> find_total_outage(const Facts& facts);
  void add_failure(const ServiceResult& result, Nanoseconds limit, int rank);
  void forget(const Facts& facts, SteadyTime now);
  void judge(Operation operation, const Facts& facts);
  void add_failure_readings(const Key& key, const std::string& reason);
  void report_limited();

  Stalls stalls_;
  Refusals refusals_;
  RequestProgress progress_;
  bool checks_writes_ = false;  ///< the write check has reached a member
  std::map<Key, State> states_;
  std::map<Key, std::string> limited_;  ///< the reasons of this round's limited failures
  std::vector<Reading> readings_;
};

}  // namespace qw::signals
