#include "probes/own_host.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "daemon/core/base/node_name.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/tuning.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kOwnNamesKept = std::chrono::seconds(30);

/// "db-1" and "db-1.example" may be the same machine.
bool extends_name(std::string_view name, std::string_view prefix) {
  return !prefix.empty() && name.size() > prefix.size() && name.starts_with(prefix) &&
         name[prefix.size()] == '.';
}

bool is_listed_as_own_host(std::string_view host, const OwnNames& own, const Tuning* tuning) {
  if (tuning == nullptr || !tuning->hosts) return false;
  const auto machine = machine_of(tuning, host);
  return std::ranges::any_of(
      own.addresses, [&](const std::string& address) { return machine_of(tuning, address) == machine; });
}

}  // namespace

const OwnNames& own_names(SteadyTime now) {
  thread_local OwnNames names;
  thread_local std::optional<SteadyTime> read_at;
  if (read_at && std::chrono::abs(now - *read_at) < kOwnNamesKept) return names;
  read_at = now;
  names = {};
  names.node = node_name();
  for (const auto& address : own_addresses()) names.addresses.insert(address.to_string());
  std::array<char, 256> name{};
  if (gethostname(name.data(), name.size() - 1) == 0) names.host_name = name.data();
  return names;
}

std::string find_own_host(const Facts& facts, const OwnNames& own, const Tuning* tuning) {
  if (!facts.traits.own_host.empty()) return facts.traits.own_host;
  const auto pod = std::ranges::find(facts.traits.pods, own.node, &MemberPod::node);
  if (!own.node.empty() && pod != facts.traits.pods.end()) return std::string(host_of(pod->member));
  std::string_view exact, previous;
  std::set<std::string_view> similar;
  const auto search = [&](const auto& list) {
    for (const auto& fact : list) {
      if (!exact.empty()) return;
      if (std::exchange(previous, fact.member) == fact.member) continue;
      const auto host = host_of(fact.member);
      if (host.empty()) continue;
      if (own.addresses.contains(host) || host == own.host_name || is_listed_as_own_host(host, own, tuning))
        exact = host;
      if (extends_name(host, own.host_name) || extends_name(own.host_name, host)) similar.insert(host);
    }
  };
  search(facts.round_trips);
  search(facts.clocks);
  search(facts.unanswered);
  // "db-1.eu.example" and "db-1.us.example" cannot both be this machine.
  return std::string(exact.empty() && similar.size() == 1 ? *similar.begin() : exact);
}

}  // namespace qw::probes
