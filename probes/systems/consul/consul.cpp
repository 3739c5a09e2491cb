// Measures the leader and Raft term of a Consul datacenter, each server's log lag, the failure tolerance,
// each server's view of the gossip pools, and the lock holders. Queries every server directly, and the leader
// for the locks (permissions: kConsul.asks). Cannot see the view of client agents.
#include <algorithm>
#include <map>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/http_checks.hpp"
#include "probes/common/service/read_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/consul/consul_gossip.hpp"
#include "probes/systems/consul/consul_locks.hpp"
#include "probes/systems/consul/consul_service.hpp"
#include "probes/systems/consul/consul_voters.hpp"

namespace qw::probes {
namespace {

using wire::ConsulState;

constexpr std::uint16_t kConsulPort = 8500;
/// For servers that do not report it: the value for the default raft_multiplier of 5.
constexpr Nanoseconds kHeartbeatTimeout = std::chrono::seconds(5);
/// The pool's counts stay the same if one server fails while another returns.
constexpr Nanoseconds kWanListKept = std::chrono::minutes(1);

struct ConsulOptions {
  Access access;
  config::SecretFile token;
  LockOptions locks;
  std::string clock_profile = "consul";
  bool read_check = true;
  bool write_check = false;
};

struct ConsulReplies {
  wire::ConsulSelf self;
  /// Empty if it was not read.
  std::vector<wire::ConsulServer> servers = {};
  std::optional<std::vector<wire::GossipNode>> gossip = std::nullopt;
  std::optional<Error> servers_error = std::nullopt;
  bool gossip_too_large = false;  ///< for the size limit or the timeout
};

/// What is kept about the target across a change of members.
struct ConsulHistory {
  struct LastLeader {
    std::string member;
    std::uint64_t name_hash = 0;
  };
  std::map<std::string, LastLeader> leaders;  ///< by datacenter
  std::optional<Nanoseconds> heartbeat_timeout;
  ConsulGossip gossip;
  ConsulLocks::Holders holders;
};

struct ConsulPeer {
  std::string id;                       ///< empty until the member has responded
  std::string address;                  ///< by which the other servers know the member; empty if unknown
  bool votes = true;                    ///< false for a read replica, and for a server that has just joined
  std::optional<unsigned> live_voters;  ///< in the member's last list of gossip members
  std::vector<wire::GossipNode> remote_servers;  ///< of other datacenters, in the member's WAN pool
  std::string wan_state;                         ///< when they were listed
  SteadyTime next_wan_list;
};

class Consul final : public MemberProbe<HttpMember, ConsulReplies> {
 public:
  Consul(const ProbeContext& context, std::deque<HttpMember> members, const ConsulOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        pool_(context.pool),
        clock_profile_(options.clock_profile),
        same_(options.access),
        history_(context.memory.keep<ConsulHistory>()),
        peers_(context.memory.keep_each<ConsulPeer>(options.access.member_names())),
        locks_(context.memory.keep<Locks>("", context, options.locks)),
        voters_(context),
        read_check_(context.clock, options.read_check),
        write_check_(context, options.write_check),
        connection_check_(context, ConnectionCheck::pace(options.access.tls.enabled)) {}

 private:
  /// The claim is read first, and a failure of a later request does not discard it.
  Task<Result<Answer<ConsulReplies>>> query_member(HttpMember& member, bool is_confirmation,
                                                   SteadyTime deadline) override {
    const bool with_gossip = history_->gossip.is_due(clock().steady());
    auto self = co_await member.get("/v1/agent/self", &wire::parse_consul_self, deadline);
    if (!self) co_return std::unexpected(self.error());
    Answer<ConsulReplies> answer{member.name(), self->times, ConsulReplies{.self = std::move(self->value)}};
    if (is_confirmation) co_return answer;

    // Without `stale`, a partitioned server would forward the request to its leader.
    auto servers = co_await member.get("/v1/operator/raft/configuration?stale", &wire::parse_consul_servers,
                                       half_way(deadline));
    if (servers) answer.state.servers = std::move(servers->value);
    if (!servers) answer.state.servers_error = servers.error();

    if (!with_gossip) co_return answer;
    auto gossip = co_await member.stream("/v1/agent/members", wire::stream_consul_gossip(), deadline);
    if (gossip) {
      const auto listed = co_await list_remote_servers(member, answer.state.self, deadline);
      if (!listed) gossip = std::unexpected(listed.error());
    }
    if (gossip) {
      answer.state.gossip = std::move(gossip->value);
      gossip_errors_.erase(member.name());
    } else {
      gossip_errors_.insert_or_assign(member.name(), gossip.error());
      answer.state.gossip_too_large = gossip.error().kind() == ErrorKind::too_large;
    }
    co_return answer;
  }

  Task<Result<void>> list_remote_servers(HttpMember& member, const wire::ConsulSelf& self,
                                         SteadyTime deadline) {
    auto& peer = *peers_.at(member.name());
    if (self.wan_state.empty()) {
      peer.remote_servers.clear();
    } else if (self.wan_state != peer.wan_state || clock().steady() >= peer.next_wan_list) {
      auto pool = co_await member.stream("/v1/agent/members?wan=1",
                                         wire::stream_consul_gossip(/*with_all_names=*/true), deadline);
      if (!pool) co_return std::unexpected(pool.error());
      std::erase_if(pool->value,
                    [&self](const auto& server) { return datacenter_of(server) == self.datacenter; });
      peer.remote_servers = std::move(pool->value);
      peer.next_wan_list = clock().steady() + kWanListKept;
    }
    peer.wan_state = self.wan_state;
    co_return Result<void>();
  }

  bool queries_cluster() const override { return locks_->any(); }
  Task<void> query_cluster(std::span<const Answer<ConsulReplies>> answers, Facts& into,
                           SteadyTime deadline) override {
    const auto* const keeper = find_keeper(into);
    if (!keeper) locks_->skip(into);
    if (!keeper || several_datacenters()) co_return;
    ConsulLocks store(client_of(*std::ranges::find(answers, keeper->member, &Answer<ConsulReplies>::member)),
                      history_->holders, into.warnings);
    co_await locks_->query(store, clock(), into, deadline);
  }

  bool sends_read_checks() const override { return true; }

  Task<void> check_service(std::span<const Answer<ConsulReplies>> answers, Facts& into,
                           SteadyTime deadline) override {
    std::vector<ReadCheck::Member> members;
    for (const auto& answer : answers) members.push_back({answer.member});
    const auto request = [this](const std::string& member, SteadyTime until) {
      return check_consul_read(&client_of(member), until);
    };
    co_await read_check_.run(std::move(members), request, into,
                             write_check_.is_enabled() ? half_way(deadline) : deadline);
    co_await check_writes(answers, into, deadline);

    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      return std::bind_front(&check_http_connection, client_of(name).clone(), "/v1/status/leader?stale");
    };
    co_await connection_check_.run(prepare, into, deadline);
  }

