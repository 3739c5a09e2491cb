#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw::probes {

/// Whether the daemon itself was delayed during a probe round, which can make any request time out.
enum class OwnDelay : std::uint8_t {
  none,
  recent,   ///< Timeouts are doubted: see doubt_timeouts().
  lasting,  ///< Discarding more rounds could hide an outage, so timeouts count, and they mention the delay.
};

/// Fails if a member's reply is missing because of the daemon's own shortage. The other replies cannot be
/// judged without blaming that member, so the whole target is unknown.
Result<Facts> unless_short_of_resources(Result<Facts> facts);

bool has_timeout(const Result<Facts>& facts);

/// Prepares the facts of a delayed round, so that its replies count and its timeouts prove nothing new.
/// `failed_before` has the members that failed in the last round without a delay. Returns false if the
/// replies cannot be judged without blaming another member, which may be the leader or part of the quorum.
bool doubt_timeouts(Facts& facts, const std::set<std::string>& failed_before);

/// The text of a timeout, followed by the remark that the daemon was delayed.
std::string with_own_delay(std::string_view timeout);
/// Adds that remark to each timeout in `facts`.
void mention_own_delay(Result<Facts>& facts);

}  // namespace qw::probes
