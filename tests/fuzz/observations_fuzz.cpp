// Any bytes as a peer's observations: whatever is accepted is within the limits, is plain text, is marked as
// a peer's, and can be passed on to the next daemon.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/observation_text.hpp"

namespace {

constexpr qw::SteadyTime kFetchedAt{std::chrono::hours(1)};

bool is_acceptable_observation(const qw::Observation& observation) {
  const auto is_plain = [](const std::string* text) { return qw::sanitize(*text, 260) == *text; };
  const auto texts = {&observation.origin, &observation.observer, &observation.reporter, &observation.system,
                      &observation.target, &observation.member,   &observation.host,     &observation.detail};
  return std::ranges::all_of(texts, is_plain) && !observation.origin.empty() &&
         std::isfinite(observation.value) && observation.since <= kFetchedAt &&
         observation.at <= kFetchedAt && kFetchedAt - observation.at <= qw::kOldestShared;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const qw::RequestTimes request{.sent = kFetchedAt, .received = kFetchedAt};
  const auto read =
      qw::parse_observations(std::string_view(reinterpret_cast<const char*>(data), size), "peer", request);
  if (!read) return 0;
  if (read->size() > qw::kMaxSharedObservations || !std::ranges::all_of(*read, is_acceptable_observation))
    std::abort();
  const auto text = qw::print_observations(*read, kFetchedAt);
  const auto again = qw::parse_observations(text, "next", request);
  if (text.size() > qw::kMaxSharedBytes || !again || again->size() > read->size()) std::abort();
  if (qw::print_observations(*again, kFetchedAt) != text) std::abort();
  return 0;
}
