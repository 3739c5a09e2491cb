#include "probes/signals/round_trip/response_margin.hpp"

#include <algorithm>
#include <cstdint>

namespace qw::signals {

void ResponseMargin::begin() {
  timeouts_ = {};
  members_.clear();
}

void ResponseMargin::observe(const Facts& facts) {
  if (facts.traits.election_timeout) timeouts_.election = facts.traits.election_timeout;
  if (facts.traits.heartbeat_interval) timeouts_.heartbeat = facts.traits.heartbeat_interval;
  if (!timeouts_.election && !timeouts_.heartbeat) return;
  for (const auto& claim : facts.claims) members_.try_emplace(claim.member);
}

void ResponseMargin::add(std::string_view member, std::string_view method, RecentRtt& recent,
                         SteadyTime now) {
  constexpr std::uint64_t kMinResponses = 10;
  const auto fastest = members_.find(member);
  if (fastest == members_.end() || recent.count(now) < kMinResponses) return;
  const auto p99 = recent.quantile(now, 0.99);
  if (!p99) return;
  // With one request per round, the p99 is the maximum, so a single slow response would set it.
  const auto time = std::min(*p99, recent.recurring_longest(now).value_or(*p99));
  if (time < fastest->second.time) fastest->second = {.method = method, .time = time};
}

void ResponseMargin::report(Samples& out) const {
  for (const auto& [member, fastest] : members_) {
    if (!fastest.method.empty())
      write_margins(timeouts_, member, fastest.method, std::max(fastest.time, Nanoseconds(1)), out);
  }
}

}  // namespace qw::signals
