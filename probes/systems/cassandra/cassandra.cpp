// Measures whether Cassandra nodes agree on the schema and on which nodes are up, and how stale reads at ONE
// are. Queries each node's local tables (permissions: kCassandra.asks). Only `staleness` and `write_check`
// write. Cannot see whether data differs between replicas, except for its own row.
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/balancers.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/cassandra/cassandra_gaps.hpp"
#include "probes/systems/cassandra/cassandra_identity.hpp"
#include "probes/systems/cassandra/cassandra_mutations.hpp"
#include "probes/systems/cassandra/cassandra_ranges.hpp"
#include "probes/systems/cassandra/cassandra_ring.hpp"
#include "probes/systems/cassandra/cassandra_staleness.hpp"
#include "probes/systems/cassandra/cassandra_write_check.hpp"

namespace qw::probes {
namespace {

struct CassandraOptions {
  Access access;
  Login login;
  std::string table;
  std::string clock_profile = "cassandra";
  bool write_check = false;
};

/// Reads the node's peers and gossip state, or adds a warning. Errors are those of the connection.
Task<Result<void>> query_ring_view(CassandraConnection& node, CassandraState& into, SteadyTime deadline) {
  const auto peers = co_await node.query("SELECT peer, peer_port, host_id FROM system.peers_v2", deadline);
  if (!peers) co_return std::unexpected(peers.error());
  into.has_listed_peers = peers->rows.has_value();
  if (peers->rows) into.peers = *peers->rows;
  // The node looks up the host name of each new peer for this table, whichever columns are selected.
  auto gossip = co_await node.query_without_overlap(
      "SELECT address, port, generation, heartbeat, status_with_port FROM system_views.gossip_info",
      deadline);
  if (!gossip && gossip.error().kind() != ErrorKind::timeout) co_return std::unexpected(gossip.error());

  if (gossip && gossip->rows && peers->rows) {
    into.gossip = std::move(*gossip->rows);
    co_return Result<void>();
  }
  const auto reason =
      gossip ? cql_gap_reason((peers->rows ? gossip->rows : peers->rows).error()) : GapReason::timeout;
  std::string text = "cannot read which peers this node considers down: ";
  text += gossip ? "this requires Cassandra 4.1 and GRANT SELECT ON system_views.gossip_info"
                 : "the query of system_views.gossip_info timed out; check the node's reverse DNS lookups";
  // Older versions have no such table, and nothing can be configured about that.
  into.other_facts.warnings.push_back(reason == GapReason::missing
                                          ? hint(text, node.name())
                                          : gap(GapPart::membership, reason, text, node.name()));
  co_return Result<void>();
}

class Cassandra final : public MemberProbe<CassandraConnection, CassandraState> {
 public:
  Cassandra(const ProbeContext& context, std::deque<CassandraConnection> members,
            const CassandraOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        clock_profile_(options.clock_profile),
        same_(options.access),
        staleness_(context.memory.keep<CassandraStaleness>(options.table, options.table)),
        identity_(context),
        ranges_(context.pool),
        write_check_(context, options.write_check),
        connection_check_(context, ConnectionCheck::pace(options.access.tls.enabled)) {}

 private:
  using NodeAnswer = Answer<CassandraState>;

  Task<Result<NodeAnswer>> query_member(CassandraConnection& node, bool /*is_confirmation*/,
                                        SteadyTime deadline) override {
    const auto local = co_await node.query(
        "SELECT host_id, schema_version, release_version, gossip_generation FROM system.local WHERE key = "
        "'local'",
        deadline);
    if (!local || !local->rows) co_return std::unexpected(local ? local->rows.error() : local.error());
    if (local->rows->empty()) co_return fail(ErrorKind::protocol, "system.local is empty");
    NodeAnswer answer{node.name(), local->times, {local->rows->front()}};
    if (answer.state.local["release_version"].starts_with("3."))
      co_return fail(ErrorKind::rejected,
                     "the node reports version 3: Cassandra 3 and managed services such as Amazon Keyspaces "
                     "are not supported because they do not expose each node's view of the cluster");
    co_return answer;
  }

  Task<void> query_details(CassandraConnection& node, NodeAnswer& answer,
                           OptionalRequests& requests) override {
    const auto time =
        co_await node.query("SELECT currentTimestamp() AS millis FROM system.local WHERE key = 'local'",
                            requests.next_deadline());
    if (!time) requests.failed(GapPart::clocks, "its time", time.error());
    if (time && !time->rows && cql_gap_reason(time->rows.error()) != GapReason::permission)
      requests.failed(GapPart::clocks, "its time", time->rows.error());
    if (time && time->rows && !time->rows->empty())
      time->add_timing(node.name(), "cql", parse_uint64(time->rows->front()["millis"]),
                       std::chrono::milliseconds(1), answer.state.other_facts);
    if (question().only.empty()) co_await mutations_.query(node, clock().steady(), requests);
    const auto view = co_await query_ring_view(node, answer.state, requests.next_deadline());
    if (!view) requests.failed(GapPart::membership, "its peers", view.error());
  }

  Result<void> check_address(CassandraConnection& node, const NodeAnswer& answer) override {
    return balancers_.observe(node, std::string(answer.state.local["host_id"]));
  }

  Facts read(std::span<const NodeAnswer> answers) override {
    Facts facts;
    facts.traits.clock_profile = clock_profile_;
    // Until gossip has convicted a dead node, requests can wait for it, for example to check a permission.
    // That takes about 20 s, of which the limit for an outage already covers 8.
    facts.traits.failover_time = std::chrono::seconds(15);
    for (const auto& answer : answers) {
      same_.observe(answer.member, answer.state.local["host_id"]);
      facts.append(Facts(answer.state.other_facts));
      if (const auto generation = answer.state.local["gossip_generation"]; !generation.empty())
        facts.processes.push_back(
            {.member = answer.member, .asked = answer.times, .run = sanitize(generation)});
    }
    add_cassandra_ring(answers, facts);
    return facts;
  }

  bool queries_cluster() const override { return staleness_->is_on(); }
  Task<void> query_cluster(std::span<const NodeAnswer> answers, Facts& into, SteadyTime deadline) override {
    std::vector<CassandraConnection*> nodes;
    for (const auto& answer : answers) nodes.push_back(&client_of(answer));
    return staleness_->poll(std::move(nodes), into, half_way(deadline), deadline);
  }

  Task<void> check_service(std::span<const NodeAnswer> answers, Facts& into, SteadyTime deadline) override {
    into.service.push_back(not_verified(Operation::read, "the monitoring role can read no replicated table"));
    mutations_.add_facts(into);
    co_await identity_.report(answers, size(), into);
    if (!answers.empty()) co_await ranges_.amend(client_of(answers.front()), into, half_way(deadline));

    std::vector<std::string> coordinators;
    for (const auto& answer : answers) coordinators.push_back(answer.member);
    const WriteCheck::Connect connect = [this](const std::string& node) -> WriteCheck::Write {
      return std::bind_front(&check_cassandra_write,
                             std::make_shared<CassandraConnection>(client_of(node).sibling("write check")));
    };
    co_await write_check_.run(WriteRoute::any_of(std::move(coordinators)), connect, into, deadline);

    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      return std::bind_front(
          &CassandraConnection::check_startup,
          std::make_shared<CassandraConnection>(client_of(name).sibling("connection check")));
    };
    co_await connection_check_.run(prepare, into, deadline);
  }

