#pragma once
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "daemon/history/journal/incident_record.hpp"

namespace qw::journal {

/// The time in an ID or a link. Nothing if the text is no ID.
std::optional<WallTime> time_of_incident(std::string_view id);

/// Groups a stream of events into incidents. README.md has the rules. Pointers to records are valid until the
/// next call of take().
class IncidentIndex {
 public:
  /// Beyond `capacity`, the oldest incidents that have ended are forgotten.
  explicit IncidentIndex(std::size_t capacity = 2000) : capacity_(capacity) {}

  /// In journal order. Returns the incident that the event belongs to, or null.
  const IncidentRecord* take(const Event& event);
  /// Newest first.
  std::vector<const IncidentRecord*> list() const;
  /// Warnings and worse that have not ended: worst first, and then oldest first.
  OpenIncidents open() const;
  /// By its own ID, by that of an alert's link or of a cause, or by one that an earlier release gave it.
  const IncidentRecord* find(std::string_view id) const;

 private:
  struct Entry;
  using EntryPtr = std::shared_ptr<Entry>;
  using Key = std::tuple<Kind, std::string, std::string>;
  struct Open {
    EntryPtr incident;  ///< null while the condition is only a hint
    std::string_view topic = {};
    bool is_outage = false;
  };
  /// The incident of the last change in one topic of one target.
  struct Latest {
    EntryPtr incident;
    WallTime changed;
  };
  struct TargetState {
    std::map<Key, Open> problems, alerts;
    std::map<std::string_view, Latest> latest;      ///< by topic
    std::map<std::string, EntryPtr> pending;        ///< by the subject of the alert
    std::pair<std::string, EntryPtr> last_pending;  ///< the one that ended last
  };

  static EntryPtr current(EntryPtr entry);
  void note_pending(const Event& alert);
  static bool continues(const Latest& latest, WallTime at);
  static EntryPtr choose(const TargetState& target, const Event& event);
  EntryPtr choose_without_target(const Event& alert) const;
  EntryPtr choose_for_cause(const Event& cause, EntryPtr known);
  EntryPtr of_unreachable_member(const Event& cause);
  void forget_idle_targets();
  void forget_oldest();
  EntryPtr create(const Event& event);
  EntryPtr merge(EntryPtr first, EntryPtr second);

  std::size_t capacity_;
  std::vector<EntryPtr> entries_;  ///< in order of creation
  std::map<TargetId, TargetState> targets_;
  std::size_t open_ = 0, created_ = 0;
  std::size_t next_sweep_ = 1024;  ///< the size of `targets_` at which idle ones are removed
  WallTime first_event_ = WallTime::max();
};

}  // namespace qw::journal
