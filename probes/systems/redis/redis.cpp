// Measures which Redis node leads, how far its replicas are behind, how far two histories have diverged, whom
// each Sentinel takes for the master and whether it could fail over; round trip and clock of each server from
// the same replies.
// Asks one pipeline of PING, TIME, ROLE and INFO of each data node, and of PING, SENTINEL MASTER, SENTINEL
// CKQUORUM and INFO of each Sentinel, each on its own address (RESP2; permissions: kRedis.asks). It changes
// nothing, not even on its own connection, which a proxy may share with others.
// Of a Redis Cluster it asks every node that the members know. Only the lock canary and the write check
// write. Cannot see what clients were told, and writes that were lost before we looked.
#include <fmt/format.h>

#include <list>
#include <set>

#include "daemon/core/model/managed_services.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/login/aws_tokens.hpp"
#include "probes/common/members/check_reserve.hpp"
#include "probes/common/members/remembered_members.hpp"
#include "probes/common/runbook_sides.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/probe.hpp"
#include "probes/systems/redis/redis_attempts.hpp"
#include "probes/systems/redis/redis_cluster.hpp"
#include "probes/systems/redis/redis_directory.hpp"
#include "probes/systems/redis/redis_events.hpp"
#include "probes/systems/redis/redis_facts.hpp"
#include "probes/systems/redis/redis_group.hpp"
#include "probes/systems/redis/redis_list.hpp"
#include "probes/systems/redis/redis_locks.hpp"
#include "probes/systems/redis/redis_options.hpp"
#include "probes/systems/redis/redis_requirements.hpp"
#include "probes/systems/redis/redis_service.hpp"
#include "probes/systems/redis/redis_settings.hpp"
#include "probes/systems/redis/redis_stream.hpp"
#include "probes/systems/redis/redis_warnings.hpp"
#include "probes/systems/redis/redis_write_check.hpp"

namespace qw::probes {
namespace {

/// What is kept about the target across a change of members.
struct RedisTargetState {
  RedisTargetState(const ProbeContext& context, const RedisOptions& options);

  /// Holds RedisGroup's state, which must also outlast the changes that a Redis Cluster reports.
  ProbeMemory group_memory = ProbeMemory::for_new_target();
  RedisCluster cluster;
  RedisDirectory directory;
  SentinelAttempts attempts;
  RedisService service;
  Locks locks;
  std::vector<RedisStream> streams;
  std::list<RedisList> lists;
  std::list<RedisEvents> events;
};

class RedisProbe final : public Probe {
 public:
  RedisProbe(const ProbeContext& context, const RedisOptions& options,
             const std::shared_ptr<net::TlsContext>& tls);
  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override;

 private:
  struct Server {
    std::string name;
    RedisConnection connection;
    std::string master = {};  ///< of a Sentinel: the name to ask for; empty until it is known
    std::optional<Warning> warning = std::nullopt;
    std::shared_ptr<RedisWrites> writes = nullptr;  ///< of a data node
    RedisSettings settings = {};
    bool is_managed = is_managed_endpoint(name);
  };
  Task<std::vector<RedisResponse>> ask_servers(Question question, SteadyTime deadline);
  Facts read(std::vector<RedisResponse> said);
  Task<void> ask_keys(Facts& facts, SteadyTime deadline);
  Task<void> check_service(const std::vector<RedisResponse>& responses, Facts& facts, SteadyTime deadline);
  void set_failover_time(const std::vector<RedisResponse>& responses, Traits& traits) const;
  Server& node_named(const std::string& name) { return *std::ranges::find(nodes_, name, &Server::name); }
  void add_node(const net::HostPort& address);
  std::vector<std::string> follow_cluster();
  Task<void> recall_nodes(const std::vector<RedisResponse>& responses);
  void remember_nodes(Facts& facts);
  RedisLocks::Master master_of(std::string_view key, const Facts& facts);
  RedisLocks::Master master_of_queue(std::string_view type, const RedisKey& key, Facts& facts);
  bool reads_messages() const {
    return !options_.streams.empty() || !options_.lists.empty() || !options_.events.empty();
  }
  Task<RedisResponse> add_settings(Server& server, Task<RedisResponse> poll, const Question& question,
                                   SteadyTime deadline);
  Task<RedisResponse> ask_node(Server& node, SteadyTime deadline);
  Task<RedisResponse> ask_sentinel(Server& sentinel, SteadyTime deadline);
  Task<RedisResponse> ask_for_master(Server& sentinel, SteadyTime deadline);
  Task<void> ask_quorum(Server& sentinel, RedisSentinelState& said, SteadyTime deadline);
  Task<void> list_replicas(Server& sentinel, wire::SentinelMaster master, SteadyTime deadline);
  RedisResponse no_answer(const Server& server, SteadyTime since, const Error& error) const;

