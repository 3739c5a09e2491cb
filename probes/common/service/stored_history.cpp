#include "probes/common/service/stored_history.hpp"

#include <fmt/format.h>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {

std::optional<StoredHistory> StoredHistory::parse(std::string_view text) {
  const auto fields = split(text, ',');
  const auto at = fields.size() == 3 ? parse_uint64(fields[2]) : std::nullopt;
  if (!at || *at >= std::uint64_t{1} << 33U) return std::nullopt;
  return StoredHistory{percent_decode_leniently(fields[0]), parse_uint64(fields[1]),
                       WallTime(std::chrono::seconds(*at))};
}

std::string StoredHistory::print() const {
  return fmt::format("{},{},{}", percent_encode(identity), position ? std::to_string(*position) : "",
                     std::chrono::floor<std::chrono::seconds>(at).time_since_epoch().count());
}

}  // namespace qw::probes
