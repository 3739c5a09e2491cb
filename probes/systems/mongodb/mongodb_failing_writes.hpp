#pragma once
#include <cstdint>
#include <optional>

#include "probes/systems/mongodb/mongodb_report.hpp"

namespace qw::probes {

/// Finds writes that wait or are refused, from the successive readings of one server's counters.
class MongoFailingWrites {
 public:
  /// Call it for each report of the server, with or without a new reading.
  void observe(const MongoReport& report, Facts& into);
  /// Whether the counters should be read in every round.
  bool is_suspected() const { return is_suspected_; }
  /// Whether the server takes writes, and its counters have been read.
  bool is_observed() const { return last_.has_value(); }

 private:
  void add_queue(const MongoReport& report, const wire::mongodb::WriteActivity& now, Facts& into);
  void add_majority_writers(const MongoReport& report, const wire::mongodb::WriteActivity& now,
                            bool awaits_majority, Facts& into);
  void add_block(const MongoReport& report, const wire::mongodb::WriteActivity& now, Facts& into);

  bool is_suspected_ = false;
  std::uint64_t majority_timeouts_ = 0;  ///< while the majority was behind
  std::optional<wire::mongodb::WriteActivity> last_;
  std::optional<std::uint64_t> started_before_queue_;  ///< at the last reading without a queue
  std::optional<SteadyTime> last_refusal_;             ///< by the write block
  bool has_changed_documents_ = false;                 ///< before the last reading
};

}  // namespace qw::probes