  net::Net& net_;
  const Clock& clock_;
  RedisOptions options_;
  CheckReserve reserve_;
  std::shared_ptr<net::TlsContext> tls_;
  std::shared_ptr<LoginTokens> tokens_;  ///< null without `aws_iam`
  std::string sentinel_master_;          ///< as configured; empty: it is not
  std::list<Server> nodes_;
  std::list<Server> sentinels_;
  std::shared_ptr<RedisTargetState> kept_;
  RedisGroup group_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  RememberedMembers remembered_;
  RedisCluster& cluster_ = kept_->cluster;
  bool has_polled_ = false;
  std::set<net::HostPort> found_;  ///< those of `nodes_` that the cluster named
};

RedisGroup::Options group_of(const RedisOptions& options) {
  RedisGroup::Options group;
  // With the port, so that a node and a Sentinel on one host are two members.
  for (const auto& address : options.nodes) group.members.push_back(address.print());
  for (const auto& address : options.sentinel_nodes) group.members.push_back(address.print());
  group.sentinel_master = options.sentinel_master.value_or("");
  group.has_sentinels = options.has_sentinels;
  group.finds_members = options.finds_members || options.finds_sentinels || options.only_sentinels;
  group.clock_profile = options.clock_profile;
  return group;
}

std::set<std::string> data_node_names(const RedisOptions& options) {
  std::set<std::string> members;
  for (const auto& address : options.nodes) members.insert(address.print());
  return members;
}

RedisCluster::Shards shards_of(const RedisOptions& options) {
  using enum RedisCluster::Shards;
  return options.shards == "all" ? all : options.shards == "given" ? given : automatic;
}

RedisTargetState::RedisTargetState(const ProbeContext& context, const RedisOptions& options)
    : cluster(shards_of(options)), service(context.clock), locks(context, options.locks) {
  for (const auto& key : options.streams) streams.emplace_back(key, options.queues);
  for (const auto& key : options.lists) lists.emplace_back(context, key, options.queues);
  for (const auto& one : options.events) events.emplace_back(context, one);
}

RedisProbe::RedisProbe(const ProbeContext& context, const RedisOptions& options,
                       const std::shared_ptr<net::TlsContext>& tls)
    : net_(context.net),
      clock_(context.clock),
      options_(options),
      tls_(tls),
      tokens_(make_aws_tokens(context, options.aws_iam,
                              elasticache_signer(options.aws_iam.region, options.username, options.cache_name,
                                                 options.serverless))),
      sentinel_master_(options.sentinel_master.value_or("")),
      kept_(context.memory.keep<RedisTargetState>("", context, options)),
      group_(group_of(options), kept_->group_memory),
      write_check_(context, options.write_check),
      connection_check_(context, ConnectionCheck::pace(tls != nullptr), &ConnectionCheck::is_leader),
      remembered_(context, group_of(options).members) {
  for (const auto& address : options.nodes) add_node(address);
  follow_cluster();  // holds the state of discovered nodes before the previous probe releases it
  for (const auto& address : options.sentinel_nodes) {
    sentinels_.push_back({address.print(),
                          RedisConnection(context.net, context.clock, address, tls,
                                          {options.sentinel_username, options.sentinel_password.value}),
                          sentinel_master_});
  }
}

Task<Result<Facts>> RedisProbe::ask(Question question, SteadyTime deadline) {
  if (!std::exchange(has_polled_, true)) {
    cluster_.set_members(data_node_names(options_));
    kept_->directory.keep_only(options_.sentinel_nodes);
    kept_->group_memory.prune();
  }
  const bool second_look = !question.only.empty();
  // A node that hangs must leave time for the keys.
  const bool with_keys = !second_look && (kept_->locks.any() || reads_messages());
  auto soon = with_keys ? clock_.steady() + (deadline - clock_.steady()) / 2 : deadline;
  if (!second_look && !with_keys) soon = reserve_.members_deadline(clock_.steady(), deadline);
  if (question.fresh_since) cluster_.expire_lists(*question.fresh_since);
  auto said = co_await ask_servers(question, soon);
  if (!second_look) reserve_.observe(clock_.steady(), soon);
  bool complete = true;
  if (!second_look) {
    cluster_.learn(said, clock_.steady());
    co_await recall_nodes(said);
    auto found = follow_cluster();
    complete = found.empty() || clock_.steady() < soon;
    if (!found.empty() && complete) {
      question.only = std::move(found);
      auto more = co_await ask_servers(question, soon);
      std::ranges::move(more, std::back_inserter(said));
      cluster_.learn(said, clock_.steady());
    }
  }
  kept_->attempts.amend(said, clock_.steady());
  Facts facts = read(said);
  cluster_.amend(facts, second_look);
  // Who leads a shard is not known while some of its nodes have not been asked.
  if (!complete) {
    for (auto& claim : facts.claims)
      claim.claim = claim.claim == Claim::leader ? Claim::leader : Claim::unknown;
  }
  if (with_keys && !facts.claims.empty()) co_await ask_keys(facts, deadline);
  set_failover_time(said, facts.traits);
  facts.traits.lists_all_consumers = true;
  if (question.risks) add_redis_requirements(said, options_, facts);
  if (!second_look && !options_.finds_sentinels)
    warn_of_unlisted_sentinels(said, options_.sentinel_nodes.size(), facts);
  if (!second_look) co_await check_service(said, facts, deadline);
  if (!second_look) remember_nodes(facts);
  co_return facts;
}

void RedisProbe::set_failover_time(const std::vector<RedisResponse>& responses, Traits& traits) const {
  const auto is_clustered = [](const RedisResponse& response) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    return node != nullptr && node->info.clustered;
  };
  const bool is_managed = tokens_ || (!nodes_.empty() && std::ranges::all_of(nodes_, &Server::is_managed));
  if (options_.failover_time > Nanoseconds{}) {
    traits.failover_time = traits.external_failover_time = options_.failover_time;
  } else if (options_.write_check && !options_.has_sentinels && !is_managed &&
             std::ranges::none_of(responses, is_clustered)) {
    // An operator leaves no trace on the servers, so only the write check assumes that there is none.
    traits.failover_time = Nanoseconds{};
  }
  if (is_managed) mark_managed_service(nodes_.size(), traits);
}

Task<void> RedisProbe::check_service(const std::vector<RedisResponse>& responses, Facts& facts,
                                     SteadyTime deadline) {
  const auto connection_of = [this](const std::string& name) -> RedisConnection& {
    return node_named(name).connection;
  };
  co_await kept_->service.add_facts(responses, connection_of, facts, deadline);

  const WriteCheck::Connect connect = [this](const std::string& master) -> WriteCheck::Write {
    const auto& node = node_named(master);
    return std::bind_front(&check_redis_write,
                           std::make_shared<RedisConnection>(node.connection.sibling("write check")),
                           node.writes);
  };
  co_await write_check_.run(WriteRoute::shard_leaders(), connect, facts, deadline);

  const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
    const auto node = std::ranges::find(nodes_, name, &Server::name);
    if (node == nodes_.end()) return {};
    return std::bind_front(&check_redis_connection,
                           std::make_shared<RedisConnection>(node->connection.sibling("connection check")));
  };
  co_await connection_check_.run(prepare, facts, deadline);
}

