#include "tests/unit/alerting/causes/claims.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::installation {

using causes::Kind;

Claims::Claims(const Installation& site, Index daemon, const causes::Cause& cause)
    : site_(&site), daemon_(daemon), cause_(&cause) {}

Index Claims::find_host(std::string_view name) const {
  if (name.empty() || name == "quorumwatch") return daemon_;
  return static_cast<Index>(std::ranges::find(site_->hosts, name) - site_->hosts.begin());
}

Index Claims::find_member(std::string_view name) const {
  const auto found = std::ranges::find(site_->members, name, &Member::name);
  return found == site_->members.end() ? kNobody : static_cast<Index>(found - site_->members.begin());
}

std::string Claims::subject() const {
  const auto& listed = cause_->suspects;
  const auto name = [this](Defect defect, Index other = kNobody) {
    return resource_of(*site_, {.defect = defect, .host = find_host(cause_->host), .other = other});
  };
  if (cause_->kind == Kind::resolver_failing) return name(Defect::resolver);
  if (cause_->kind == Kind::login_rejected) return name(Defect::account);
  if (cause_->kind == Kind::clock_skewed) return name(Defect::clock);
  // In the model, only a disk makes all servers of a host hang.
  if (cause_->kind == Kind::disk_fault || cause_->summary.contains("seems to hang"))
    return name(Defect::disk_full);
  if (!cause_->member.empty()) return "process " + cause_->member;
  if (cause_->summary.contains("gets no response from"))
    return *std::ranges::find_if(listed, [](const auto& suspect) { return suspect.starts_with("port "); });
  // The labels have no name for the host of a single daemon.
  const bool begins_at_monitor = std::ranges::count(listed, "path quorumwatch " + cause_->host) > 0 &&
                                 std::ranges::count(listed, "host " + cause_->host) == 0;
  if (!cause_->peer.empty() || begins_at_monitor) return name(Defect::path_cut, find_host(cause_->peer));
  return name(Defect::host_down);
}

bool Claims::suspects(const std::string& resource) const {
  const auto link = resource.starts_with("host ") ? "link" + resource.substr(4) : resource;
  return resource == subject() || std::ranges::any_of(cause_->suspects, [&](const auto& suspect) {
           return suspect == resource || suspect == link;
         });
}

bool Claims::is_path_impaired(Index first, Index other, const Physics& physics) const {
  for (Index member = 0; member < site_->members.size(); ++member) {
    const Index host = site_->members[member].host;
    if ((host == first || host == other) &&
        physics.has(Defect::port_blocked, host == first ? other : first, member))
      return true;
  }
  return !physics.connects(first, other) || physics.drops_large(first, other) ||
         physics.is_lossy(first, other);
}

/// As in Resource, a process includes a firewall in front of it.
bool Claims::is_member_impaired(Index member, const Physics& physics) const {
  const Index own = site_->members[member].host;
  for (Index host = 0; host < site_->hosts.size(); ++host) {
    if (physics.has(Defect::port_blocked, host, member)) return true;
  }
  return !physics.is_running(member) || physics.hangs(member) || physics.disk(own) != Disk::fine ||
         physics.has(Defect::host_cut, own) || physics.has(Defect::lossy_link, own);
}

/// Whether the two hosts that end the summary, "between a and b.", are connected.
bool Claims::is_on_working_path(const Physics& physics) const {
  const auto words = split(cause_->summary, ' ');
  const Index first = find_host(words[words.size() - 3]);
  const Index other = find_host(words.back().substr(0, words.back().size() - 1));
  return std::max(first, other) < site_->hosts.size() && physics.connects(first, other);
}

bool Claims::is_impaired(std::string_view resource, const Faults& faults) const {
  const Physics physics(*site_, faults);
  auto words = split(resource, ' ');
  words.resize(3);
  const auto type = words[0];
  if (type == "process" || type == "peering") {
    const Index member = find_member(words[1]);
    if (member == kNobody) return false;
    const Index own = site_->members[member].host;
    return is_member_impaired(member, physics) || physics.has(Defect::peers_rejected, own, member) ||
           physics.has(Defect::replica_stuck, own, member);
  }
  const Index host = find_host(words[1]);
  if (type == "resolver") return physics.has(Defect::resolver, host);
  if (type == "account") return physics.has(Defect::account, host);
  if (type == "clock") return physics.has(Defect::clock, host);
  if (type == "disk") return physics.disk(host) != Disk::fine;
  if (type == "path") return is_path_impaired(host, find_host(words[2]), physics);
  if (type == "port") {
    const Index member = find_member(words[2]);
    const Index to = member == kNobody ? find_host(words[2]) : site_->members[member].host;
    return physics.has(Defect::port_blocked, host, member) || !physics.connects(host, to) ||
           physics.drops_large(host, to);
  }
  return !physics.is_up(host) || physics.has(Defect::host_cut, host) || physics.has(Defect::lossy_link, host);
}

bool Claims::blames_healthy(const Faults& faults) const {
  return !is_impaired(subject(), faults) || std::ranges::none_of(cause_->suspects, [&](const auto& suspect) {
    return is_impaired(suspect, faults);
  });
}

std::string_view Claims::false_phrase(const Faults& faults) const {
  const Physics physics(*site_, faults);
  const Index host = find_host(cause_->host), peer = find_host(cause_->peer);
  const Index member = find_member(cause_->member);
  const bool is_link = subject().starts_with("host ");
  const auto drops_packets_to = [&](Index to, Index from) {
    return !cause_->summary.contains("packets to " + site_->hosts[to]) ||
           (!physics.passes(from, to) && physics.passes(to, from));
  };
  Index contacts = 0;
  for (Index other = 0; other < site_->hosts.size(); ++other) {
    if (other != host && other != site_->monitor && physics.connects(host, other)) ++contacts;
  }
  const bool is_lossy = is_link ? physics.has(Defect::lossy_link, host) : physics.is_lossy(host, peer);
  const std::pair<std::string_view, bool> phrases[]{
      {"is full.", physics.disk(host) == Disk::full},
      {"Writes to a disk", physics.disk(host) == Disk::hung},
      {"is full or hangs", physics.disk(host) != Disk::fine},
      {"refuses connections", member != kNobody && !physics.is_running(member)},
      {"hangs or is firewalled", member != kNobody && is_member_impaired(member, physics)},
      {"on its own host", member == kNobody || (physics.is_running(member) && !physics.hangs(member))},
      {"other traffic passes", cause_->kind == Kind::member_isolated && is_on_working_path(physics)},
      {"but its host", physics.is_up(host)},
      {"is running, but", physics.is_up(host)},
      {"both hosts are running", physics.is_up(host) && physics.is_up(peer)},
      {"its peers still reach", contacts > 0},
      {"is down or cut off", contacts == 0},
      {"is cut off from the other hosts", contacts == 0},
      {"is cut.", !physics.connects(host, peer)},
      {"drops all packets", drops_packets_to(host, peer) && drops_packets_to(peer, host)},
      {"drops large packets (an MTU", physics.drops_large(host, peer)},
      {"responses do not arrive", physics.drops_large(host, peer)},
      {"loses packets", is_lossy},
      {"DNS servers do not respond", physics.has(Defect::resolver, daemon_)},
      {"reject the login", physics.has(Defect::account, daemon_)},
      {"The clock of host", physics.has(Defect::clock, host) && cause_->summary.contains("ahead")}};
  for (const auto& [phrase, is_true] : phrases) {
    if (!is_true && cause_->summary.contains(phrase)) return phrase;
  }
  return {};
}

}  // namespace qw::installation
