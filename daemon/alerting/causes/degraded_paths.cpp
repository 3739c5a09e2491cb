#include "daemon/alerting/causes/degraded_paths.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/words.hpp"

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

bool is_lossy_path(const Observation& observation) {
  return observation.outcome == Outcome::lossy;
}

bool is_slow_path(const Observation& observation) {
  return observation.outcome == Outcome::slow;
}

bool drops_large_packets(const Observation& observation) {
  return observation.step == Step::large_echo && observation.failed();
}

/// Selects the observations that show one kind of fault of a path.
using PathFault = bool (*)(const Observation&);

std::set<Ends> paths_with(PathFault fault, std::span<const Observation* const> failures) {
  std::set<Ends> out;
  for (const auto* failure : failures) {
    if (fault(*failure)) out.insert(std::minmax<std::string_view>({failure->observer, failure->host}));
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

void add_suspected_paths(Finding& merged, const std::set<Ends>& paths, Resource::Mode mode) {
  for (const auto& [first, second] : paths)
    merged.suspects.push_back({.type = Resource::Type::path, .first = first, .second = second, .mode = mode});
}

void name_merged_paths(Finding& merged, const Site& site) {
  auto& cause = merged.cause;
  const auto large = paths_with(drops_large_packets, merged.failures);
  merged.suspects.clear();
  add_suspected_paths(merged, paths_with(is_slow_or_lossy, merged.failures), Resource::Mode::some);
  add_suspected_paths(merged, large, Resource::Mode::large);
  std::set<std::string_view> hosts;
  for (const auto& path : merged.suspects) hosts.insert({path.first, path.second});
  hosts.erase("");
  cause.hosts.assign(hosts.begin(), hosts.end());
  cause.critical =
      std::ranges::any_of(merged.failures, [](const auto* seen) { return is_paging_loss(*seen); });

  std::vector<std::string> sentences;
  if (const auto lossy = paths_with(is_lossy_path, merged.failures); !lossy.empty())
    sentences.push_back(fmt::format("The network loses packets {}.", describe_places(lossy, site)));
  if (const auto slow = paths_with(is_slow_path, merged.failures); !slow.empty())
    sentences.push_back(fmt::format("The network is slow {}.", describe_places(slow, site)));
  if (!large.empty())
    sentences.push_back(
        fmt::format("The network drops large packets (an MTU black hole) {}.", describe_places(large, site)));
  cause.summary = fmt::format("{}", fmt::join(sentences, " "));
}

bool blames_link(const Finding& finding) {
  return std::ranges::count(finding.suspects, Resource::Type::path, &Resource::type) == 0;
}

/// One link does not explain that some paths only lose packets, while others are only slow.
bool has_mixed_paths(const Finding& finding) {
  const auto paths = paths_with(is_slow_or_lossy, finding.failures).size();
  return paths_with(is_lossy_path, finding.failures).size() < paths &&
         paths_with(is_slow_path, finding.failures).size() < paths;
}

bool is_about(const Finding& finding, PathFault fault) {
  const auto kind = fault == drops_large_packets ? Kind::link_fault : Kind::bad_path;
  return finding.cause.kind == kind && !paths_with(fault, finding.failures).empty();
}

/// From afar, every host of another site seems to have a bad link. Only the daemon on that host also measures
/// the paths to its neighbours.
bool is_mergeable(const Finding& finding, PathFault fault) {
  const auto& cause = finding.cause;
  return !blames_link(finding) || cause.host.empty() || has_mixed_paths(finding) ||
         std::ranges::none_of(finding.failures, [&cause, fault](const Observation* seen) {
           return fault(*seen) && seen->observer == cause.host;
         });
}

/// Whether the finding has a path that has long been part of the `merged` cause, which may be null.
bool continues_merged(const Finding& finding, const Cause* merged) {
  return std::ranges::any_of(finding.failures, [merged](const Observation* seen) {
    return seen->at - seen->since >= kNotifiedWithin && includes_path(merged, seen->observer, seen->host);
  });
}

/// Moves the findings about one kind of fault into `merged`, if they concern several paths.
/// `unexplained` has the failures that belong to no finding, and `earlier` is the last result or null.
void gather_paths(PathFault fault, std::vector<Finding>& findings,
                  std::span<const Observation* const> unexplained,
                  const std::set<const Observation*>& undecided, const Cause* earlier, Finding& merged) {
  const auto is_part = [fault, earlier](const Finding& finding) {
    return is_about(finding, fault) && (is_mergeable(finding, fault) || continues_merged(finding, earlier));
  };
  std::size_t parts = 0;
  bool has_link = false;
  for (const auto& finding : findings) {
    if (!is_part(finding)) continue;
    parts += has_mixed_paths(finding) ? 2 : 1;
    has_link = has_link || (blames_link(finding) && !continues_merged(finding, earlier));
  }

  // Several sets of links may fit the observations equally well. None of them is then a finding.
  std::vector<const Observation*> unlocated, recent;
  for (const auto* seen : unexplained) {
    if (!fault(*seen)) continue;
    const bool is_final = !undecided.contains(seen) && seen->at - seen->since >= kLocatedWithin;
    (is_final ? unlocated : recent).push_back(seen);
  }
  parts += paths_with(fault, unlocated).size();
  // The paths of one fault recover one by one, and the last one is no new fault.
  const bool continues = parts > 0 && !has_link && earlier != nullptr;
  if (parts < 2 && !continues) return;

  for (const auto& finding : findings) {
    if (is_part(finding)) absorb(merged, finding);
  }
  for (const auto* more : {&unlocated, &recent})
    merged.failures.insert(merged.failures.end(), more->begin(), more->end());
  std::erase_if(findings, is_part);
}

std::optional<double> median_value(std::vector<double> values) {
  if (values.empty()) return std::nullopt;
  std::ranges::sort(values);
  return values[values.size() / 2];
}

/// "about 500 ms, usually 40 ms". Empty if none of the failures is a delay.
Delay describe_delay(std::span<const Observation* const> failures) {
  std::vector<double> current, usual;
  for (const auto* failure : failures) {
    if (failure->outcome != Outcome::slow) continue;
    current.push_back(failure->value);
    const std::string_view text = failure->detail;
    double value = 0;
    std::from_chars(text.begin(), text.end(), value);
    if (value > 0 && value < failure->value) usual.push_back(value);
  }
  const auto now = median_value(std::move(current)), before = median_value(std::move(usual));
  if (!now) return {};
  const auto text = "about " + words::duration(*now);
  return {.seconds = *now, .text = before ? text + ", usually " + words::duration(*before) : text};
}

}  // namespace

bool is_paging_loss(const Observation& observation) {
  // Hosts and routers drop ICMP first, so a few lost echoes do not show that other traffic suffers.
  return observation.outcome == Outcome::lossy && observation.value > kPagingLoss &&
         observation.detail != kSingleEchoes;
}

void add_measurements(Finding& finding, const Causes& before) {
  auto& cause = finding.cause;
  if (cause.kind != Kind::bad_path) return;
  std::vector<double> ratios;
  for (const auto* failure : finding.failures) {
    if (is_lossy_path(*failure)) ratios.push_back(failure->value);
  }
  cause.loss = median_value(std::move(ratios)).value_or(0);

  cause.delay = describe_delay(finding.failures);
  if (cause.delay.text.empty()) return;
  const auto same = std::ranges::find_if(before, [&cause](const Cause& other) {
    return other.kind == cause.kind && other.host == cause.host && other.peer == cause.peer &&
           std::abs(other.delay.seconds - cause.delay.seconds) < other.delay.seconds / 4;
  });
  if (same != before.end()) cause.delay = same->delay;
  cause.summary += fmt::format(" The round-trip time is {}.", cause.delay.text);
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
  std::set<const Observation*> explained;
  for (const auto& finding : findings) explained.insert(finding.failures.begin(), finding.failures.end());
  std::vector<const Observation*> unexplained;
  for (const auto* seen : observations) {
    if (seen->failed() && seen->observer != seen->host && !explained.contains(seen))
      unexplained.push_back(seen);
  }

  Finding merged{.cause = {.kind = Kind::bad_path, .host = {}}, .failures = {}, .suspects = {}};
  // One slow path and one with a wrong MTU have no likely cause in common, so they are counted separately.
  for (const PathFault fault : {is_slow_or_lossy, drops_large_packets})
    gather_paths(fault, findings, unexplained, undecided, find_merged_paths(before), merged);
  if (merged.failures.empty()) return;
  name_merged_paths(merged, site);
  findings.push_back(std::move(merged));
}

}  // namespace qw::causes
