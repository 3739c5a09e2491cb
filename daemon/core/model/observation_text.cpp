#include "daemon/core/model/observation_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

constexpr std::string_view kObservationsHeader = "quorumwatch-observations 1\n";
constexpr std::size_t kObservationFields = 13;
/// The longest DNS name, with a port.
constexpr std::size_t kLongestObservedText = 260;
constexpr std::int64_t kLongestObservedMillis = 1000LL * 86'400 * 365;
/// Above any real value, and small enough to be converted to an integer or a duration.
constexpr double kLargestObservedValue = 1e9;

std::int64_t age_in_millis(SteadyTime time, SteadyTime now) {
  return std::max<std::int64_t>(0, std::chrono::floor<std::chrono::milliseconds>(now - time).count());
}

std::optional<Nanoseconds> parse_age(std::string_view text) {
  const auto millis = parse_int64(text);
  if (!millis || *millis < 0) return std::nullopt;
  return std::chrono::milliseconds(std::min(*millis, kLongestObservedMillis));
}

std::optional<double> parse_value(std::string_view text) {
  double value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error != std::errc() || end != text.end() || !std::isfinite(value)) return std::nullopt;
  return std::clamp(value, -kLargestObservedValue, kLargestObservedValue);
}

template <class Enum>
std::optional<Enum> parse_word(std::span<const std::string_view> names, std::string_view word) {
  const auto found = std::ranges::find(names, word);
  return found == names.end() ? std::nullopt : std::optional(static_cast<Enum>(found - names.begin()));
}

std::optional<Observation> parse_observation(std::string_view line, std::string_view peer,
                                             RequestTimes request) {
  const auto fields = split(line, '\t');
  if (fields.size() < kObservationFields) return std::nullopt;
  const auto step = parse_word<Step>(kStepNames, fields[7]);
  const auto outcome = parse_word<Outcome>(kOutcomeNames, fields[8]);
  const auto began = parse_age(fields[9]);
  const auto age = parse_age(fields[10]);
  const auto value = parse_value(fields[11]);
  if (!step || !outcome || !began || !age || *age > kOldestShared || !value) return std::nullopt;
  const auto text = [&fields](std::size_t index) { return sanitize(fields[index], kLongestObservedText); };
  const auto host = [&](std::size_t index) {
    return fields[index].empty() ? std::string(peer) : text(index);
  };
  return Observation{.origin = host(0),
                     .observer = host(1),
                     .reporter = text(2),
                     .system = text(3),
                     .target = text(4),
                     .member = text(5),
                     .host = text(6),
                     .step = *step,
                     .outcome = *outcome,
                     .since = request.received - *began,
                     .at = request.sent - *age,
                     .value = *value,
                     .detail = text(12)};
}

}  // namespace

std::string print_observations(std::span<const Observation> observations, SteadyTime now) {
  // sanitize() replaces tabs and line breaks.
  const auto text = [](std::string_view field) { return sanitize(field, kLongestObservedText); };
  std::string out(kObservationsHeader);
  std::size_t count = 0;
  for (const auto& observation : observations) {
    if (now - observation.at > kOldestShared) continue;
    const auto line = fmt::format(
        "{}\t{}\t{}\t{}\t{}\t{}\t{}\t{}\t{}\t{}\t{}\t{:.4g}\t{}\n", text(observation.origin),
        text(observation.observer), text(observation.reporter), text(observation.system),
        text(observation.target), text(observation.member), text(observation.host),
        kStepNames.at(std::to_underlying(observation.step)),
        kOutcomeNames.at(std::to_underlying(observation.outcome)), age_in_millis(observation.since, now),
        age_in_millis(observation.at, now), observation.value, text(observation.detail));
    if (++count > kMaxSharedObservations || out.size() + line.size() > kMaxSharedBytes) break;
    out += line;
  }
  return out;
}

Result<Observations> parse_observations(std::string_view text, std::string_view peer, RequestTimes request) {
  // An observation without an origin would pass for one of this daemon's own.
  if (peer.empty()) return fail(ErrorKind::protocol, "the peer has no host name");
  if (!text.starts_with(kObservationsHeader))
    return fail(ErrorKind::protocol, "the response is not a list of observations");
  text.remove_prefix(kObservationsHeader.size());
  if (text.size() > kMaxSharedBytes ||
      std::cmp_greater(std::ranges::count(text, '\n'), kMaxSharedObservations))
    return fail(ErrorKind::too_large, "the response has too many observations");
  Observations out;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    if (auto observation = parse_observation(text.substr(0, end), peer, request))
      out.push_back(std::move(*observation));
    text.remove_prefix(end + 1);
  }
  return out;
}

}  // namespace qw
