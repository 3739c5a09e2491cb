#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/request_evidence.hpp"

namespace qw::signals {

/// Distinguishes requests that are served again from requests that no client sends any more.
class RequestProgress {
 public:
  /// Begins a round with its counters of progress.
  void observe(const Facts& facts);
  /// Call it afterwards for each failure of the round.
  void add_failure(const ServiceResult& failure);
  const std::vector<RequestEvidence>& evidence() const { return evidence_; }

 private:
  using Key = std::pair<std::string, std::string>;  ///< the member and the kind of request
  struct Counter {
    std::string value;
    SteadyTime read;
    std::optional<SteadyTime> moved = std::nullopt;  ///< unset if it has stood still since the last failure
  };

  void add_counter(RequestEvidence requests, std::string value, SteadyTime read);

  std::map<Key, Counter> counters_;
  std::map<Key, std::size_t> places_;  ///< of this round's counters in `evidence_`
  std::vector<RequestEvidence> evidence_;
  SteadyTime latest_;
};

}  // namespace qw::signals
