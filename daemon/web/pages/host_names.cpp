#include "daemon/web/pages/host_names.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/model/fact_members.hpp"

namespace qw::status {

const Tuning* find_tuning(const View& view, const TargetId& target) {
  if (!view.snapshot) return nullptr;
  const auto& rounds = view.snapshot->rounds;
  const auto found = std::ranges::lower_bound(rounds, target, {}, &Round::target);
  return found != rounds.end() && (*found)->target == target ? (*found)->tuning.get() : nullptr;
}

std::string_view configured_host(const Tuning* tuning, std::string_view member) {
  const auto host = machine_of(tuning, member);
  return host_of(member).starts_with(host) ? "" : host;
}

std::string with_host_names(const Tuning* tuning, std::string_view text) {
  std::string out;
  for (auto rest = text; !rest.empty();) {
    const auto token = rest.substr(0, std::min(rest.find(' '), rest.size() - 1) + 1);
    rest.remove_prefix(token.size());
    const auto word = token.substr(0, token.find_last_not_of(" .,;:") + 1);
    // An alias such as "primary" can also be an ordinary word.
    const auto host = word.find_first_of(".:") == std::string_view::npos ? "" : configured_host(tuning, word);
    if (host.empty() || text.contains(host)) {
      out += token;
    } else {
      out += fmt::format("{} ({}){}", host, word, token.substr(word.size()));
    }
  }
  return out;
}

}  // namespace qw::status
