#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw::probes {

/// Whether the daemon itself was delayed during a probe round, which can make any request time out.
enum class OwnDelay : std::uint8_t {
  none,
  recent,   ///< A round with a timeout is discarded.
  lasting,  ///< Discarding more rounds could hide an outage, so timeouts count, and they mention the delay.
};

bool has_timeout(const Result<Facts>& facts);

/// The text of a timeout, followed by the remark that the daemon was delayed.
std::string with_own_delay(std::string_view timeout);
/// Adds that remark to each timeout in `facts`.
void mention_own_delay(Result<Facts>& facts);

}  // namespace qw::probes