  Task<void> check_writes(std::span<const Answer<ConsulReplies>> answers, Facts& into, SteadyTime deadline) {
    auto route = WriteRoute::leader_or({});
    for (const auto& answer : answers) route.members.push_back(answer.member);
    if (several_datacenters()) {
      route = WriteRoute::none(CheckResult::impossible(
          GapReason::unsupported,
          "the members belong to several datacenters: configure one target per datacenter"));
    }

    const auto connect = [this](const std::string& member) -> WriteCheck::Write {
      return std::bind_front(&check_consul_write, client_of(member).sibling());
    };
    return write_check_.run(std::move(route), connect, into, deadline);
  }

  Task<void> add_history(Facts& facts) override {
    if (!facts.claims.empty()) history_->gossip.report_pace(clock().steady(), facts);
    if (!facts.claims.empty() && !several_datacenters()) co_await voters_.report(facts);
  }

  void add_risks(std::span<const Answer<ConsulReplies>> answers, Facts& into) override {
    if (const auto* const keeper = find_keeper(into))
      into.requirements.push_back(
          quorum_of(std::ranges::find(answers, keeper->member, &Answer<ConsulReplies>::member)->state, into));
  }

  Requirement quorum_of(const ConsulReplies& leader, const Facts& facts) const {
    if (several_datacenters())
      return unverified(risk::kService, "the members belong to several datacenters",
                        "configure one target per datacenter");
    if (leader.servers.empty()) {
      const bool is_denied =
          leader.servers_error && gap_reason(*leader.servers_error) == GapReason::permission;
      return unverified(risk::kQuorum, "the Raft configuration cannot be read",
                        is_denied ? "grant the token operator:read" : "");
    }

    std::vector<RequiredMember> voters;
    for (const auto& server : leader.servers) {
      if (!server.votes) continue;
      const std::string member(same_.representative(member_at(server.address)));
      // A server that was wiped has its old address, but not its vote.
      const auto claim = std::ranges::find(facts.claims, member, &LeadershipClaim::member);
      const bool is_replaced = claim != facts.claims.end() && claim->incarnation != server.id;
      voters.push_back({member, is_replaced ? Readiness::behind : Readiness::derived});
    }
    auto quorum = majority_of(std::move(voters));
    // Autopilot removes a dead server, and restores its vote some time after its return.
    for (const auto& [member, peer] : peers_) {
      if (quorum.members.size() < size() &&
          std::ranges::count(quorum.members, same_.representative(member), &RequiredMember::member) == 0)
        quorum.members.push_back({member, Readiness::behind});
    }
    return quorum;
  }