Task<void> RedisProbe::ask_keys(Facts& facts, SteadyTime deadline) {
  RedisLocks store([&](std::string_view key) { return master_of(key, facts); }, options_.locks.database);
  if (kept_->locks.any()) co_await kept_->locks.query(store, clock_, facts, deadline);
  for (auto& stream : kept_->streams) {
    const auto master = master_of_queue("stream", stream.key(), facts);
    if (master.connection != nullptr) co_await stream.query(master.name, *master.connection, facts, deadline);
  }
  for (auto& list : kept_->lists) {
    const auto master = master_of_queue("list", list.key(), facts);
    if (master.connection != nullptr) co_await list.query(master.name, *master.connection, facts, deadline);
  }
  auto left = std::ssize(kept_->events);
  for (auto& stream : kept_->events) {
    const auto now = clock_.steady();
    co_await stream.read(master_of(stream.key().key, facts).connection, facts,
                         now + (deadline - now) / left--);
  }
}

Task<std::vector<RedisResponse>> RedisProbe::ask_servers(Question question, SteadyTime deadline) {
  // One member may answer for another name of the same server.
  const auto wanted = [&](const Server& server) {
    return question.includes(server.name) || question.includes(group_.server_of(server.name));
  };
  std::vector<Task<RedisResponse>> asked;
  for (Server& node : nodes_) {
    if (wanted(node)) asked.push_back(add_settings(node, ask_node(node, deadline), question, deadline));
  }
  for (Server& sentinel : sentinels_) {
    if (wanted(sentinel))
      asked.push_back(add_settings(sentinel, ask_sentinel(sentinel, deadline), question, deadline));
  }
  co_return co_await async::all(std::move(asked));
}

