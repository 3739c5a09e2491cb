#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "probes/common/bookmarks.hpp"
#include "probes/systems/mongodb/mongodb_report.hpp"

namespace qw::probes {

/// Finds rollbacks that have discarded acknowledged writes. Most rollbacks discard only no-ops, or writes
/// that were still waiting for a majority. One counts if the member acknowledged writes without waiting for a
/// secondary, after the last reading that is known to be committed.
class MongoLostWrites {
 public:
  explicit MongoLostWrites(const ProbeContext& context);

  /// Call it after every poll.
  Task<void> observe(std::span<const MongoReport> reports);
  /// Call it once in each round, with the reports of all members that responded.
  void add_facts(std::span<const MongoReport> reports, Facts& into);

 private:
  /// The totals of one reading.
  struct Totals {
    std::uint64_t accepted = 0;  ///< write commands that have not failed
    std::uint64_t replication_waits = 0;
    std::uint64_t transactions = 0;

    bool has_unreplicated_writes_since(const Totals& before) const;
  };
  /// A member's time as the primary, until it is known whether its last writes have survived.
  struct Term {
    std::string process;
    std::uint64_t number = 0;
    std::uint64_t rollback_id = 0;
    Totals committed = {};
    bool was_written = false;  ///< without replication, between the last two readings
    Totals latest = {};
    std::uint64_t latest_position = 0;  ///< in the oplog

    static std::optional<Term> parse(std::string_view text);
    std::string print() const;
  };
  void observe_primary(const MongoReport& report, std::uint64_t term);
  void observe_secondary(const MongoReport& report, std::uint64_t term);
  static Totals totals_of(const wire::mongodb::WriteActivity& activity);

  const Clock* clock_;
  Bookmarks bookmarks_;
  std::map<std::string, Term> terms_;  ///< by member
};

}  // namespace qw::probes
