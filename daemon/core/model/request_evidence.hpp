#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/core/model/service_facts.hpp"

namespace qw {

enum class Observed : std::uint8_t {
  harm,     ///< requests wait or are refused
  nothing,  ///< none waits or is refused, but none has completed since the last one did
  service,  ///< one has completed, or the server states that the block is gone
};

/// The kinds of evidence that have no counter of progress. The alert state stores these words.
inline constexpr std::string_view kOwnCheck = "check", kStatement = "statement";
/// The PendingWork::what that shows the end of hanging commits, where clients can cancel them.
inline constexpr std::string_view kSynchronousCommits = "commits wait for a synchronous replica";

/// What one probe round shows about one kind of request to one member.
struct RequestEvidence {
  std::string member;  ///< empty for the whole cluster
  Operation operation = Operation::write;
  std::string kind;  ///< kOwnCheck, kStatement, or the `what` of a PendingWork or of WriteCounts
  Observed observed = Observed::nothing;
  bool limited = false;  ///< as in ServiceResult
};

}  // namespace qw
