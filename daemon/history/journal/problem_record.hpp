#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/history/changes/problem_list.hpp"
#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/pace.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {

/// What the journal has of one target's list of problems. A problem begins when it enters the list, and ends
/// when it leaves it. The record judges nothing, and only limits how much is written.
class ProblemRecord {
 public:
  /// Of one probe round, not counting ends and updates.
  static constexpr std::size_t kMaxEvents = 64;

  struct Changes {
    std::vector<Event> events;  ///< in the order of Kind
    std::uint64_t left_out = 0;
  };

  /// Compares the list after a round with the record. `happened` are the other events of the round.
  Changes update(const Round& round, const ProblemList& listed, std::span<const Finding> happened);
  /// Continues an event that an earlier run left open.
  void restore(const Event& began);
  /// Returns the ends of the selected problems, with the text `why`.
  std::vector<Event> end_if(const std::function<bool(const ListedProblem&)>& is_selected, WallTime at,
                            std::string_view why);

 private:
  struct Open {
    std::shared_ptr<const ListedProblem> problem;  ///< as it was last listed
    WallTime began;
    Severity severity = Severity::info;  ///< in the journal
    bool is_written = true;              ///< false if a limit has withheld its beginning
    std::optional<WallTime> recovered = std::nullopt;
    bool is_recovery_written = false;
    Peak peak = {};
  };
  class Writer;

  std::map<std::uint64_t, Open> open_;
  Pace pace_;
};

}  // namespace qw::journal