Facts RedisProbe::read(std::vector<RedisResponse> said) {
  std::erase_if(said, [this](const RedisResponse& one) {
    return !group_.has(std::visit([](const auto& any) { return any.member; }, one));
  });
  for (const Server& node : nodes_) group_.reached(node.name, node.connection.peer());
  Facts facts = group_.read(std::move(said), cluster_.is_whole());
  for (auto* const servers : {&nodes_, &sentinels_}) {
    for (Server& server : *servers) {
      if (server.warning) facts.warnings.push_back(*std::exchange(server.warning, std::nullopt));
    }
  }
  return facts;
}

void RedisProbe::add_node(const net::HostPort& address) {
  nodes_.push_back({address.print(), RedisConnection(net_, clock_, address, tls_,
                                                     {options_.username, options_.password.value, tokens_})});
  nodes_.back().writes = kept_->group_memory.keep<RedisWrites>(address.print());
  if (reads_messages()) nodes_.back().connection.allow_large_replies();
}

/// The stored addresses are used only while no configured member can name the current ones.
Task<void> RedisProbe::recall_nodes(const std::vector<RedisResponse>& responses) {
  const auto stored = co_await remembered_.recall();
  if (cluster_.has_listing() || kept_->directory.has_listing()) co_return;
  const auto is_configured_and_up = [this](const RedisResponse& response) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    return node != nullptr && !node->loading &&
           std::ranges::count(options_.nodes, node->member, &net::HostPort::print) > 0;
  };
  // A member that responds without a listing is no longer part of a cluster.
  if (std::ranges::any_of(responses, is_configured_and_up)) {
    cluster_.recall({});
    co_return;
  }
  std::set<net::HostPort> nodes;
  for (const auto& text : stored) {
    if (const auto address = net::HostPort::parse(text)) nodes.insert(*address);
  }
  if (nodes.empty()) co_return;
  if (options_.only_sentinels) {
    kept_->directory.recall(std::move(nodes));
  } else {
    cluster_.recall(std::move(nodes));
  }
}

