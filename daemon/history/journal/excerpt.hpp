#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/open_events.hpp"

namespace qw::journal {

/// Selects the events that a report starting at `from` needs while the journal is read, so that memory use
/// depends on the time range and not on the size of the journal.
class Excerpt {
 public:
  explicit Excerpt(WallTime from) : from_(from) {}

  void add(Event event);
  /// In journal order. Includes earlier events that had not ended, and those that show until when the daemon
  /// was running.
  std::vector<Event> take();

 private:
  WallTime from_;
  OpenEvents open_;  ///< of those before `from_`
  std::optional<Event> last_, stopped_;
  std::vector<Event> events_;
};

/// Whether this evidence repeats the event's text, or is meant only for programs.
bool is_redundant_evidence(std::string_view fact);

}  // namespace qw::journal
