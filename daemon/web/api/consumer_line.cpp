#include "daemon/web/api/consumer_line.hpp"

#include <fmt/format.h>

#include <cmath>

#include "daemon/core/base/duration.hpp"

namespace qw::exporting {
namespace {

std::string print_consumer_backlog(const ConsumerRow& row) {
  if (!row.messages) return std::string(ConsumerLine::kUnknown);
  return fmt::format("{}{:.0f}", row.unknown_partitions.value_or(0) > 0 ? ConsumerLine::kAtLeast : "",
                     *row.messages);
}

std::string print_consumer_lag(const ConsumerRow& row) {
  if (!row.seconds) return std::string(ConsumerLine::kUnknown);
  if (*row.seconds == 0) return "0s";
  const auto error = row.error_seconds.value_or(0);
  if (std::isinf(error)) return fmt::format("{}{}", ConsumerLine::kAtLeast, spoken_duration(*row.seconds));
  return spoken_duration(*row.seconds) + (error < 0.01 ? "" : " +- " + spoken_duration(error));
}

}  // namespace

ConsumerLine consumer_line(const ConsumerRow& row) {
  return {.group = row.group,
          .topic = row.topic,
          .backlog = print_consumer_backlog(row),
          .lag = print_consumer_lag(row),
          .status = std::string(name(row.status)),
          .reason = describe(row)};
}

}  // namespace qw::exporting
