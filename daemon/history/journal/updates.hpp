#pragma once
#include <chrono>
#include <optional>
#include <string>

#include "daemon/history/journal/event.hpp"

/// Keeps the figures of a lasting problem current in the journal.
namespace qw::journal {

/// The reason of an update that replaces the end of an alert which still fires with another severity.
inline constexpr std::string_view kOtherSeverityResolved = "other_severity_resolved";

/// True if a figure has grown by a quarter since it was journaled `elapsed` ago, and that was at least 15
/// seconds. The number of updates is therefore logarithmic in the figure.
bool needs_update(double journaled, double now, Nanoseconds elapsed);

/// Marks `event` as an update. `reason` is a word such as "grown", "advice" or "final".
Event as_update(Event event, std::string_view reason);

/// Whether `later`, an event about the same condition, describes it at its worst instead of `worst`.
bool replaces(const Event& later, const Event& worst);

/// The worst state of one open condition, and how much of it the journal has.
class Peak {
 public:
  /// The state in this round. `size` is Finding::size.
  void observe(const Event& state, double size);
  /// The journal was given `text` in this round.
  void journaled(const std::string& text, double size, SteadyTime now);

  /// An update, if one is due. It then counts as journaled.
  std::optional<Event> take_update(SteadyTime now);
  /// Empty for a problem without a size.
  const std::optional<Event>& worst() const { return worst_; }
  /// An update for the end of the condition, unless the journal already has its worst state.
  std::optional<Event> final_update() const;

 private:
  std::optional<Event> worst_;
  double size_ = 0;
  std::string journaled_text_;
  double journaled_size_ = 0;
  SteadyTime journaled_at_;
};

}  // namespace qw::journal
