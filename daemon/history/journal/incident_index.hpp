#pragma once
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "daemon/history/journal/event.hpp"

namespace qw::journal {

struct Episode {
  unsigned number = 1;
  WallTime since;
  std::optional<WallTime> ended = std::nullopt;
};

/// One cause over time, or a series of problems of one target for which no cause was identified.
struct IncidentRecord {
  std::string id;
  /// The latest diagnosis, or else the most severe problem. Its severity is the highest of the incident.
  Event headline;
  std::vector<TargetId> targets = {};  ///< sorted
  std::vector<Episode> episodes = {};  ///< in order of time; never empty, but only the latest are kept
  WallTime since;

  bool has_cause() const { return headline.kind == Kind::cause; }
  /// Nothing while the incident lasts.
  std::optional<WallTime> ended() const { return episodes.back().ended; }
  /// The members at fault as a list for people; empty if the journal does not have them.
  std::string_view members_of(const TargetId& target) const;
};

/// The value of a label other than alertname, severity, system and target in an event of Kind::alert.
std::string_view label_of_alert(const Event& event, std::string_view label);

/// Finds the incidents in a stream of events. It keeps only the latest kMaxEntries causes and series of
/// problems.
class IncidentIndex {
 public:
  static constexpr std::size_t kMaxEntries = 2000;

  /// In journal order.
  void take(const Event& event);
  /// Newest first. Problems that began with a cause of the same target belong to the cause's incident.
  std::vector<IncidentRecord> list(std::size_t most) const;
  /// By its own ID, or by that of an alert (rules::incident_of_alert).
  std::optional<IncidentRecord> find(std::string_view id) const;

 private:
  struct Period {
    WallTime first, last;
  };
  struct Entry {
    IncidentRecord record;
    std::size_t open = 0;  ///< events that began and have not ended
    WallTime last_began = {}, last_change = {};
    std::map<std::string, Period, std::less<>> alerts = {};  ///< when each fired, by the hash in its ID
  };
  using Entries = std::map<std::size_t, Entry>;  ///< by a number that grows
  using Key = std::tuple<TargetId, Kind, std::string, std::string>;

  void take_cause(const Event& event, const Key& key);
  void take_problem(const Event& event, const Key& key);
  void close(const Key& key, WallTime at);
  std::size_t add(Entries& entries, IncidentRecord record);
  const Entry* cause_of(const Entry& series, WallTime at) const;

  Entries causes_, series_;
  std::size_t added_ = 0;
  WallTime first_event_ = WallTime::max();
  std::map<Key, std::size_t> open_;
  std::map<std::string, std::size_t, std::less<>> latest_;  ///< causes by ID, and series by subject
};

}  // namespace qw::journal
