#include "probes/systems/mysql/galera_options.hpp"

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {

std::string_view galera_option(const MysqlState& server, std::string_view name) {
  for (const auto option : split(server.values["wsrep_provider_options"], ';')) {
    const auto equals = option.find('=');
    if (equals != std::string_view::npos && trim(option.substr(0, equals)) == name)
      return trim(option.substr(equals + 1));
  }
  return {};
}

std::optional<Nanoseconds> galera_failover_time(std::span<const MysqlAnswer> answers) {
  // A longer wait is an outage, whatever the setting.
  constexpr Nanoseconds kLongestSuspicion = std::chrono::seconds(90);
  constexpr Nanoseconds kNewView = std::chrono::seconds(10);
  std::optional<Nanoseconds> longest;
  for (const auto& answer : answers) {
    const auto period = galera_option(answer.state, "evs.suspect_timeout");
    if (!period.starts_with("PT")) continue;
    // "PT1M30S" or "PT7.5S". The fraction is dropped.
    auto text = lower_case(period.substr(2));
    if (text.contains('.')) text = text.substr(0, text.find('.')) + "s";
    if (const auto timeout = parse_duration(text))
      longest = std::max(longest, std::optional(std::min(*timeout, kLongestSuspicion) + kNewView));
  }
  return longest;
}

void add_risky_galera_options(std::span<const MysqlAnswer> answers, Facts& into) {
  for (const std::string option : {"pc.ignore_sb", "pc.ignore_quorum"}) {
    std::vector<std::string> nodes;
    for (const auto& answer : answers) {
      const auto value = lower_case(galera_option(answer.state, option));
      if (value == "true" || value == "yes" || value == "on" || value == "1") nodes.push_back(answer.member);
    }
    if (nodes.empty()) continue;
    into.risky_settings.push_back(
        {option, option + " is enabled on " + name_some(nodes) +
                     ", so both sides of a partition can accept writes: disable it"});
  }
}

}  // namespace qw::probes
