#include "probes/systems/consul/consul_voters.hpp"

#include <algorithm>

#include "daemon/core/base/text.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

Task<void> ConsulVoters::report(Facts& facts) {
  co_await bookmarks_.load();
  auto& stored = bookmarks_.values();
  const auto number = [&stored](const std::string& key) {
    return stored.contains(key) ? parse_uint64(stored.at(key)).value_or(0) : 0;
  };
  auto expected = number("expected");
  if (last_) {
    // Both are deliberate: autopilot never removes half of the voters, so it cannot leave only one.
    if (last_->bootstrap_expect != number("bootstrap_expect") || last_->voters == 1) expected = 0;
    expected = std::max({expected, last_->bootstrap_expect, last_->voters});
    stored = {{"bootstrap_expect", std::to_string(last_->bootstrap_expect)},
              {"expected", std::to_string(expected)}};
  }
  if (expected > 0) Readings(facts).add(kQuorumExpectedMembers, expected);
  bookmarks_.save(facts);
}

}  // namespace qw::probes
