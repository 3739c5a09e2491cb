#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace qw::causes {

/// Something that observations depend on, with the way in which it fails. It points into the observations.
struct Resource {
  enum class Type : std::uint8_t {
    resolver,  ///< of this daemon
    account,   ///< of this daemon
    monitor,   ///< this daemon's connection to all other hosts
    host,      ///< `first` is down, or cut off from every observer
    link,      ///< between host `first` and all other hosts
    path,      ///< between the hosts `first` and `second`, in that order of names
    port,      ///< from host `first` to member `second`
    disk,      ///< of host `first`
    clock,     ///< of host `first`
    process,   ///< member `first`; with Mode::remote, a firewall in front of it
    peering,   ///< the connections of member `first` to its peers
  };
  /// What a link or a path fails to carry. A disk has `some` if only stalls point to it.
  enum class Mode : std::uint8_t {
    all,
    cluster,  ///< the traffic between members, which may use other ports or interfaces than probes
    data,     ///< replicated data, while heartbeats pass
    large,    ///< large packets
    some,     ///< a part of the packets, or all of them in time
    remote,   ///< the connections from other hosts
  };

  Type type = Type::host;
  std::string_view first = {};
  std::string_view second = {};
  Mode mode = Mode::all;

  auto operator<=>(const Resource&) const = default;
};

/// "path a b". It leaves out the mode.
std::string describe(const Resource& resource);

}  // namespace qw::causes