  void finish(Facts& facts, bool /*is_confirmation*/) override { same_.join(facts); }

  std::string clock_profile_;
  SameServer same_;
  Balancers balancers_;
  std::shared_ptr<CassandraStaleness> staleness_;
  CassandraIdentity identity_;
  CassandraMutations mutations_;
  CassandraRanges ranges_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
};

ProbeMaker read_cassandra(config::Fields& fields) {
  CassandraOptions options;
  options.access = read_access(fields, 9042, "CQL address of every node (default port 9042).");
  options.login = read_login(
      fields,
      "A role with LOGIN and with SELECT on system_views.gossip_info, if the nodes require authentication.");

  std::string table = "quorumwatch.staleness";
  const bool writes = fields.object(
      "staleness",
      "Write a row at QUORUM in each probe round and read it at ONE through each node. The table must exist; "
      "`quorumwatch probes cassandra` prints the statements that create it.",
      [&table](config::Fields& inner) {
        inner.optional("table", &table, "Table with the columns `id text PRIMARY KEY, n bigint`.");
        const auto parts = split(table, '.');
        inner.check("table", parts.size() == 2 && std::ranges::all_of(parts, is_label_name),
                    "expected KEYSPACE.TABLE, using only letters, digits and '_'");
      });
  if (writes) options.table = table;

  clock_profile_field(fields, options.clock_profile);
  options.write_check =
      write_check_field(fields, "replacing the row in `quorumwatch.write_check` at LOCAL_QUORUM");

  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    const auto tls = ProbeContext::tls(options.access.tls);
    if (!tls) return std::unexpected(tls.error());
    std::deque<CassandraConnection> members;
    for (const auto& address : options.access.members)
      members.emplace_back(context, address, *tls, options.login);
    return std::make_unique<Cassandra>(context, std::move(members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kCassandraFamilies[] = {
    &kCassandraSchemas,    &kCassandraOddSchema, &kCassandraReleases,           &kMembersDown,
    &kMembersUnseen,       &kCassandraGhosts,    &signals::kFailedReplacements, &kCassandraStale,
    &kCassandraQuorumWrite};

constexpr KnownProgram kCassandraPrograms[] = {
    {.program = "java",
     .argument = "org.apache.cassandra.service.CassandraDaemon",
     .probe_port = 9042,
     .complete = true,
     .advice =
         "Add the nodes on other hosts (`nodetool status` lists them), and a role if they require a login."},
};

}  // namespace

extern const ProbeKind kCassandra;
const ProbeKind kCassandra{
    .system = "cassandra",
    .summary = "Cassandra 4.0 to 5.0, through CQL",
    .asks =
        "system.local and system.peers_v2 (any role), and system_views.gossip_info and thread_pools (require "
        "SELECT); system_schema.keyspaces (any role) while several nodes are down; with "
        "`staleness`, SELECT and MODIFY on the staleness table. The write check uses a second connection, "
        "and needs MODIFY on its table.",
    .metrics = kCassandraFamilies,
    .read = read_cassandra,
    .programs = kCassandraPrograms,
};

}  // namespace qw::probes
