#include "probes/common/connections/backoff.hpp"

#include <algorithm>

#include "daemon/core/base/backoff.hpp"
#include "daemon/core/base/http_date.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {

Result<void> Backoff::check(SteadyTime now) const {
  if (error_ && now < retry_at_) return std::unexpected(*error_);
  return {};
}

void Backoff::failed(Error error, SteadyTime now, Nanoseconds at_least) {
  if (!check(now)) return;
  if (++failures_ > policy_.free_retries) pause_ = doubled(pause_, policy_.first, policy_.longest);
  retry_at_ = now + std::max(pause_, at_least);
  error_ = std::move(error);
}

Nanoseconds parse_retry_after(std::string_view retry_after, std::string_view date) {
  constexpr std::chrono::seconds kLongestRetryAfter = std::chrono::minutes(5);
  if (const auto seconds = parse_uint64(trim(retry_after)))
    return std::chrono::seconds(std::min<std::uint64_t>(*seconds, kLongestRetryAfter.count()));
  const auto until = parse_http_date(trim(retry_after)), now = parse_http_date(date);
  if (!until || !now || *until <= *now) return {};
  return std::min<Nanoseconds>(*until - *now, kLongestRetryAfter);
}

}  // namespace qw::probes
