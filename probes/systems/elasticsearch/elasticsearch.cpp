// Measures which node is the master of an Elasticsearch or OpenSearch cluster and in which term, the voting
// configuration, write blocks, shards without a primary, replica lag and clocks.
// Sends each node only requests that it answers locally (permissions: kElasticsearch.asks). All others hang
// or fail while the master is lost, so they are left to the read and write checks.
// Cannot see why a master was elected, or a partition before the cluster's own checks have timed out.
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/base/error_codes.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/http_checks.hpp"
#include "probes/common/service/read_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/elasticsearch/elasticsearch_nodes.hpp"
#include "probes/systems/elasticsearch/elasticsearch_request.hpp"
#include "probes/systems/elasticsearch/elasticsearch_service.hpp"
#include "probes/systems/elasticsearch/elasticsearch_shards.hpp"

namespace qw::probes {
namespace elasticsearch {
namespace {

constexpr std::uint16_t kElasticsearchPort = 9200;

struct ElasticsearchOptions {
  Access access;
  Login login;
  config::SecretFile api_key;
  Nanoseconds shard_interval = std::chrono::seconds(15);
  std::string clock_profile = "default";
  bool read_check = true;
  bool write_check = false;
};

class Cluster final : public MemberProbe<HttpMember, Status> {
 public:
  Cluster(const ProbeContext& context, std::deque<HttpMember> members, const ElasticsearchOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        clock_profile_(options.clock_profile),
        same_(options.access, context.memory),
        nodes_(options.access.member_names(), context.memory),
        positions_(options.shard_interval),
        read_check_(context.clock, options.read_check),
        write_check_(context, options.write_check),
        connection_check_(context, ConnectionCheck::pace(options.access.tls.enabled)),
        held_(std::make_shared<HeldRequests>(context)) {}

 private:
  /// The cluster state does not identify the node that sent it, so the second request is needed for the claim
  /// too.
  Task<Result<Answer<Status>>> query_member(HttpMember& member, bool /*is_confirmation*/,
                                            SteadyTime deadline) override {
    auto state = co_await request_state(member, deadline);
    if (!state || nodes_.is_balancer(member.name())) held_->release(member.name());
    if (!state) co_return std::unexpected(state.error());
    held_->observe(member.name(), state->value.master + " " + std::to_string(state->value.nodes.size()));
    auto node = co_await request_node(member, deadline);
    if (!node) co_return std::unexpected(node.error());
    Status status{.cluster = std::move(state->value), .node = node->value, .clock = std::nullopt};
    if (node->value.time) {
      status.clock = ClockReading{.member = member.name(),
                                  .source = "elasticsearch",
                                  .asked = node->times,
                                  .local_sent = node->wall_sent,
                                  .local_received = node->wall_received,
                                  .remote = *node->value.time,
                                  .resolution = std::chrono::milliseconds(1)};
    }
    co_return Answer<Status>{member.name(), state->times, std::move(status)};
  }

  Task<Result<Reply<wire::elasticsearch::State>>> request_state(HttpMember& member, SteadyTime deadline) {
    namespace es = wire::elasticsearch;
    const auto without_local = es::state_path_without_local();
    const bool omits_local = omit_local_.contains(member.name());
    const std::string_view path = omits_local ? without_local : es::kStatePath;
    auto state = co_await request(member, path, &es::parse_state, deadline);
    // A version that has removed the parameter rejects the first request.
    if (!state && !omits_local && codes::http_status(state.error()) == 400U) {
      auto second = co_await request(member, without_local, &es::parse_state, deadline);
      if (second && second->value.deprecates_local) state = std::move(second);
    }
    if (state && state->value.deprecates_local) {
      omit_local_.insert(member.name());
    } else if (state) {
      omit_local_.erase(member.name());
    }
    co_return state;
  }

  Task<Result<Reply<wire::elasticsearch::Node>>> request_node(HttpMember& member, SteadyTime deadline) {
    namespace es = wire::elasticsearch;
    auto& next_try = next_pressure_request_[member.name()];
    if (clock().steady() >= next_try) {
      auto node = co_await request(member, es::kNodePath, &es::parse_node, deadline, held_.get());
      if (node || codes::http_status(node.error()) != 400U) co_return node;
      // The node may be upgraded.
      next_try = clock().steady() + std::chrono::hours(1);
    }
    const auto path = es::node_path_without_indexing_pressure();
    co_return co_await request(member, path, &es::parse_node, deadline, held_.get());
  }

  Facts read(Statuses answers) override {
    auto facts = nodes_.read(answers);
    facts.traits.clock_profile = clock_profile_;
    for (const auto& answer : answers)
      same_.observe(answer.member, nodes_.is_balancer(answer.member) ? answer.member : answer.state.node.id);
    return facts;
  }

  bool queries_cluster() const override { return true; }
  Task<void> query_cluster(Statuses answers, Facts& into, SteadyTime deadline) override {
    nodes_.add_cluster_facts(answers, into);
    const auto* const best = Nodes::find_best_informed(answers);
    if (best == nullptr || !best->state.cluster.recovered) co_return;
    co_await health_.poll(client_of(*best), *best, deadline);
    health_.add_readings(into);
    const auto data_nodes = find_data_nodes(answers, best->state.cluster.cluster_uuid);
    co_await positions_.poll(data_nodes, *held_, clock().steady(), deadline);
    positions_.add_facts(data_nodes, into);
  }

  Task<void> check_service(Statuses answers, Facts& into, SteadyTime deadline) override {
    std::vector<ReadCheck::Member> readers;
    std::vector<std::string> coordinators;
    std::set<std::string> clusters;
    std::vector<const Answer<Status>*> direct;
    for (const auto& answer : answers) {
      if (!nodes_.is_balancer(answer.member)) direct.push_back(&answer);
      // A node without a master has its own alert.
      const auto& cluster = answer.state.cluster;
      if (cluster.master.empty() || cluster.cluster_uuid.empty()) continue;
      readers.push_back({answer.member});
      coordinators.push_back(answer.member);
      if (clusters.insert(cluster.cluster_uuid).second)
        into.histories.push_back({.member = answer.member, .identity = cluster.cluster_uuid});
    }
    add_node_evidence(direct, health_.data_nodes(), into);

    const auto request = [this](const std::string& node, SteadyTime until) {
      return check_read(&client_of(node), until);
    };
    co_await read_check_.run(std::move(readers), request, into,
                             write_check_.is_enabled() ? half_way(deadline) : deadline);

    const WriteCheck::Connect connect = [this](const std::string& node) -> WriteCheck::Write {
      return std::bind_front(&check_write, client_of(node).sibling(), privileges_, held_);
    };
    co_await write_check_.run(WriteRoute::any_of(std::move(coordinators)), connect, into, deadline);

    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      return std::bind_front(&check_http_connection, client_of(name).clone(), "/");
    };
    co_await connection_check_.run(prepare, into, deadline);

    // Last, because it hangs with the master.
    if (clusters.size() != 1) co_return;
    co_await disks_.poll(find_data_nodes(answers, *clusters.begin()), *held_, clock().steady(),
                         half_way(deadline));
    disks_.add_facts(into);
  }

