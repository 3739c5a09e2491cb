#pragma once
#include <functional>
#include <memory>

#include "daemon/core/async/task.hpp"

namespace qw::probes {

/// Takes a library's turns of a handshake off the loop. How long one lasts is for the server to say: it names
/// the rounds of hashing, and libpq does a billion of them if told to. Nothing can end that, so nobody waits
/// for it: not the member's round, not a reload, and not the end of the process.
class HandshakeTurns {
 public:
  /// The whole process has this many threads for each lane.
  static constexpr std::size_t kThreadsPerLane = 32;
  /// Servers that have timed out get a lane of their own, so that they cannot keep healthy ones waiting.
  enum class Lane : std::uint8_t { healthy, hanging };

  HandshakeTurns();
  ~HandshakeTurns();  ///< does not wait
  HandshakeTurns(const HandshakeTurns&) = delete;
  HandshakeTurns& operator=(const HandshakeTurns&) = delete;

  /// Runs `turn` on a thread of its own and resumes the caller on its loop. Cancelled, the caller is resumed
  /// at once with system_error(operation_aborted), and the turn goes on at a low priority; it owns all
  /// that it touches. Error: too many turns are going on that nobody waits for, or no thread was free by
  /// `start_by` (a timeout).
  Task<Result<void>> run(std::function<void()> turn, Lane lane = Lane::healthy,
                         SteadyTime start_by = SteadyTime::max());

 private:
  class Turn;
  struct Count;
  std::shared_ptr<Count> count_;
};

/// Waits for the threads of all turns, at most so long; whether they have ended.
bool wait_for_handshake_turns(Nanoseconds patience);

}  // namespace qw::probes