void RedisProbe::remember_nodes(Facts& facts) {
  if (facts.claims.empty() || (!cluster_.has_listing() && !kept_->directory.has_listing())) return;
  std::vector<std::string> addresses;
  addresses.reserve(found_.size());
  for (const auto& address : found_) addresses.push_back(address.print());
  remembered_.remember(addresses, facts);
}

/// Makes the nodes that the cluster has now the ones that are asked, and returns those that are new.
std::vector<std::string> RedisProbe::follow_cluster() {
  if (!options_.only_sentinels && cluster_.found() == found_) return {};
  auto found = options_.only_sentinels ? kept_->directory.nodes() : cluster_.found();
  // Until the first poll, the cluster may list a node that has since become a configured member.
  for (const auto& address : options_.nodes) found.erase(address);
  for (const auto& address : options_.sentinel_nodes) found.erase(address);
  if (options_.only_sentinels && found == found_) return {};
  for (const auto& address : found_) {
    if (!found.contains(address))
      nodes_.remove_if([name = address.print()](const Server& node) { return node.name == name; });
  }
  auto members = group_of(options_);
  std::erase_if(members.members, [this](const auto& member) { return cluster_.is_entrance(member); });
  std::vector<std::string> added;
  for (const auto& address : found) {
    members.members.push_back(address.print());
    if (found_.contains(address)) continue;
    add_node(address);
    added.push_back(address.print());
  }
  found_ = std::move(found);
  group_ = RedisGroup(std::move(members), kept_->group_memory);
  kept_->group_memory.prune();
  return added;
}

/// Nobody while two lead: what the canary wrote to the older one would be writes that diverge.
RedisLocks::Master RedisProbe::master_of(std::string_view key, const Facts& facts) {
  const auto shard = cluster_.shard_with(key);
  const auto leads = [&](const LeadershipClaim& claim) {
    return claim.claim == Claim::leader && claim.scope == shard;
  };
  if (std::ranges::count_if(facts.claims, leads) != 1) return {};
  const auto& name = std::ranges::find_if(facts.claims, leads)->member;
  return {name, &std::ranges::find(nodes_, name, &Server::name)->connection};
}

/// As master_of(), with a warning if there is none.
RedisLocks::Master RedisProbe::master_of_queue(std::string_view type, const RedisKey& key, Facts& facts) {
  auto master = master_of(key.key, facts);
  if (master.connection == nullptr)
    facts.warnings.push_back(
        gap(GapPart::queues, GapReason::unavailable,
            fmt::format("the {} {} is not monitored: its key has no reachable master, or more than one", type,
                        key.name())));
  return master;
}

Task<RedisResponse> RedisProbe::add_settings(Server& server, Task<RedisResponse> poll,
                                             const Question& question, SteadyTime deadline) {
  auto response = co_await std::move(poll);
  if (!question.risks) co_return response;
  if (auto* const node = std::get_if<RedisNodeState>(&response)) {
    co_await server.settings.query(server.connection, question, *node, deadline);
    if (!node->min_replicas) node->min_replicas = options_.min_replicas_to_write;
    if (!node->saves) node->saves = options_.saves_snapshots;
    if (options_.has_sentinels)
      co_await server.settings.check_commands(server.connection, question, *node, deadline);
  }
  if (auto* const sentinel = std::get_if<RedisSentinelState>(&response))
    co_await server.settings.query(server.connection, question, *sentinel, deadline);
  co_return response;
}