  std::string member_at(const std::string& address) const {
    const auto known =
        std::ranges::find_if(peers_, [&](const auto& peer) { return peer.second->address == address; });
    return known == peers_.end() ? address : known->first;
  }

  void finish(Facts& facts, bool /*is_confirmation*/) override {
    same_.join(facts);
    if (!several_datacenters()) return;
    const std::string text =
        "the members belong to several datacenters, each with its own leader, so locks are not read: "
        "configure one target per datacenter";
    facts.warnings.push_back(locks_->any() ? gap(GapPart::locks, GapReason::unsupported, text) : hint(text));
  }

  bool several_datacenters() const {
    return std::ranges::any_of(
        datacenters_, [this](const auto& entry) { return entry.second != datacenters_.begin()->second; });
  }

  async::WorkerPool* worker_for(std::span<const Answer<ConsulReplies>> answers) const override {
    constexpr std::size_t kManyNodes = 1000;
    const auto is_large = [](const auto& answer) {
      return answer.state.gossip && answer.state.gossip->size() > kManyNodes;
    };
    return std::ranges::any_of(answers, is_large) ? pool_ : nullptr;
  }

  Facts read(std::span<const Answer<ConsulReplies>> answers) override {
    std::vector<ConsulGossip::View> views;
    for (const auto& answer : answers) {
      learn(answer);
      if (answer.state.gossip)
        views.push_back({answer.member, answer.state.self.datacenter, &*answer.state.gossip, answer.times,
                         peers_.at(answer.member)->remote_servers});
    }
    if (!views.empty()) history_->gossip.observe(views, clock().steady());
    if (!answers.empty() &&
        std::ranges::all_of(answers, [](const auto& answer) { return answer.state.gossip_too_large; }))
      history_->gossip.note_too_large(clock().steady());

    Facts facts;
    facts.traits = raft_traits(history_->heartbeat_timeout.value_or(kHeartbeatTimeout));
    facts.traits.election_timeout = history_->heartbeat_timeout;
    facts.traits.clock_profile = clock_profile_;
    for (const auto& answer : answers) {
      add_claim(answer, facts);
      if (is_outside_raft(answer.state.self, answers)) facts.claims.back().votes = false;
      add_position(answer, facts);
      add_consul_evidence(facts.claims.back(), answer.state.self, facts);
      if (!answer.state.servers.empty()) add_membership(answer, facts);
      history_->gossip.add_facts(answer.member, facts);
    }
    for (const auto& answer : answers) {
      const auto& self = answer.state.self;
      if (self.state != ConsulState::leader) continue;
      history_->leaders[self.datacenter] = {answer.member, self.name_hash};
      const auto voters = std::ranges::count_if(answer.state.servers, &wire::ConsulServer::votes);
      voters_.observe(self.bootstrap_expect, static_cast<std::uint64_t>(voters));
    }

    add_round_trips(answers, facts);
    add_gaps(answers, facts);
    add_unlisted_voters(answers, facts);
    return facts;
  }

