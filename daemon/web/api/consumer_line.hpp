#pragma once
#include <cstddef>
#include <string>
#include <string_view>

#include "daemon/core/model/consumers.hpp"

namespace qw::exporting {

/// The table of consumers lists the worst ones, and only counts the rest.
inline constexpr std::size_t kMaxConsumerLines = 20;

/// One consumer in the table of `once` and `status`, and in /api/v1/health.
struct ConsumerLine {
  static constexpr std::string_view kUnknown = "?";
  static constexpr std::string_view kAtLeast = ">= ";

  std::string group, topic;
  std::string backlog;  ///< in messages: "120", ">= 120" or "?"
  std::string lag;      ///< "3m +- 5s", ">= 3m" or "?"
  std::string status, reason;
};

ConsumerLine consumer_line(const ConsumerRow& row);

}  // namespace qw::exporting
