#include "daemon/alerting/health/clock_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "daemon/core/base/words.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

using Hosts = std::vector<std::string>;

/// In order of offset. Each host counts once, with its most precise member.
std::vector<Hosts> group_hosts(const Survey& survey, std::span<const HostClock> clocks, double tolerance) {
  const auto* const tuning = survey.round().tuning.get();
  const auto own = machine_of(tuning, survey.round().facts->traits.own_host);
  double furthest = 0;
  for (const auto& clock : clocks) furthest = std::max(furthest, std::abs(clock.offset) - clock.bound);

  std::map<std::string, HostClock> by_host{{survey.own_host(), {}}};
  for (const auto& clock : clocks) {
    const auto host = machine_of(tuning, clock.member);
    // A coarse measurement would fit both sides.
    if ((!own.empty() && host == own) || clock.bound > std::max(tolerance, furthest / 2)) continue;
    auto& known = by_host.try_emplace(std::string(host.empty() ? clock.member : host), clock).first->second;
    if (clock.bound < known.bound) known = clock;
  }
  std::vector<std::pair<std::string, HostClock>> sorted(by_host.begin(), by_host.end());
  std::ranges::sort(sorted, {}, [](const auto& host) { return host.second.offset; });

  std::vector<Hosts> groups;
  HostClock first;
  for (const auto& [host, clock] : sorted) {
    if (groups.empty() || clock.offset - first.offset > tolerance + clock.bound + first.bound) {
      groups.emplace_back();
      first = clock;
    }
    groups.back().push_back(host);
  }
  return groups;
}

std::string describe_agreement(const std::vector<Hosts>& groups) {
  constexpr std::size_t kMaxGroups = 3;
  std::string out;
  const auto has_several = [](const Hosts& hosts) { return hosts.size() > 1; };
  for (const auto& hosts : groups | std::views::filter(has_several) | std::views::take(kMaxGroups))
    out += fmt::format(" The clocks of {} agree with each other.", words::list(hosts));
  return out;
}

}  // namespace

ClockGroups::ClockGroups(const Survey& survey, std::span<const HostClock> clocks, double tolerance) {
  constexpr std::string_view kWarning = "Do not step the clock under a running database.";
  const auto groups = group_hosts(survey, clocks, tolerance);
  const auto majority = std::ranges::max_element(groups, {}, &Hosts::size);
  Hosts others;
  for (const auto& hosts : groups) {
    if (&hosts != &*majority) others.insert(others.end(), hosts.begin(), hosts.end());
  }

  if (!others.empty() && majority->size() > others.size()) {
    if (others.size() > 1 || others.front() == survey.own_host())
      text_ = fmt::format(" Most clocks agree with each other, but not with {} of {}.",
                          words::agree(others.size(), "that", "those"), words::list(others));
    first_step_ = fmt::format("Check the time service on {}, for example with `chronyc tracking`. {}",
                              words::list(others), kWarning);
    return;
  }
  if (!others.empty())
    text_ =
        describe_agreement(groups) + " No majority of the clocks agrees, so it is unknown which is wrong.";
  first_step_ = fmt::format(
      "Compare each of these hosts with a time source that you trust, for example with `chronyc sources`. {}",
      kWarning);
}

}  // namespace qw::health
