#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/net/address.hpp"
#include "daemon/core/net/http_client.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/systems/etcd/wire/etcd_peer_times.hpp"
#include "probes/systems/etcd/wire/etcd_reply.hpp"

/// What etcd's members said, turned into facts. The part of the etcd probe that needs no network.
namespace qw::probes {

extern const MetricFamily kMemberInfo;

/// One exchange with a member, and what was read in it.
template <class T>
struct Heard {
  std::optional<T> value;
  std::optional<Error> error;        ///< why there is no value; neither: was not asked
  bool replied = false;              ///< there was a whole HTTP reply, however useless
  net::HttpReply reply;              ///< without its body
  bool refuses_common_name = false;  ///< the gateway rejected a client certificate for having one
};

/// What one member said in one look.
struct EtcdAnswer {
  EtcdAnswer(std::size_t index_, SteadyTime begun) : index(index_), asked{.sent = begun, .received = begun} {}
  std::size_t index;   ///< of the member in the configuration
  RequestTimes asked;  ///< the look as a whole
  Heard<wire::EtcdVars> vars;
  Heard<wire::EtcdStatus> status;
  Heard<wire::EtcdMembers> members;
  Heard<std::vector<wire::EtcdPeer>> peers;  ///< the member's connected peers
  Heard<WallTime> clock;                     ///< at its peer address
  /// That are active somewhere in the cluster, where no status tells them.
  std::optional<std::vector<std::string_view>> alarms = std::nullopt;
  std::optional<wire::EtcdSlowSyncs> slow_syncs = std::nullopt;  ///< set if /metrics was requested
  std::uint64_t quota = 0;                                       ///< from /metrics; 0 if it was not read
  wire::EtcdPeerTimes peer_times = {};                           ///< from /metrics
};

/// The cluster as far as its members have told us: state that is kept between looks.
class EtcdCluster {
 public:
  /// As configured; what is not is read from the members.
  struct Times {
    std::optional<Nanoseconds> election_timeout;
    std::optional<Nanoseconds> heartbeat_interval;
  };
  /// `found`: nobody wrote the members down.
  EtcdCluster(std::vector<net::HostPort> members, bool found, const Times& times, std::string clock_profile,
              const ProbeMemory& memory = {});

  /// Answers in the order of the configuration. A second look has only the claims that it was for.
  Facts read(std::vector<EtcdAnswer> answers, bool second_look);
  /// After read().
  void add_requirements(std::span<const EtcdAnswer> answers, Facts& facts) const;

  std::size_t size() const { return members_.size(); }
  const std::string& name(std::size_t index) const { return members_[index]->name; }
  /// Whether its raft.status was seen before: then a reply without it is an error, not a reason to trust
  /// less.
  bool has_shown_vars(std::size_t index) const { return members_[index]->has_shown_vars; }
  /// Whether this member has to be asked with whom it is connected: the leader while not every voter is seen
  /// to follow it, and everybody while nobody that is asked leads.
  bool wants_peers(const wire::EtcdVars& said) const {
    return known_->wants_peers && (!known_->sees_leader || said.state == wire::EtcdState::leader);
  }

 private:
  /// Both ids together, because clusters that were bootstrapped alike can share member ids. The cluster's is
  /// 0 where nobody tells it.
  struct Identity {
    std::uint64_t cluster = 0;
    std::uint64_t member = 0;
    auto operator<=>(const Identity&) const = default;
  };
  struct Member {
    explicit Member(net::HostPort at) : address(std::move(at)), name(address.print()) {}
    net::HostPort address;
    std::string name;
    std::optional<Identity> identity;
    Times times;  ///< on its command line
    bool has_shown_vars = false;
    std::optional<std::uint64_t> commit;  ///< as it last said itself
  };
  struct Known {
    std::map<std::uint64_t, std::string> names;  ///< of the members that were seen at a configured address
    std::map<std::uint64_t, std::uint64_t> clusters;  ///< of the members, by what anybody said
    std::set<std::uint64_t> learners;
    bool wants_peers = true;
    bool sees_leader = false;  ///< one of the members led in the last look
  };

  std::optional<Error> identify(const EtcdAnswer& answer);
  void learn_clusters(std::span<const EtcdAnswer> answers);
  void learn(std::span<const EtcdAnswer> answers);
  std::string name_of(std::uint64_t id) const;
  std::optional<std::uint64_t> reached(const Identity& peer, std::uint64_t match) const;
  void add_claim(const EtcdAnswer& answer, Facts& facts) const;
  void add_positions(const EtcdAnswer& answer, Facts& facts) const;
  void add_timing(const EtcdAnswer& answer, Facts& facts) const;
  void add_membership(const EtcdAnswer& answer, Facts& facts) const;
  void add_traffic(const EtcdAnswer& answer, unsigned confirmed, const std::set<std::uint64_t>& voters,
                   Facts& facts) const;
  void add_hearing(std::span<const EtcdAnswer> answers, Facts& facts);
  void add_readings(std::span<const EtcdAnswer> answers, Facts& facts) const;
  void warn_of_members(const wire::EtcdMembers& list, std::span<const EtcdAnswer> answers, Facts& facts);
  std::optional<Nanoseconds> longest(std::optional<Nanoseconds> Times::* time) const;
  Traits traits() const;

  std::vector<std::shared_ptr<Member>> members_;
  Times times_;
  std::string clock_profile_;
  SameServer same_;
  std::shared_ptr<Known> known_;
  std::vector<Warning> unlisted_;  ///< from the last member list
};

}  // namespace qw::probes