  /// Each datacenter has its own space of coordinates. Servers keep theirs when they lose each other.
  void add_round_trips(std::span<const Answer<ConsulReplies>> answers, Facts& facts) const {
    for (const auto& from : answers) {
      for (const auto& to : answers) {
        const auto& own = from.state.self;
        const auto& peer = to.state.self;
        if (own.id == peer.id || own.datacenter != peer.datacenter || !own.coordinate || !peer.coordinate)
          continue;
        if (history_->gossip.has_lost(from.member, peer.name_hash)) continue;
        if (const auto time = wire::estimate_round_trip(*own.coordinate, *peer.coordinate))
          facts.member_round_trips.push_back(
              {.member = from.member, .peer = to.member, .source = "coordinates", .value = *time});
      }
    }
  }

  /// The server with the newest Raft configuration of the datacenter, or null.
  static const ConsulReplies* find_newest(std::span<const Answer<ConsulReplies>> answers,
                                          std::string_view datacenter) {
    const auto rank = [](const ConsulReplies& state) {
      return std::pair(!state.self.leader.empty(), state.self.last_log);
    };
    const ConsulReplies* newest = nullptr;
    for (const auto& [member, times, state] : answers) {
      if (state.servers.empty() || state.self.datacenter != datacenter) continue;
      if (newest == nullptr || rank(state) > rank(*newest)) newest = &state;
    }
    return newest;
  }

  /// A new server joins the gossip pool by itself, but only a leader can add it to Raft.
  static bool is_outside_raft(const wire::ConsulSelf& self, std::span<const Answer<ConsulReplies>> answers) {
    const auto* const newest = self.leader.empty() ? find_newest(answers, self.datacenter) : nullptr;
    return newest != nullptr && std::ranges::none_of(newest->servers, [&self](const auto& server) {
             return server.id == self.id || server.address == self.address;
           });
  }

  std::vector<std::string> unmatched_voters(const ConsulReplies& state) const {
    std::vector<std::string> out;
    for (const auto& server : state.servers) {
      const auto is_server = [&server](const auto& peer) {
        return peer.second->id == server.id || peer.second->address == server.address;
      };
      if (server.votes && std::ranges::none_of(peers_, is_server)) out.push_back(server.address);
    }
    return out;
  }

  std::size_t count_unidentified() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(peers_, [](const auto& peer) { return peer.second->id.empty(); }));
  }

  void add_unlisted_voters(std::span<const Answer<ConsulReplies>> answers, Facts& facts) const {
    const auto* const newest =
        answers.empty() ? nullptr : find_newest(answers, answers.front().state.self.datacenter);
    if (newest == nullptr ||
        !report_unlisted_voters(unmatched_voters(*newest), count_unidentified(), facts.warnings))
      return;
    std::vector<std::string> outside;
    for (const auto& answer : answers) {
      if (is_outside_raft(answer.state.self, answers)) outside.push_back(answer.member);
    }
    if (!outside.empty())
      facts.warnings.back().text +=
          "; " + name_some(outside) + " cannot vote until added to Raft by a leader";
  }

  /// The reply of any one server lists all servers and all nodes.
  void add_gaps(std::span<const Answer<ConsulReplies>> answers, Facts& facts) const {
    if (answers.empty()) return;
    if (std::ranges::all_of(answers,
                            [](const auto& answer) { return answer.state.servers_error.has_value(); })) {
      const auto& error = *answers.front().state.servers_error;
      facts.warnings.push_back(gap(GapPart::membership, gap_reason(error),
                                   "the Raft configuration, which needs operator:read, cannot be read, so "
                                   "every configured server counts as a voter: " +
                                       error.message()));
    }
    if (std::ranges::all_of(answers,
                            [this](const auto& answer) { return gossip_errors_.contains(answer.member); })) {
      const auto& error = gossip_errors_.at(answers.front().member);
      facts.warnings.push_back(gap(GapPart::membership, gap_reason(error),
                                   "the gossip members cannot be listed: " + error.message() +
                                       (error.kind() == ErrorKind::too_large
                                            ? "; remove nodes that are gone with `consul force-leave -prune`"
                                            : "")));
    }
  }