Task<RedisResponse> RedisProbe::ask_node(Server& node, SteadyTime deadline) {
  const SteadyTime since = clock_.steady();
  if (const auto ip = cluster_.announced_ips().find(node.name); ip != cluster_.announced_ips().end())
    node.connection.fall_back_to(ip->second, options_.tls);
  const auto own_writes = std::exchange(node.writes->changes, 0);
  node.connection.allow_renewal(connection_check_.has_connected(node.name));
  const auto& pipeline = node_pipeline();
  const auto exchange = co_await node.connection.exchange(pipeline, deadline);
  if (!exchange) co_return no_answer(node, since, exchange.error());
  node.warning = find_missing_rights(node.name, node.connection.username(), pipeline, *exchange);
  auto said = read_node(node.name, *exchange);
  // Whoever was refused logs in again next time: the password may have been set or changed since.
  if (std::holds_alternative<Unanswered>(said)) node.connection.close();
  if (auto* const known = std::get_if<RedisNodeState>(&said)) {
    known->own_writes = own_writes;
    node.is_managed |= known->info.managed;
    known->is_checked = options_.write_check;
    node.writes->has_aof = known->info.has_aof;
    co_await cluster_.query(node.connection, *known, deadline);
  }
  co_return said;
}

Task<RedisResponse> RedisProbe::ask_sentinel(Server& sentinel, SteadyTime deadline) {
  auto said = co_await ask_for_master(sentinel, deadline);
  const auto* const known = std::get_if<RedisSentinelState>(&said);
  if (!known || known->master || sentinel.master.empty()) co_return said;
  // The master may be watched under another name by now.
  const auto renamed = group_.find_renamed(*known);
  sentinel.master = renamed.value_or(sentinel_master_);
  if (renamed) said = co_await ask_for_master(sentinel, deadline);
  co_return said;
}

Task<RedisResponse> RedisProbe::ask_for_master(Server& sentinel, SteadyTime deadline) {
  const SteadyTime since = clock_.steady();
  const RedisPipeline pipeline = sentinel_pipeline(sentinel.master);
  const auto exchange = co_await sentinel.connection.exchange(pipeline, deadline);
  if (!exchange) co_return no_answer(sentinel, since, exchange.error());
  sentinel.warning = find_missing_rights(sentinel.name, sentinel.connection.username(), pipeline, *exchange);
  auto said = read_sentinel(sentinel.name, sentinel.master, *exchange);
  if (std::holds_alternative<Unanswered>(said)) sentinel.connection.close();
  auto* const known = std::get_if<RedisSentinelState>(&said);
  if (known && known->master && sentinel.master.empty()) co_await ask_quorum(sentinel, *known, deadline);
  if (known && known->master && options_.only_sentinels)
    co_await list_replicas(sentinel, *known->master, deadline);
  co_return said;
}

Task<void> RedisProbe::list_replicas(Server& sentinel, wire::SentinelMaster master, SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"SENTINEL", "REPLICAS", master.name});
  const auto exchange = co_await sentinel.connection.exchange(pipeline, deadline);
  if (!exchange) co_return;
  kept_->directory.update(sentinel.name, master, exchange->value(0));
  if (!exchange->value(0).is(wire::RespValue::Kind::error)) co_return;
  sentinel.warning = gap(
      GapPart::membership, GapReason::permission,
      "the Sentinel does not list the replicas: grant +sentinel|replicas, or set 'members'", sentinel.name);
}

/// CKQUORUM wants a name, which a Sentinel that was asked for all its masters has only now given.
Task<void> RedisProbe::ask_quorum(Server& sentinel, RedisSentinelState& said, SteadyTime deadline) {
  const RedisPipeline pipeline = quorum_pipeline(said.master->name);
  const auto exchange = co_await sentinel.connection.exchange(pipeline, deadline);
  if (!exchange) co_return;
  said.quorum = wire::read_sentinel_quorum(exchange->value(0));
  auto missing = find_missing_rights(sentinel.name, sentinel.connection.username(), pipeline, *exchange);
  if (missing) sentinel.warning = std::move(missing);
}

RedisResponse RedisProbe::no_answer(const Server& server, SteadyTime since, const Error& error) const {
  return Unanswered{server.name, {since, clock_.steady()}, error};
}

