#include "probes/network/nodes/peers.hpp"

#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <memory>

namespace qw::probes {
namespace {

using boost::asio::ip::address;
using net::HostPort;
using net::Service;

/// HostPort::parse wants a port; this one is no port that anybody would give.
constexpr std::uint16_t kNoPort = 65535;
/// The size of the largest full mesh by default, in which every address is in use.
constexpr std::size_t kShortPeerList = 17;
/// In a longer list, one unused name is resolved again in this time, on average.
constexpr Nanoseconds kUnusedNameEvery = std::chrono::seconds(4);

/// Each peer with its host name.
using PeerHosts = std::vector<std::pair<Peer, std::string>>;

/// A label that says what is asked for begins with an underscore (RFC 2782); no host's does.
bool names_service(std::string_view text) {
  return text.starts_with('_') && (text.contains("._udp.") || text.contains("._tcp."));
}

/// An IP literal, or the address in the name that Kubernetes gives an endpoint:
/// 10-0-0-1.app.shop.svc.cluster.local.
std::optional<address> address_in_name(std::string host, bool is_srv_target) {
  boost::system::error_code invalid;
  if (is_srv_target && host.contains(".svc.")) {
    host.resize(host.find('.'));
    const bool is_v4 = std::ranges::count(host, '-') == 3 && !host.contains("--");
    std::ranges::replace(host, '-', is_v4 ? '.' : ':');
  }
  const auto parsed = boost::asio::ip::make_address(host, invalid);
  return invalid ? std::nullopt : std::optional(parsed);
}

Task<Peer> find_addresses(net::Net& net, Peer peer, std::string host, SteadyTime deadline) {
  auto addresses = co_await net.resolver().resolve(std::move(host), deadline);
  if (addresses) {
    peer.addresses = std::move(*addresses);
  } else {
    peer.error = addresses.error();
  }
  co_return peer;
}

/// One peer for each address where the name has several of one family: they are several machines, as behind a
/// headless service, or several ways to one, and each is measured.
std::vector<Peer> by_address(Peer peer) {
  // A mesh compares them from round to round; servers turn the order about.
  std::ranges::sort(peer.addresses);
  const auto again = std::ranges::unique(peer.addresses);
  peer.addresses.erase(again.begin(), again.end());
  const auto v6 = std::ranges::count_if(peer.addresses, [](const address& one) { return one.is_v6(); });
  if (v6 <= 1 && std::ssize(peer.addresses) - v6 <= 1) return {std::move(peer)};
  std::vector<Peer> out;
  for (const auto& one : peer.addresses) {
    const auto text = one.to_string();
    out.push_back({.name = peer.port == 0 ? text : HostPort(text, peer.port).print(),
                   .zone = peer.zone,
                   .port = peer.port,
                   .addresses = {one},
                   .listed = true,
                   .shares_name = true});
  }
  return out;
}

/// The nodes behind one service: one a target, or, where a target has several ports, one a port.
PeerHosts peers_of(const std::vector<Service>& services, std::string_view zone) {
  std::map<std::string_view, std::size_t> ports;
  for (const auto& service : services) ++ports[service.host];
  PeerHosts out;
  for (const auto& service : services) {
    const bool alone = ports[service.host] == 1;
    Peer peer{.name = alone ? service.host : HostPort(service.host, service.port).print(),
              .zone = std::string(zone),
              .port = service.port,
              .addresses = services.size() > kShortPeerList ? service.addresses : std::vector<address>(),
              .listed = true,
              .node = service.node};
    out.emplace_back(std::move(peer), service.host);
  }
  return out;
}

Task<PeerHosts> find_service(net::Net& net, PeerEntry entry, SteadyTime deadline) {
  auto services = co_await net.resolver().resolve_service(entry.host, deadline);
  if (services) co_return peers_of(*services, entry.zone);
  PeerHosts unknown(1);
  unknown[0].first = {.name = entry.host, .zone = entry.zone, .addresses = {}, .error = services.error()};
  co_return unknown;
}

Task<PeerHosts> list_hosts(net::Net& net, std::vector<PeerEntry> entries, SteadyTime deadline) {
  PeerHosts hosts;
  std::vector<Task<PeerHosts>> services;
  for (auto& entry : entries) {
    if (entry.service) {
      services.push_back(find_service(net, std::move(entry), deadline));
      continue;
    }
    Peer peer{.name = entry.port == 0 ? entry.host : HostPort(entry.host, entry.port).print(),
              .zone = std::move(entry.zone),
              .port = entry.port,
              .addresses = {}};
    hosts.emplace_back(std::move(peer), std::move(entry.host));
  }
  auto listed = co_await async::all(std::move(services));
  for (auto& some : listed) std::ranges::move(some, std::back_inserter(hosts));
  co_return hosts;
}

std::optional<address> address_of(const sockaddr* from) {
  if (from == nullptr) return std::nullopt;
  if (from->sa_family == AF_INET) {
    sockaddr_in four;
    std::memcpy(&four, from, sizeof four);
    return boost::asio::ip::address_v4(ntohl(four.sin_addr.s_addr));
  }
  if (from->sa_family == AF_INET6) {
    sockaddr_in6 six;
    std::memcpy(&six, from, sizeof six);
    boost::asio::ip::address_v6::bytes_type bytes;
    std::memcpy(bytes.data(), &six.sin6_addr, bytes.size());
    return boost::asio::ip::address_v6(bytes);
  }
  return std::nullopt;
}

}  // namespace

Result<PeerEntry> PeerEntry::parse(std::string_view text) {
  auto parsed = HostPort::parse(text, kNoPort);
  if (!parsed) return std::unexpected(parsed.error());
  PeerEntry entry;
  entry.service = names_service(parsed->host);
  const bool bare = parsed->port == kNoPort && !text.ends_with(fmt::format(":{}", kNoPort));
  if (entry.service && !bare)
    return fail(ErrorKind::config,
                "a service name must not have a port, because its SRV records provide one");
  entry.host = std::move(parsed->host);
  entry.port = bare ? std::uint16_t{0} : parsed->port;
  return entry;
}

Task<std::vector<Peer>> find_peers(net::Net& net, std::vector<PeerEntry> entries, SteadyTime deadline,
                                   std::set<std::string> in_use) {
  auto hosts = co_await list_hosts(net, std::move(entries), deadline);
  std::vector<Peer> peers;
  const auto add = [&peers](Peer peer) {
    std::ranges::move(by_address(std::move(peer)), std::back_inserter(peers));
  };
  std::vector<Task<Peer>> lookups;
  for (auto& [peer, host] : hosts) {
    if (const auto known = address_in_name(host, peer.listed)) peer.addresses = {*known};
    if (peer.addresses.empty() && hosts.size() > kShortPeerList && !in_use.contains(peer.name))
      peer.addresses = net.resolver().cached(host, kUnusedNameEvery * std::ssize(hosts));
    if (peer.addresses.empty() && !peer.error) {
      lookups.push_back(find_addresses(net, std::move(peer), std::move(host), deadline));
    } else {
      add(std::move(peer));
    }
  }
  auto resolved = co_await async::all(std::move(lookups));
  for (auto& peer : resolved) add(std::move(peer));
  std::ranges::sort(peers, {}, &Peer::name);
  const auto again = std::ranges::unique(peers, {}, &Peer::name);
  peers.erase(again.begin(), again.end());
  co_return peers;
}

std::set<address> own_addresses() {
  ifaddrs* list = nullptr;
  if (getifaddrs(&list) != 0) return {};
  const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> owned(list, &freeifaddrs);
  std::set<address> out;
  for (const auto* one = list; one != nullptr; one = one->ifa_next) {
    const auto at = address_of(one->ifa_addr);
    if (!at || at->is_loopback() || (at->is_v6() && at->to_v6().is_link_local())) continue;
    out.insert(*at);
  }
  return out;
}

bool is_own(const Peer& peer, const std::set<address>& own) {
  return std::ranges::any_of(peer.addresses, [&](const address& at) { return own.contains(at); });
}

std::optional<std::size_t> find_self(std::span<const Peer> peers, std::string_view self,
                                     const std::set<address>& own) {
  const auto is_self = [&](const Peer& peer) { return self.empty() ? is_own(peer, own) : peer.name == self; };
  const auto found = std::ranges::find_if(peers, is_self);
  if (found == peers.end()) return std::nullopt;
  return static_cast<std::size_t>(found - peers.begin());
}

}  // namespace qw::probes