  /// Servers refer to each other by addresses that are not in the configuration, and that change with each
  /// restart in Kubernetes.
  void learn(const Answer<ConsulReplies>& answer) {
    const auto& self = answer.state.self;
    for (const auto& [member, peer] : peers_) {
      if (peer->address == self.address) peer->address.clear();
    }
    auto& own = *peers_.at(answer.member);
    own.address = self.address;
    own.id = self.id;
    datacenters_[answer.member] = self.datacenter;
    same_.observe(answer.member, self.id);
    if (self.heartbeat_timeout) history_->heartbeat_timeout = self.heartbeat_timeout;
    for (const auto& server : answer.state.servers) {
      if (server.id == self.id) own.votes = server.votes;
    }
    if (gossip_errors_.contains(answer.member)) own.live_voters.reset();
    if (answer.state.gossip) own.live_voters = count_live_voters(answer.state.servers, *answer.state.gossip);
  }

  /// The last known leader, if this server reports that it is leaving or has left.
  std::string departed_leader(const Answer<ConsulReplies>& answer) const {
    const auto leader = history_->leaders.find(answer.state.self.datacenter);
    if (leader == history_->leaders.end()) return "";
    const auto& last = leader->second;
    const auto has_left = [&last](const wire::GossipNode& node) {
      return node.name_hash == last.name_hash &&
             (node.state == wire::GossipState::leaving || node.state == wire::GossipState::left);
    };
    const bool departed = (answer.member == last.member && answer.state.self.leaving) ||
                          (answer.state.gossip && std::ranges::any_of(*answer.state.gossip, has_left));
    return departed ? last.member : "";
  }

  void add_claim(const Answer<ConsulReplies>& answer, Facts& facts) const {
    const auto& self = answer.state.self;
    LeadershipClaim claim;
    claim.member = answer.member;
    claim.asked = answer.times;
    claim.names_leader = true;
    claim.claim = self.state == ConsulState::leader ? Claim::leader : Claim::not_leader;
    if (several_datacenters()) claim.scope = self.datacenter;
    claim.tenure.lineage = self.datacenter;
    if (self.joined) {
      claim.tenure.epoch = self.term;
      claim.incarnation = self.id;
    }
    claim.departed = departed_leader(answer);
    claim.campaigning = self.state == ConsulState::candidate;
    claim.votes = claim.may_lead = peers_.at(answer.member)->votes;
    // A follower forgets its leader after the heartbeat timeout.
    if (self.state == ConsulState::follower && !self.leader.empty()) {
      claim.follows = member_at(self.leader);
      claim.hears_leader = true;
    }
    facts.claims.push_back(std::move(claim));
  }

  static void add_position(const Answer<ConsulReplies>& answer, Facts& facts) {
    const auto& self = answer.state.self;
    // The commit index is not stored on disk, so it is 0 until a restarted server has contact with the
    // leader.
    auto position = raft_position(facts.claims.back(), self.commit > 0 ? self.datacenter : "", self.commit);
    if (position.role != Role::leader) position.link = self.leader.empty() ? Link::down : Link::up;
    facts.positions.push_back(std::move(position));
  }

  void add_membership(const Answer<ConsulReplies>& answer, Facts& facts) const {
    const auto& servers = answer.state.servers;
    const auto voters = static_cast<unsigned>(std::ranges::count_if(servers, &wire::ConsulServer::votes));
    facts.memberships.push_back({.member = answer.member,
                                 .asked = answer.times,
                                 .lineage = answer.state.self.datacenter,
                                 .voters = voters,
                                 .learners = static_cast<unsigned>(servers.size()) - voters,
                                 .scope = facts.claims.back().scope});

    // Gossip is slower than a probe, so it is used only for voters that cannot be probed.
    const bool has_leader = !answer.state.self.leader.empty();
    const auto live = peers_.at(answer.member)->live_voters;
    if (!live || unmatched_voters(answer.state).size() <= (has_leader ? 0 : count_unidentified())) return;
    // A leader proves a majority, even if gossip is blocked.
    facts.memberships.back().heard_from = std::clamp(*live, has_leader ? (voters / 2) + 1 : 0, voters);
  }