ProbeMaker read(config::Fields& fields) {
  const auto options = read_redis_options(fields);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto tls = context.tls(options.tls);
    if (!tls) return std::unexpected(tls.error());
    return std::make_unique<RedisProbe>(context, options, *tls);
  };
  return with_certificates(options.tls, make);
}

std::span<const MetricFamily* const> redis_families() {
  static const auto kAll = [] {
    std::vector<const MetricFamily*> all{&kSentinelTilt,       &kSentinelQuorum,    &kSentinelQuorumReachable,
                                         &kSentinelMasterDown, &kSlotsUnserved,     &kLockCanaryAttempts,
                                         &kLockCanaryFailures, &kLockCanarySeconds, &kLockCanaryUp,
                                         &kLockUnreadable,     &kRedisFailedNodes,  &kRedisShardReplicas,
                                         &kRefusedWrites};
    all.insert(all.end(), event_families().begin(), event_families().end());
    return all;
  }();
  return kAll;
}

constexpr std::string_view kSentinelLineage = "sentinel:";

const LeadershipClaim* find_sentinel_claim(const RunbookVariables& variables, const net::HostPort& address) {
  if (variables.round() == nullptr) return nullptr;
  for (const auto& claim : variables.round()->facts->claims) {
    if (claim.tenure.lineage.starts_with(kSentinelLineage) &&
        variables.address_of(claim.member, 0) == std::vector{address})
      return &claim;
  }
  return nullptr;
}

/// Repairs query the first Sentinel, so one with the newest configuration comes first.
RunbookVariables::Addresses find_runbook_sentinels(const RunbookVariables& variables) {
  if (!variables.has_key("sentinels")) return {};
  constexpr std::uint16_t kDefaultPort = 26379;
  auto all = variables.addresses("sentinels", kDefaultPort);
  if (variables.values("sentinels").empty()) {
    std::erase_if(all, [&](const auto& one) {
      return one.port != kDefaultPort && find_sentinel_claim(variables, one) == nullptr;
    });
  }
  const auto newest = std::ranges::max_element(all, {}, [&](const auto& one) {
    const auto* claim = find_sentinel_claim(variables, one);
    return claim != nullptr ? claim->tenure.epoch : std::nullopt;
  });
  if (newest != all.end()) std::iter_swap(all.begin(), newest);
  return all;
}

std::string_view find_runbook_master_name(const RunbookVariables& variables) {
  if (variables.round() != nullptr) {
    for (const auto& claim : variables.round()->facts->claims) {
      const std::string_view lineage = claim.tenure.lineage;
      if (lineage.starts_with(kSentinelLineage)) return lineage.substr(kSentinelLineage.size());
    }
  }
  return variables.value("sentinel_master");
}

/// Outside database 0, a queue is named dbNUMBER/KEY.
void add_redis_queue(RunbookVariables& variables) {
  auto key = variables.label("topic");
  std::string_view database = "0";
  const auto end = key.find_first_not_of("0123456789", 2);
  if (key.starts_with("db") && end > 2 && end != std::string_view::npos && key[end] == '/') {
    database = key.substr(2, end - 2);
    key.remove_prefix(end + 1);
  }
  variables.add("REDIS_DB", database);
  variables.add("REDIS_KEY", key);
  variables.add("REDIS_GROUP", variables.label("consumer_group"));
}

