#include "probes/common/members/remembered_members.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <string_view>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

/// A bookmark's key is one of these and an address. Its value is the hour in which it was last confirmed.
constexpr std::string_view kSeedPrefix = "seed:";
constexpr std::string_view kDiscoveredPrefix = "found:";

std::string address_key(std::string_view prefix, std::string_view address) {
  return std::string(prefix) + percent_encode(address, ":");
}

/// A coarse time, so that the file is rarely written.
std::uint64_t hours_since_1970(WallTime time) {
  const auto hours = std::chrono::floor<std::chrono::hours>(time.time_since_epoch());
  return static_cast<std::uint64_t>(std::max(hours, std::chrono::hours(0)).count());
}

}  // namespace

RememberedMembers::RememberedMembers(const ProbeContext& context, std::vector<std::string> seeds)
    : clock_(&context.clock), seeds_(std::move(seeds)), bookmarks_(context, "discovered members") {}

Task<std::vector<std::string>> RememberedMembers::recall() {
  std::vector<std::string> addresses;
  const bool has_just_loaded = co_await bookmarks_.load();
  if (!has_just_loaded) co_return addresses;
  const auto& stored = bookmarks_.values();
  const auto was_seed = [&stored](const auto& seed) {
    return stored.contains(address_key(kSeedPrefix, seed));
  };
  if (std::ranges::none_of(seeds_, was_seed)) co_return addresses;

  const auto oldest = hours_since_1970(clock_->wall() - kKeptFor);
  for (const auto& [key, hour] : stored) {
    if (!key.starts_with(kDiscoveredPrefix) || parse_uint64(hour).value_or(0) < oldest) continue;
    addresses.push_back(percent_decode_leniently(std::string_view(key).substr(kDiscoveredPrefix.size())));
    if (addresses.size() == kMaxAddresses) break;
  }
  co_return addresses;
}

void RememberedMembers::remember(const std::vector<std::string>& addresses, Facts& into) {
  if (!bookmarks_.is_loaded()) return;
  auto& stored = bookmarks_.values();
  stored.clear();
  const auto hour = std::to_string(hours_since_1970(clock_->wall()));
  for (const auto& address : addresses | std::views::take(kMaxAddresses))
    stored.emplace(address_key(kDiscoveredPrefix, address), hour);
  if (!addresses.empty()) {
    for (const auto& seed : seeds_) stored.emplace(address_key(kSeedPrefix, seed), hour);
  }
  bookmarks_.save(into);
}

}  // namespace qw::probes