  /// A node without a master still reports its shards in their old roles.
  std::vector<HttpMember*> find_data_nodes(Statuses answers, const std::string& cluster_uuid) {
    std::vector<HttpMember*> found;
    std::set<std::string> seen;
    for (const auto& answer : answers) {
      const auto& status = answer.state;
      if (status.node.holds_data && !status.cluster.master.empty() &&
          status.cluster.cluster_uuid == cluster_uuid && !nodes_.is_balancer(answer.member) &&
          seen.insert(status.node.id).second)
        found.push_back(&client_of(answer));
    }
    return found;
  }

  void finish(Facts& facts, bool /*is_confirmation*/) override {
    health_.complete_claims(facts);
    same_.join(facts);
  }

  std::string clock_profile_;
  std::set<std::string> omit_local_;  ///< members whose version deprecates the parameter
  std::map<std::string, SteadyTime> next_pressure_request_;  ///< by member
  SameServer same_;
  Nodes nodes_;
  ShardHealth health_;
  ShardPositions positions_;
  ShardDisks disks_;
  ReadCheck read_check_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  std::shared_ptr<HeldRequests> held_;
  std::shared_ptr<WritePrivileges> privileges_ = std::make_shared<WritePrivileges>();
};

HttpMember::Token token_of(const ElasticsearchOptions& options) {
  const auto& key = options.api_key.value;
  if (key.empty()) return HttpMember::Token::basic(options.login.username, options.login.password.value);
  HttpMember::Token token("Authorization", Secret("ApiKey " + std::string(key.reveal())), {key});
  token.keys = "'api_key_file'";
  return token;
}

ProbeMaker read_options(config::Fields& fields) {
  ElasticsearchOptions options;
  options.access = read_http_access(fields, kElasticsearchPort,
                                    "HTTP address of every master-eligible node and of the data nodes "
                                    "(default port 9200). Do not use the address of a load balancer.");
  options.login = read_login(fields, "A user with the cluster privilege `monitor`, if security is enabled.");
  fields.optional("api_key_file", &options.api_key,
                  "The `encoded` value of an Elasticsearch API key, instead of `username`.");
  fields.check("api_key_file", options.api_key.source.empty() || options.login.username.empty(),
               "cannot be combined with 'username': remove one of them");
  fields.optional("shard_interval", &options.shard_interval,
                  "How often the data nodes are queried for the lag of their replica shards. `0s` disables "
                  "the query.");
  clock_profile_field(fields, options.clock_profile);
  options.read_check = read_check_field(fields, "a request that it forwards to the master");
  options.write_check =
      write_check_field(fields, "deleting an absent document from the index `quorumwatch-write-check`");
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access, token_of(options));
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Cluster>(context, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

void add_variables(RunbookVariables& variables) {
  add_curl(variables, "CURL");
  variables.add("ES_NODES", RunbookVariables::join(variables.addresses("members", kElasticsearchPort), " ",
                                                   variables.uses_tls() ? "https://" : "http://"));
}

constexpr const MetricFamily* kElasticsearchFamilies[]{
    &kAlarmActive, &kQuorumExpectedMembers, &kShardsLeaderless, &kShardsUnassigned, &kShardsWithoutReplica};

constexpr KnownProgram java_server(std::string_view main_class) {
  return {.program = "java",
          .argument = main_class,
          .probe_port = kElasticsearchPort,
          .complete = true,
          .advice =
              "Add the nodes on other hosts (GET /_cat/nodes lists them), and `tls` and an account if "
              "security is enabled."};
}
constexpr KnownProgram kPrograms[]{
    java_server("org.elasticsearch.bootstrap.Elasticsearch"),
    java_server("org.elasticsearch.server/org.elasticsearch.bootstrap.Elasticsearch"),  // as a Java module
    java_server("org.opensearch.bootstrap.OpenSearch"),
};

}  // namespace
}  // namespace elasticsearch

constexpr config::SystemAlias kElasticsearchAliases[] = {{.name = "opensearch"}};

extern const ProbeKind kElasticsearch;
const ProbeKind kElasticsearch{
    .system = "elasticsearch",
    .summary =
        "Elasticsearch 7 to 9 and OpenSearch 1 to 3 (alias `opensearch`), through each node's HTTP API",
    .asks =
        "GET /_cluster/state?local=true and /_nodes/_local/stats on every node, and "
        "/_cluster/health?local=true on the master when the cluster state has changed (cluster privilege "
        "`monitor`; no index privileges). GET /_cluster/settings every 10 minutes, for the disk watermark. "
        "The read check gets /_cluster/health. The write check deletes an "
        "absent document over a second connection (privilege `delete` on quorumwatch-write-check).",
    .metrics = elasticsearch::kElasticsearchFamilies,
    .read = elasticsearch::read_options,
    .programs = elasticsearch::kPrograms,
    .runbook_variables = elasticsearch::add_variables,
    .aliases = kElasticsearchAliases,
};

}  // namespace qw::probes
