#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/time.hpp"

namespace qw::probes {

/// The value of one bookmark: "IDENTITY,POSITION,TIME", with the time in Unix seconds.
struct StoredHistory {
  std::string identity;
  std::optional<std::uint64_t> position;
  WallTime at;

  static std::optional<StoredHistory> parse(std::string_view text);
  std::string print() const;
};

}  // namespace qw::probes