/// redis-cli 7.0 cannot parse an IPv6 address in a URL, and Sentinels have their own login.
void add_redis_cli(RunbookVariables& variables, const RunbookVariables::Addresses& sentinels, bool ipv6) {
  std::string options;
  if (variables.has_key("tls")) {
    options = " --tls" + variables.path_option("--cacert", "tls.ca_file") +
              variables.path_option("--cert", "tls.cert_file") +
              variables.path_option("--key", "tls.key_file");
    if (variables.has_key("tls.server_name"))
      options += " --sni " + shell_quote(variables.value("tls.server_name"));
    if (variables.skips_verification()) options += " --insecure";
  }
  if (variables.has_key("username") || variables.has_key("sentinel_username"))
    options += R"( ${REDIS_USER:+--user "$REDIS_USER"})";
  variables.add_user("REDIS_USER", "username");
  variables.add_secret("REDISCLI_AUTH", "password_file");
  std::string before;
  if (ipv6 || RunbookVariables::join(sentinels).contains('[')) {
    before +=
        R"(  if [ "$1" = -u ]; then h=${2#redis://}; p=${h##*:}; h=${h%:*}; h=${h#\[}; shift 2; set -- -h "${h%\]}" -p "$p" "$@"; fi)"
        "\n";
  }
  if (!sentinels.empty() && variables.uses("SENTINELS") &&
      (variables.has_key("password_file") || variables.has_key("sentinel_password_file"))) {
    variables.add_user("SENTINEL_USER", "sentinel_username");
    variables.add_secret("SENTINEL_AUTH", "sentinel_password_file");
    before =
        R"(  case " $SENTINELS " in *" ${2#redis://} "*) export REDIS_USER="${SENTINEL_USER-}" REDISCLI_AUTH="${SENTINEL_AUTH-}" ;; esac)"
        "\n"
        R"(  [ -n "${REDISCLI_AUTH-}" ] || unset REDISCLI_AUTH)"
        "\n" +
        before;
  }
  variables.add_command(
      "REDIS_CLI", "redis-cli",
      options.empty() && before.empty() ? "" : fmt::format(R"({}  redis-cli{} "$@")", before, options));
}

void add_redis_variables(RunbookVariables& variables) {
  if (!variables.uses("REDIS_CLI")) return;
  const auto sentinels = find_runbook_sentinels(variables);
  auto nodes = variables.addresses("members", 6379);
  std::erase_if(nodes, [&](const auto& one) { return std::ranges::find(sentinels, one) != sentinels.end(); });
  variables.add("REDIS_NODES", RunbookVariables::join(nodes));
  variables.add("REDIS_MEMBER", RunbookVariables::join(variables.member(6379)));
  variables.add("REDIS_LEADER", RunbookVariables::join(variables.leader()));
  add_side_variables(variables, "REDIS", [](const auto& side) { return RunbookVariables::join(side); });
  variables.add("SENTINELS", RunbookVariables::join(sentinels));
  variables.add("SENTINEL_MASTER", find_runbook_master_name(variables));
  add_redis_queue(variables);
  add_redis_cli(variables, sentinels, RunbookVariables::join(nodes).contains('['));
}

}  // namespace

constexpr config::SystemAlias kRedisAliases[] = {{.name = "valkey"}, {.name = "keydb"}};

extern const ProbeKind kRedis;
const ProbeKind kRedis{
    .system = "redis",
    .summary =
        "Redis 6 to 8, Valkey and compatible servers: replication with or without Sentinels, and Redis "
        "Cluster.",
    .asks =
        "PING, TIME, ROLE and INFO on each data node (ACL: +ping +time +role +info). PING, INFO, SENTINEL "
        "MASTERS and CKQUORUM on each Sentinel (ACL: +ping +info +sentinel|masters +sentinel|ckquorum); "
        "MASTER replaces MASTERS if sentinel_master is set (+sentinel|master), and REPLICAS is added without "
        "members "
        "(+sentinel|replicas). CLUSTER INFO and NODES in a "
        "Redis Cluster (+cluster|info +cluster|nodes). TYPE, PTTL and GET or HKEYS for each lock. XINFO, "
        "XPENDING and XRANGE for each stream. LLEN and LINDEX for each list. SELECT for keys outside "
        "database 0. The write check sends SET over a second connection (+set on its keys). "
        "Optionally, for ok-to-stop: SENTINEL REPLICAS, and CONFIG GET of save and min-replicas-to-write if "
        "the account already has full access.",
    .metrics = redis_families(),
    .read = &read,
    .runbook_variables = add_redis_variables,
    .aliases = kRedisAliases,
};

}  // namespace qw::probes
