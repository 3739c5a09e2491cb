#include "daemon/alerting/causes/degraded_paths.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include "daemon/alerting/causes/wording.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/prose.hpp"

namespace qw::causes {
namespace {

/// As for QuorumwatchHeavyPacketLoss, which the cause replaces.
constexpr double kPagingLoss = 0.2;
/// The other observations of a fault arrive within this time, and may locate it.
constexpr Nanoseconds kLocatedWithin = std::chrono::seconds(15);
/// By then a fault has been notified, and a new name for it would notify again.
constexpr Nanoseconds kNotifiedWithin = std::chrono::seconds(60);
constexpr std::size_t kHostsPerSide = 4, kPlacesInSummary = 3;

using Ends = std::pair<std::string_view, std::string_view>;  ///< in order of name
using Side = std::set<std::string_view, NumericLess>;
using Neighbours = std::map<std::string_view, std::vector<std::string_view>, NumericLess>;

bool is_slow_or_lossy(const Observation& observation) {
  return observation.outcome == Outcome::slow || observation.outcome == Outcome::lossy;
}

std::set<Ends> degraded_paths_of(std::span<const Observation* const> failures,
                                 std::optional<Outcome> only = std::nullopt) {
  std::set<Ends> out;
  for (const auto* failure : failures) {
    if (is_slow_or_lossy(*failure) && failure->outcome == only.value_or(failure->outcome))
      out.insert(std::minmax<std::string_view>({failure->observer, failure->host}));
  }
  return out;
}

std::string name_side(const Side& side) {
  std::vector<std::string_view> names;
  names.reserve(side.size());
  for (const auto host : side) names.push_back(host.empty() ? "quorumwatch" : host);
  return names.size() == 1 ? std::string(names.front()) : "(" + name_some(names, kHostsPerSide) + ")";
}

/// Describes the paths that are connected to the first host, and removes their hosts.
std::string take_connected_hosts(Neighbours& neighbours) {
  std::array<Side, 2> sides{Side{neighbours.begin()->first}, Side()};
  std::vector<std::pair<std::string_view, std::size_t>> open{{neighbours.begin()->first, 0}};
  bool has_two_sides = true;
  while (!open.empty()) {
    const auto [host, side] = open.back();
    open.pop_back();
    const auto entry = neighbours.extract(host);
    for (const auto other : entry.mapped()) {
      if (sides.at(side).contains(other)) {
        has_two_sides = false;
      } else if (sides.at(1 - side).insert(other).second) {
        open.emplace_back(other, 1 - side);
      }
    }
  }
  if (has_two_sides) return fmt::format("between {} and {}", name_side(sides[0]), name_side(sides[1]));
  sides[0].merge(sides[1]);
  return "on several paths among " + name_side(sides[0]);
}

/// Empty unless all ends have a zone.
std::vector<std::string> places_by_zone(const std::set<Ends>& paths, const Site& site) {
  std::set<Ends> pairs;
  for (const auto& [first, second] : paths) {
    const auto here = site.zones.find(first), there = site.zones.find(second);
    if (here == site.zones.end() || there == site.zones.end()) return {};
    pairs.insert(std::minmax<std::string_view>({here->second, there->second}));
  }
  std::vector<std::string> out;
  out.reserve(pairs.size());
  for (const auto& [first, second] : pairs)
    out.push_back(first == second ? fmt::format("within zone {}", first)
                                  : fmt::format("between zone {} and zone {}", first, second));
  return out;
}

std::string describe_places(const std::set<Ends>& paths, const Site& site) {
  auto places = paths.size() > 1 ? places_by_zone(paths, site) : std::vector<std::string>();
  if (places.empty()) {
    Neighbours neighbours;
    for (const auto& [first, second] : paths) {
      neighbours[first].push_back(second);
      neighbours[second].push_back(first);
    }
    while (!neighbours.empty()) places.push_back(take_connected_hosts(neighbours));
  }
  return name_some(places, kPlacesInSummary);
}

void name_merged_paths(Finding& merged, const Site& site) {
  auto& cause = merged.cause;
  std::set<std::string_view> hosts;
  merged.suspects.clear();
  for (const auto& [first, second] : degraded_paths_of(merged.failures)) {
    hosts.insert({first, second});
    merged.suspects.push_back(
        {.type = Resource::Type::path, .first = first, .second = second, .mode = Resource::Mode::some});
  }
  hosts.erase("");
  cause.hosts.assign(hosts.begin(), hosts.end());
  cause.critical =
      std::ranges::any_of(merged.failures, [](const auto* seen) { return is_paging_loss(*seen); });

  if (const auto lossy = degraded_paths_of(merged.failures, Outcome::lossy); !lossy.empty())
    cause.summary = fmt::format("The network loses packets {}.", describe_places(lossy, site));
  if (const auto slow = degraded_paths_of(merged.failures, Outcome::slow); !slow.empty())
    cause.summary += fmt::format("{}The network is slow {}: {}.", cause.summary.empty() ? "" : " ",
                                 describe_places(slow, site), describe_delay(merged.failures));
}

bool blames_link(const Finding& finding) {
  return std::ranges::count(finding.suspects, Resource::Type::path, &Resource::type) == 0;
}

/// One link does not explain that some paths only lose packets, while others are only slow.
bool has_mixed_paths(const Finding& finding) {
  const auto paths = degraded_paths_of(finding.failures).size();
  return degraded_paths_of(finding.failures, Outcome::lossy).size() < paths &&
         degraded_paths_of(finding.failures, Outcome::slow).size() < paths;
}

/// From afar, every host of another site seems to have a bad link. Only the daemon on that host also measures
/// the paths to its neighbours.
bool is_mergeable(const Finding& finding) {
  const auto& cause = finding.cause;
  if (cause.kind != Kind::bad_path) return false;
  return !blames_link(finding) || cause.host.empty() || has_mixed_paths(finding) ||
         std::ranges::none_of(finding.failures, [&cause](const Observation* seen) {
           return is_slow_or_lossy(*seen) && seen->observer == cause.host;
         });
}

/// Whether the finding has a path that has long been part of the `merged` cause, which may be null.
bool continues_merged(const Finding& finding, const Cause* merged) {
  if (merged == nullptr || finding.cause.kind != Kind::bad_path) return false;
  return std::ranges::any_of(finding.failures, [merged](const Observation* seen) {
    return seen->at - seen->since >= kNotifiedWithin && includes_path(merged, seen->observer, seen->host);
  });
}

std::optional<double> median_delay(std::vector<double> values) {
  if (values.empty()) return std::nullopt;
  std::ranges::sort(values);
  return values[values.size() / 2];
}

}  // namespace

bool is_paging_loss(const Observation& observation) {
  // Hosts and routers drop ICMP first, so a few lost echoes do not show that other traffic suffers.
  return observation.outcome == Outcome::lossy && observation.value > kPagingLoss &&
         observation.detail != kSingleEchoes;
}

std::string describe_delay(std::span<const Observation* const> failures) {
  std::vector<double> current, usual;
  for (const auto* failure : failures) {
    if (failure->outcome != Outcome::slow) continue;
    current.push_back(failure->value);
    const std::string_view text = failure->detail;
    double value = 0;
    std::from_chars(text.begin(), text.end(), value);
    if (value > 0 && value < failure->value) usual.push_back(value);
  }
  const auto now = median_delay(std::move(current)), before = median_delay(std::move(usual));
  if (!now) return "";
  // One digit would make 100 ms of both 140 ms and 90 ms.
  const int digits = before && *now < 2 * *before ? 2 : 1;
  const auto text = "about " + rounded_duration(*now, digits);
  return before ? text + ", usually " + rounded_duration(*before, digits) : text;
}

const Cause* find_merged_paths(const Causes& causes) {
  const auto found = std::ranges::find_if(causes, has_several_paths);
  return found == causes.end() ? nullptr : &*found;
}

bool includes_path(const Cause* merged, std::string_view host, std::string_view other) {
  const auto [first, second] = std::minmax(host, other);
  const Resource path{.type = Resource::Type::path, .first = first, .second = second};
  return merged != nullptr && std::ranges::binary_search(merged->suspects, describe(path));
}

void merge_degraded_paths(std::vector<Finding>& findings, std::span<const Observation* const> observations,
                          const std::set<const Observation*>& undecided, const Site& site,
                          const Causes& before) {
  Finding merged{.cause = {.kind = Kind::bad_path, .host = {}}, .failures = {}, .suspects = {}};
  const auto* const earlier = find_merged_paths(before);
  const auto is_part = [earlier](const Finding& finding) {
    return is_mergeable(finding) || continues_merged(finding, earlier);
  };
  std::set<const Observation*> explained;
  std::size_t parts = 0;
  bool has_link = false;
  for (const auto& finding : findings) {
    explained.insert(finding.failures.begin(), finding.failures.end());
    if (!is_part(finding)) continue;
    absorb(merged, finding);
    parts += has_mixed_paths(finding) ? 2 : 1;
    has_link = has_link || (blames_link(finding) && !continues_merged(finding, earlier));
  }

  // Several sets of links may fit the observations equally well. None of them is then a finding.
  std::vector<const Observation*> unlocated, recent;
  for (const auto* seen : observations) {
    if (!is_slow_or_lossy(*seen) || seen->observer == seen->host || explained.contains(seen)) continue;
    const bool is_final = !undecided.contains(seen) && seen->at - seen->since >= kLocatedWithin;
    (is_final ? unlocated : recent).push_back(seen);
  }
  parts += degraded_paths_of(unlocated).size();
  // The paths of one fault recover one by one, and the last one is no new fault.
  const bool continues = parts > 0 && !has_link && earlier != nullptr;
  if (parts < 2 && !continues) return;

  for (const auto* more : {&unlocated, &recent})
    merged.failures.insert(merged.failures.end(), more->begin(), more->end());
  name_merged_paths(merged, site);
  std::erase_if(findings, is_part);
  findings.push_back(std::move(merged));
}

}  // namespace qw::causes
