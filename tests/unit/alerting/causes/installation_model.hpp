#pragma once
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

/// A model of hosts, clusters and faults, and of what a probe sees of them two minutes after a fault has
/// begun. It uses nothing from daemon/alerting/causes.
namespace qw::installation {

using Index = std::size_t;
inline constexpr Index kNobody = SIZE_MAX;

/// The same numbers with every standard library, unlike its distributions.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : engine_(seed) {}
  Index below(Index count) { return engine_() % count; }
  Index between(Index least, Index most) { return least + below(most - least + 1); }
  bool percent(Index chance) { return below(100) < chance; }
  template <class T>
  void shuffle(std::vector<T>& items) {
    for (Index left = items.size(); left > 1; --left) std::swap(items[left - 1], items[below(left)]);
  }

 private:
  std::mt19937_64 engine_;
};

enum class System : std::uint8_t {
  etcd,      ///< elects a leader, and reports a full or hanging disk
  postgres,  ///< has a fixed primary, and stops on a full disk
  redis,     ///< has a fixed primary, reports a full disk, and hangs with its disk
};

struct Member {
  Index host, cluster;
  std::string name;
};

/// Its members are consecutive, and the first one leads while all is well.
struct Cluster {
  System system;
  Index first, size;
  bool is_busy;  ///< packet loss stalls its replication
};

struct Daemon {
  Index host;
  std::vector<Index> clusters = {};
  std::vector<Index> peers = {};  ///< the hosts that it pings and, if they run daemons, fetches from
};

struct Installation {
  /// With a single daemon, the last one is that daemon's, has no name and runs no member.
  std::vector<std::string> hosts;
  Index monitor = kNobody;
  std::vector<Member> members;
  std::vector<Cluster> clusters;
  std::vector<Daemon> daemons;  ///< by host, if every host has one
};

enum class Layout : std::uint8_t { single_daemon, daemon_on_every_host };

std::string host_name(Index host);
/// For each of `count` hosts, the peers that the real mesh selects.
const std::vector<std::vector<Index>>& mesh_peers(Index count);
Installation make_installation(Layout layout, Index hosts, Dice& dice);

enum class Defect : std::uint8_t {
  none,
  host_down,
  host_cut,  ///< a single daemon still reaches the host, as through a management network
  lossy_link,
  disk_full,
  disk_hung,
  clock,
  resolver,
  account,
  process_down,  ///< from here on, `other` is a member
  process_hung,
  peers_rejected,  ///< it responds to probes, but connects to no peer, as with an expired peer certificate
  replica_stuck,   ///< it stays connected, but applies nothing
  port_blocked,    ///< from `host` to that member
  path_cut,        ///< from here on, `other` is a host
  mtu,
  lossy_path,
  one_way,  ///< drops the packets from `host` to `other`
};

struct Fault {
  Defect defect = Defect::none;
  Index host = kNobody;
  Index other = kNobody;
  bool operator==(const Fault&) const = default;
};

struct Faults {
  Fault first = {}, second = {};
};

/// Every fault on a resource that carries traffic.
std::vector<Fault> possible_faults(const Installation& site);
/// One or two faults on different resources. Each defect is equally likely.
Faults draw_faults(const Installation& site, const std::vector<Fault>& possible, Dice& dice);
/// "host a" (also for its link), "path a b", "port a m", "process m", "disk a", "clock a", "resolver a" or
/// "account a". The host of a single daemon is "quorumwatch".
std::string resource_of(const Installation& site, const Fault& fault);
std::string describe(const Installation& site, const Faults& faults);

enum class Reply : std::uint8_t { normal, refused, silent, hangs, rejected, unresolved, one_way, lossy };
enum class Replication : std::uint8_t { unknown, flowing, idle, stalled, lost };
enum class Disk : std::uint8_t { fine, full, hung };
enum class Skew : std::uint8_t { none, of_member, of_daemon };

/// The result of one probe of a member, a mesh peer or the daemon's own host.
struct Sight {
  Reply reply = Reply::normal;
  Replication replication = Replication::unknown;
  Index leader = kNobody;  ///< as the member names it
  bool is_alone = false;   ///< a voter without contact with any other
  bool loses_large_packets = false;
  Disk disk = Disk::fine;
  Skew skew = Skew::none;
  bool operator==(const Sight&) const = default;
};

/// The installation under a set of faults.
class Physics {
 public:
  Physics(const Installation& site, const Faults& faults);

  Sight probe(Index from, Index member) const;
  Sight ping(Index from, Index to) const;
  Disk disk(Index host) const;

  bool has(Defect defect, Index host, Index other = kNobody) const;
  bool is_up(Index host) const { return !has(Defect::host_down, host); }
  bool passes(Index from, Index to) const;
  bool connects(Index first, Index other) const { return passes(first, other) && passes(other, first); }
  bool drops_large(Index first, Index other) const { return on_path(Defect::mtu, first, other); }
  bool is_lossy(Index first, Index other) const;
  bool is_running(Index member) const;
  bool hangs(Index member) const;
  /// Whether heartbeats pass between two members.
  bool talks(Index first, Index other) const;

 private:
  bool on_path(Defect defect, Index first, Index other) const;
  Reply reply(Index from, Index member) const;
  Index count_contacts(Index member) const;
  Index leader_of(const Cluster& cluster) const;
  Replication replication(Index member, Index leader) const;
  Skew skew(Index from, Index member) const;

  const Installation* site_;
  // These are not vectors, because the search for equivalent faults must be fast without optimisation.
  const Member* members_;
  const Cluster* clusters_;
  Faults faults_;
};

/// A probe whose result is available for a diagnosis.
struct Question {
  enum class About : std::uint8_t { member, peer, own_disk };
  About about;
  Index from, subject;
  bool is_own;  ///< daemons do not share clock offsets
};

/// Sets of at most as many faults as `truth` that give the same result for every question, including `truth`.
/// The search skips hosts that no abnormal result involves. A set that it misses makes a case count as
/// determined, which is the stricter choice.
std::vector<Faults> equivalent_faults(const Installation& site, const std::vector<Fault>& possible,
                                      const Faults& truth, const std::vector<Question>& questions);

}  // namespace qw::installation
