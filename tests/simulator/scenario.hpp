#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/time.hpp"

/// The deterministic simulator of the paging path (README.md). Times are whole seconds since a run began.
namespace qw::sim {

using Index = std::size_t;

inline constexpr std::chrono::seconds kEpoch{1'800'000'000};
inline SteadyTime steady_at(int second) {
  return SteadyTime(kEpoch + std::chrono::seconds(second));
}
inline WallTime wall_at(int second) {
  return WallTime(kEpoch + std::chrono::seconds(second));
}
inline int second_of(WallTime time) {
  return static_cast<int>((time - wall_at(0)) / std::chrono::seconds(1));
}

/// Hosts with this or a higher number run no server.
inline constexpr Index kServerHosts = 6;

enum class System : std::uint8_t { etcd, postgres, redis, kafka, nodes };
std::string_view name_of(System system);

/// What the server shows about the processes of a consumer.
enum class Client : std::uint8_t {
  group,  ///< they join a consumer group
  job,    ///< they commit offsets to Kafka without joining their group, as Flink does
  list,   ///< they take from a Redis list, which shows neither consumers nor a count of finished messages
};

/// A healthy consumer with a topic of its own. By default it is always connected, and keeps up.
struct ConsumerPlan {
  Client client = Client::group;
  bool is_work = false;      ///< its `consumers` entry has `purpose: work`
  int window = 0;            ///< the `consumer_window` of its entry; 0: none
  int works = 0, rests = 0;  ///< the rhythm of its work, which is unbroken if it never rests
  int shift = 0;             ///< delays that rhythm
  bool leaves = false;       ///< it disconnects while it rests
  int busy = 0, idle = 0;    ///< the rhythm of its producers, which are steady if they are never idle
  int partitions = 1;
  int retention = 0;  ///< after which Kafka deletes a message; 0: never

  bool is_declared() const { return is_work || window > 0; }
  /// The seconds since its latest period of work began.
  int phase(int now) const { return (now + works + rests - (shift % (works + rests))) % (works + rests); }
  bool is_resting(int now) const { return rests > 0 && phase(now) >= works; }
  bool has_traffic(int now) const { return idle == 0 || now % (busy + idle) < busy; }
};
/// The topic of the consumer with this number, or its stream or list.
inline std::string topic_of(Index consumer) {
  return "t" + std::to_string(consumer);
}

struct ClusterPlan {
  System system = System::etcd;
  std::vector<Index> hosts = {};  ///< of its members; the first is the leader
  int interval = 5;
  bool write_check = false;
  bool one_node = false;
  bool stream = false;                    ///< Redis has a stream with one consumer group
  bool unshared = false;                  ///< the daemons of a mesh do not share their observations
  std::vector<ConsumerPlan> listed = {};  ///< replace the default consumers

  /// Unless the scenario lists them, they are steady and declared.
  std::vector<ConsumerPlan> consumers() const;
};

enum class FaultKind : std::uint8_t {
  // Of a host.
  power_loss,
  unplugged,    ///< it runs, without any network
  partitioned,  ///< from the other servers, but not from clients, Alertmanager and dedicated monitors
  clock_step,   ///< ahead by the amount, in ms
  clock_drift,  ///< ahead by 4 ms more each second, up to the amount
  // Of the network. The amount is a percentage of the packets, or a delay in ms.
  link_loss,  ///< between a host and all others
  link_delay,
  path_loss,  ///< between a host and the host that the part names
  path_delay,
  site_loss,  ///< between the hosts with even numbers and those with odd numbers
  site_delay,
  // Of a cluster. The part is a member, a shard, a consumer group or a Listing.
  crash,
  hang,
  sentinel_crash,
  disk_full,
  promotion,  ///< a person promotes a replica, and in the end makes the old primary a replica
  shards_degraded,
  shards_offline,
  database_full,  ///< one database of the primary is at its connection limit
  slot_lost,
  many_slots,     ///< the amount of idle replication slots, whose series fill the daemon's store
  replay_paused,  ///< the replica receives the log, but does not apply it
  consumer_stopped,
  consumer_hung,  ///< it stays in its group, and commits nothing
  consumer_crawls,
  consumer_crash_loop,  ///< it is connected for 10 of every 30 s, and commits nothing
  partition_stuck,      ///< the consumer hangs on its first partition only
  consumer_restart,
  group_deleted,
  partial_reply,
  wrong_password,
  rolling_restart,
  switchover,
  // No seed draws these. Only `port_closed` applies to Raft.
  port_closed,    ///< the member works, but refuses the daemons' connections
  log_reset,      ///< the primary's position starts again, which disconnects its replicas
  backup_pause,   ///< as replay_paused, and the replica reports that it was paused
  writes_locked,  ///< a lock on the primary holds up all writes
  clients_gone,   ///< no client writes to the primary
  demotion,       ///< the primary is made a replica of an unknown server
  // Of the configuration of all daemons. They reload it when the fault begins and when it ends.
  target_removed,
  target_renamed,
  // Of a daemon.
  daemon_down,
  daemon_paused,
  daemon_reload,
  daemon_cut_off,  ///< from all other hosts, but not from Alertmanager
  // Of a daemon's requests to Alertmanager. The part is the number of successes after each failure.
  delivery_error,
  delivery_timeout,
};
std::string_view name_of(FaultKind kind);

/// What a partial reply lacks.
enum class Listing : std::uint8_t { log_ends, groups, partitions };

/// The length of a fault that is never repaired: `for=ever`.
inline constexpr int kForever = 1'000'000;

struct Fault {
  FaultKind kind = FaultKind::power_loss;
  Index subject = 0;
  Index part = 0;
  int at = 0;
  int length = 1;
  int on = 0, off = 0;  ///< the rhythm of a fault that comes and goes
  int amount = 0;

  bool is_active(int now) const {
    return now >= at && now < at + length && (off == 0 || (now - at) % (on + off) < on);
  }
  bool overlaps(int from, int to) const { return at < to && from < at + length; }
  bool is_of_network() const { return kind >= FaultKind::link_loss && kind <= FaultKind::site_delay; }
  bool is_of_cluster() const { return kind >= FaultKind::crash && kind <= FaultKind::demotion; }
};

enum class Override : std::uint8_t { none, lowered, delayed, disabled, informational };
/// The `for` of a delayed alert.
inline constexpr int kOverriddenWait = 240;

struct Scenario {
  std::vector<ClusterPlan> clusters;
  std::vector<Index> daemons;  ///< their hosts
  std::vector<Fault> faults;
  Override change = Override::none;
  std::string overridden;  ///< the alert's name, without the prefix
  int tail = 300;          ///< how long the run continues after the last fault
  Index phase = 0;         ///< shifts the probe rounds
  int lag_limit = 0;       ///< the critical threshold for the lag of replicas and consumers; 0: the defaults
  int evaluation = 5;      ///< `rules.interval`
  Index max_series = 0;    ///< of each daemon's store; 0: the default

  /// When the last fault ends, or the last permanent fault begins.
  int repaired_at() const;
  bool has(FaultKind kind, int at, Index subject = 0) const;
  /// The target's name in the configuration. Empty while the target is removed.
  std::string target_name(Index cluster, int at) const;
};

/// Seeds from this one on draw consumers with habits, and mostly let the daemon observe them for an hour.
inline constexpr std::uint32_t kFirstConsumerSeed = 1'000'000;
/// Seeds from this one on draw a fault that is reported, and then becomes worse.
inline constexpr std::uint32_t kFirstEscalationSeed = 2'000'000;

Scenario draw_scenario(std::uint32_t seed);
Scenario draw_consumer_scenario(std::uint32_t seed);
Scenario draw_escalation_scenario(std::uint32_t seed);
/// One statement a line.
std::string print_scenario(const Scenario& scenario);
/// Reads that text, in which semicolons may replace line breaks. Throws std::invalid_argument.
Scenario parse_scenario(std::string_view text);

}  // namespace qw::sim
