#pragma once
#include <set>
#include <string>

#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

/// Holds each request of a single member in turn, except the `essential` ones, whose lines start with these
/// texts. The member must stay up and keep its role in the cluster itself.
inline void expect_up_while_each_request_hangs(const ProbeKind& kind, const Words& replies,
                                               const std::set<std::string>& essential,
                                               const std::string& options = "") {
  const auto leaders = TextCluster(kind, {replies}, options).value("quorumwatch_leaders", "scope", "");
  for (const auto& entry : replies) {
    const auto& request = entry.first;
    if (std::ranges::any_of(essential, [&](const auto& start) { return request.starts_with(start); }))
      continue;
    SCOPED_TRACE(request);
    auto held = replies;
    held[request] = kNoReply;
    TextCluster single(kind, {held}, options);
    Nanoseconds longest{};
    for (int i = 0; i < 3; ++i, single.run_round()) {
      const auto& round = single.round();
      longest = std::max<Nanoseconds>(longest, round.finished - round.started);
      EXPECT_EQ(single.value("quorumwatch_member_up"), 1) << round.reason;
      EXPECT_EQ(single.value("quorumwatch_leaders", "scope", ""), leaders);
    }
    EXPECT_GT(longest, std::chrono::milliseconds(100)) << "the request was never sent";
  }
}

}  // namespace qw::probes
