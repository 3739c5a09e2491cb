#pragma once
#include <span>
#include <string>

#include "daemon/core/base/time.hpp"

namespace qw::health {

/// A description as the gauges export it. Each new text is a new series, so it must rarely change.
struct StableText {
  std::string text;
  std::string facts;  ///< `text` without the passages that may change in every probe round
  SteadyTime since;
};

/// Rounds each measurement in `figures` down to 1, 2 or 5 times a power of ten: "37 messages" becomes "at
/// least 20 messages". The other figures, such as a list of partitions, keep their `earlier` words for 5
/// minutes.
StableText stabilize(std::string_view text, std::span<const std::string> figures, const StableText& earlier,
                     SteadyTime now);

}  // namespace qw::health