  async::WorkerPool* pool_;
  std::string clock_profile_;
  std::map<std::string, std::string> datacenters_;  ///< by member
  SameServer same_;
  std::map<std::string, Error> gossip_errors_;  ///< of the last request, by member
  std::shared_ptr<ConsulHistory> history_;
  ProbeMemory::ByMember<ConsulPeer> peers_;
  std::shared_ptr<Locks> locks_;
  ConsulVoters voters_;
  ReadCheck read_check_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
};

ProbeMaker read_consul(config::Fields& fields) {
  ConsulOptions options;
  options.access = read_http_access(fields, kConsulPort,
                                    "HTTP address of every server (default port 8500). Do not use the "
                                    "address of a client agent or a load balancer.");
  fields.optional("token_file", &options.token,
                  "An ACL token with agent:read, operator:read and node:read, if ACLs are enabled.");
  options.locks = read_lock_options(
      fields,
      "Keys of locks and semaphores (for `consul lock NAME`, the key is NAME/.lock). Each key is a scope.");
  clock_profile_field(fields, options.clock_profile);
  options.read_check = read_check_field(fields, "a consistent read of the catalog");
  options.write_check = write_check_field(fields, "committing a delete that matches no key");

  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    const HttpMember::Token token("X-Consul-Token", options.token.value);
    auto members = HttpMember::make(context, options.access, token);
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Consul>(context, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kConsulFamilies[]{
    &kGossipMembers,     &kMembersUnseen,   &kLockCanaryAttempts, &kLockCanaryFailures,
    &kLockCanarySeconds, &kLockCanaryUp,    &kLockUnreadable,     &kQuorumExpectedMembers,
    &kListingInterval,   &kListingDuration, &kMembersDown};

constexpr KnownProgram kConsulPrograms[] = {
    {.program = "consul",
     .listens_on = 8300,
     .probe_port = 8500,
     .complete = true,
     .advice = "Add the servers on other hosts: `consul operator raft list-peers` lists them. With ACLs, set "
               "token_file.",
     .tls_port = 8501},
};

void add_consul_variables(RunbookVariables& variables) {
  add_http_variables(variables, kConsulPort);
  auto servers = variables.addresses("members", kConsulPort);
  if (servers.empty() || !variables.mentions("consul ")) return;
  servers.resize(1);
  variables.add_for_tool("CONSUL_HTTP_ADDR",
                         RunbookVariables::join(servers, "", variables.uses_tls() ? "https://" : "http://"));
  variables.add_for_tool("CONSUL_CACERT", variables.path("tls.ca_file"));
  variables.add_for_tool("CONSUL_CLIENT_CERT", variables.path("tls.cert_file"));
  variables.add_for_tool("CONSUL_CLIENT_KEY", variables.path("tls.key_file"));
  variables.add_for_tool("CONSUL_TLS_SERVER_NAME", variables.value("tls.server_name"));
  if (variables.skips_verification()) variables.add_for_tool("CONSUL_HTTP_SSL_VERIFY", "false");
  variables.add_secret("CONSUL_HTTP_TOKEN", "token_file");
}

}  // namespace

extern const ProbeKind kConsul;
const ProbeKind kConsul{
    .system = "consul",
    .summary = "Consul servers, through each server's HTTP API",
    .asks =
        "GET /v1/agent/self (ACL: agent:read), /v1/operator/raft/configuration (operator:read) and "
        "/v1/agent/members for the LAN and WAN pools (node:read); with `locks`, /v1/kv (key:read) and "
        "/v1/session/info (session:read). "
        "The read check gets /v1/catalog/node (no permission). The write check sends a conditional DELETE of "
        "/v1/kv/quorumwatch/write-check over a second connection (key:write).",
    .metrics = kConsulFamilies,
    .read = read_consul,
    .programs = kConsulPrograms,
    .runbook_variables = add_consul_variables,
};

}  // namespace qw::probes
