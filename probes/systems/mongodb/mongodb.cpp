// Measures the primary, elections, voters, lag and majority commits of MongoDB replica sets and shards.
// Sends `hello` to every member, and the commands in kMongodb.asks where the user has the privileges.
// Also reports restarts, the replica set's ID, blocked writes and lost writes. The optional write check
// appends a no-op to the oplog. Cannot see which writes a rollback discarded, or the state of chunk
// migrations.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/balancers.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/mongodb/mongodb_facts.hpp"
#include "probes/systems/mongodb/mongodb_failing_writes.hpp"
#include "probes/systems/mongodb/mongodb_horizons.hpp"
#include "probes/systems/mongodb/mongodb_lost_writes.hpp"
#include "probes/systems/mongodb/mongodb_member.hpp"
#include "probes/systems/mongodb/mongodb_options.hpp"
#include "probes/systems/mongodb/mongodb_requirements.hpp"
#include "probes/systems/mongodb/mongodb_service.hpp"
#include "probes/systems/mongodb/mongodb_shards.hpp"
#include "probes/systems/mongodb/mongodb_warnings.hpp"
#include "probes/systems/mongodb/mongodb_write_check.hpp"

namespace qw::probes {
namespace {

Task<Result<void>> check_mongo_connection(std::shared_ptr<MongoConnection> connection, SteadyTime deadline) {
  const auto reply = co_await connection->hello(deadline);
  connection->close();
  co_return reply ? Result<void>() : std::unexpected(reply.error());
}

class Mongodb final : public Probe {
 public:
  Mongodb(const ProbeContext& context, MongoOptions options, std::shared_ptr<net::TlsContext> tls)
      : context_(context),
        options_(std::move(options)),
        tls_(std::move(tls)),
        kept_(context.memory.keep<Kept>()),
        lost_writes_(context.memory.keep<MongoLostWrites>("", context)),
        same_(options_.access, context.memory),
        write_check_(context, options_.write_check),
        connection_check_(context, ConnectionCheck::pace(/*is_costly=*/true), &ConnectionCheck::is_leader) {
    for (const auto& address : options_.access.members) add_server(address).configured = true;
    update_servers();
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool first_poll = question.only.empty();
    const auto last_start = deadline - (deadline - context_.clock.steady()) / 4;
    Replies replies;
    std::vector<Warning> warnings;
    // Routers name the shards' members, and those name the hidden ones. Later rounds need only one pass.
    for (int pass = 0; pass < 3; ++pass) {
      co_await poll_remaining(question, replies, deadline);
      kept_->horizons.use_internal_names(replies.reports);
      if (!first_poll || !kept_->sharded) break;
      kept_->shards.observe(replies.reports);
      warnings = update_servers();
      if (context_.clock.steady() > last_start) break;
    }
    // Clients cannot reach the shards without a router, so the target is down.
    const auto is_configured = [this](const auto& reply) { return is_configured_member(reply.member); };
    if (first_poll && std::ranges::none_of(replies.reports, is_configured)) {
      replies.reports.clear();
      std::erase_if(replies.unanswered, std::not_fn(is_configured));
    }

    std::set<std::string> names;
    for (const auto& [name, server] : servers_) names.insert(name);
    kept_->facts.keep_only(names);
    auto facts = kept_->facts.read(replies.reports);
    facts.traits.clock_profile = options_.clock_profile;
    facts.warnings.insert(facts.warnings.end(), warnings.begin(), warnings.end());
    if (first_poll && !kept_->sharded && !options_.access.found && replies.unanswered.empty())
      add_unlisted_mongo_members(replies.reports, facts.warnings);
    facts.unanswered = std::move(replies.unanswered);
    if (question.risks) add_mongo_requirements(replies.reports, kept_->facts, kept_->sharded, facts);
    co_await lost_writes_->observe(replies.reports);
    if (first_poll) lost_writes_->add_facts(replies.reports, facts);
    add_failing_writes(replies.reports, first_poll, facts);
    same_.join(facts);
    if (first_poll) {
      add_mongo_service_facts(replies.reports, facts);
      facts.service.push_back(not_verified(Operation::read, "the monitoring user can read no data"));
      co_await check_writes(replies.reports, facts, deadline);
      co_await check_connections(facts, deadline);
    }
    co_return facts;
  }

 private:
  struct Kept {
    bool sharded = false;  ///< a router has replied
    MongoShards shards;
    MongoFacts facts;
    MongoHorizons horizons;
  };
  struct Server {
    std::unique_ptr<MongoMember> member = nullptr;
    bool configured = false;  ///< false: found through a router
    std::string set = {};     ///< its replica set, if the target is a sharded cluster
    MongoFailingWrites writes = {};
  };
  struct Replies {
    std::set<std::string> polled;
    std::vector<MongoReport> reports;
    std::vector<Unanswered> unanswered;
  };
  struct Polled {
    Server* server;
    RequestTimes times;
    Result<MongoReport> report;
  };

  Server& add_server(const net::HostPort& address) {
    auto& server = servers_[address.print()];
    if (!server.member)
      server.member = std::make_unique<MongoMember>(context_, address, tls_, options_.account);
    return server;
  }

  bool is_configured_member(const std::string& name) const {
    const auto found = servers_.find(name);
    return found != servers_.end() && found->second.configured;
  }

  Task<Polled> poll(Server& server, SteadyTime deadline) {
    const auto sent = context_.clock.steady();
    auto report = co_await server.member->poll(deadline);
    // Routers are interchangeable, so they may share an address.
    if (report && report->is_member()) {
      const auto single = balancers_.observe(*server.member, report->hello.me);
      if (!single) report = std::unexpected(single.error());
    }
    co_return Polled{&server, {sent, context_.clock.steady()}, std::move(report)};
  }

  Task<void> poll_remaining(const Question& question, Replies& replies, SteadyTime deadline) {
    std::vector<Task<Polled>> tasks;
    for (auto& [name, server] : servers_) {
      if (question.fresh_since) server.member->refresh();
      if (question.includes(name) && replies.polled.insert(name).second)
        tasks.push_back(poll(server, deadline));
    }
    if (tasks.empty()) co_return;
    auto results = co_await async::all(std::move(tasks));
    kept_->sharded |= std::ranges::any_of(
        results, [](const Polled& polled) { return polled.report && polled.report->is_router(); });
    for (auto& [server, times, report] : results) {
      if (!report) {
        replies.unanswered.push_back(
            {server->member->name(), times, report.error().at(ErrorStep::request), server->set});
        continue;
      }
      if (kept_->sharded && server->set.empty()) server->set = report->hello.set;
      report->scope = server->set;
      same_.observe(report->member, report->hello.process);
      replies.reports.push_back(std::move(*report));
    }
  }

  void add_failing_writes(const std::vector<MongoReport>& reports, bool is_first_poll, Facts& into) {
    std::size_t writable = 0, observed = 0;
    for (const auto& report : reports) {
      const auto found = servers_.find(report.member);
      if (found == servers_.end()) continue;
      // Beside other members, a standalone is a member in maintenance.
      if (report.is_standalone() && servers_.size() > 1) continue;
      auto& server = found->second;
      if (is_first_poll) server.writes.observe(report, into);
      // Only the first poll of a round reports on the service, so a reading of a later one is repeated.
      if (server.writes.is_suspected() || (!is_first_poll && report.activity)) server.member->expire_status();
      if (report.takes_writes()) ++writable;
      if (server.writes.is_observed()) ++observed;
    }
    into.traits.observes_writes = writable > 0 && observed == writable;
  }

  Task<void> check_writes(const std::vector<MongoReport>& reports, Facts& into, SteadyTime deadline) {
    auto route = mongo_write_route(reports, into);
    std::erase_if(route.members, [this](const std::string& name) { return !servers_.contains(name); });
    const WriteCheck::Connect connect = [this](const std::string& name) -> WriteCheck::Write {
      auto connection = servers_.at(name).member->connection().sibling("write check");
      return std::bind_front(&MongoWriter::write,
                             std::make_shared<MongoWriter>(std::move(connection), options_.account));
    };
    co_await write_check_.run(std::move(route), connect, into, deadline);
  }

  Task<void> check_connections(Facts& into, SteadyTime deadline) {
    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      if (!servers_.contains(name)) return {};
      auto connection = servers_.at(name).member->connection().sibling("connection check");
      return std::bind_front(&check_mongo_connection,
                             std::make_shared<MongoConnection>(std::move(connection)));
    };
    co_await connection_check_.run(prepare, into, deadline);
  }

  /// Adds and removes the servers that are not configured. Does not change kept state.
  std::vector<Warning> update_servers() {
    auto found = kept_->shards.list();
    std::set<std::string> selected;
    for (const auto& address : options_.access.members) selected.insert(address.print());
    const auto configured = selected;
    for (const auto& member : found.members) {
      const auto name = member.address.print();
      const auto is_alias = [&](const std::string& other) {
        return other != name && kept_->facts.is_called(other, name);
      };
      if (std::ranges::any_of(configured, is_alias)) continue;
      add_server(member.address).set = member.set;
      selected.insert(name);
    }
    if (std::erase_if(servers_, [&](const auto& entry) { return !selected.contains(entry.first); }) > 0)
      context_.memory.prune();
    return std::move(found.warnings);
  }

  ProbeContext context_;
  MongoOptions options_;
  std::shared_ptr<net::TlsContext> tls_;
  std::map<std::string, Server> servers_;
  std::shared_ptr<Kept> kept_;
  std::shared_ptr<MongoLostWrites> lost_writes_;
  SameServer same_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  Balancers balancers_;
};

ProbeMaker read_mongodb(config::Fields& fields) {
  const auto options = read_mongo_options(fields);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    const auto tls = ProbeContext::tls(options.access.tls);
    if (!tls) return std::unexpected(tls.error());
    return std::make_unique<Mongodb>(context, options, *tls);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kMongoFamilies[] = {&kMemberServing, &kMongoElection, &kMongoOplogWindow,
                                                  &kMongoRollbacks};

constexpr std::string_view kMongoTlsSigns = "requireTLS|requireSSL";
constexpr std::string_view kMongoLoginSigns = "--auth|--keyFile|authorization: enabled|keyFile:";
constexpr KnownProgram kMongoPrograms[] = {
    {.program = "mongod",
     .listens_on = kMongoPort,
     .probe_port = kMongoPort,
     .complete = true,
     .advice = "Add the other members of the replica set (`quorumwatch once` lists them), and a user if "
               "access control is enabled.",
     .tls_signs = kMongoTlsSigns,
     .login_signs = kMongoLoginSigns},
    {.program = "mongod",
     .listens_on = 27018,
     .probe_port = 27018,
     .complete = false,
     .advice = "This port suggests a shard. List the cluster's mongos routers instead, or all members of "
               "this shard's replica set.",
     .tls_signs = kMongoTlsSigns,
     .login_signs = kMongoLoginSigns},
    {.program = "mongos",
     .probe_port = kMongoPort,
     .complete = true,
     .advice = "Add the routers on other hosts, and a user if access control is enabled. The shards are "
               "found through the routers.",
     .tls_signs = kMongoTlsSigns,
     .login_signs = kMongoLoginSigns},
};

void add_mongodb_variables(RunbookVariables& variables) {
  if (!variables.uses("MONGOSH")) return;
  variables.add("MONGODB_NODES", RunbookVariables::join(variables.addresses("members", kMongoPort)));
  std::string before, options;
  if (variables.has_key("tls") || variables.has_key("srv"))
    options = " --tls" + variables.path_option("--tlsCAFile", "tls.ca_file");
  if (variables.skips_verification()) options += " --tlsAllowInvalidCertificates";
  if (variables.has_key("tls.server_name")) options += " --tlsAllowInvalidHostnames";
  if (variables.has_key("tls.cert_file")) {
    // mongosh needs the certificate and its key in one file.
    before = fmt::format(R"(  pem=$(mktemp); trap 'rm -f "$pem"' EXIT; awk 1 {} {} >"$pem")"
                         "\n",
                         shell_quote(variables.path("tls.cert_file")),
                         shell_quote(variables.path("tls.key_file")));
    options += R"( --tlsCertificateKeyFile "$pem")";
  }
  if (variables.has_key("username")) {
    variables.add_user("MONGODB_USER", "username");
    variables.add_secret("MONGODB_PASSWORD", "password_file");
    options += R"( -u "$MONGODB_USER" -p "$MONGODB_PASSWORD" --authenticationDatabase )" +
               shell_quote(variables.value("auth_source", "admin"));
  }
  variables.add_command("MONGOSH", "mongosh --quiet",
                        options.empty() ? "" : fmt::format(R"({}  mongosh --quiet{} "$@")", before, options));
}

}  // namespace

extern const ProbeKind kMongodb;
const ProbeKind kMongodb{
    .system = "mongodb",
    .summary = "MongoDB 4.2 to 8: a replica set or a sharded cluster",
    .asks =
        "hello (no login). With the actions of the same names: replSetGetStatus in every round, "
        "replSetGetConfig after a change, serverStatus every 15 s on a primary (in every round while writes "
        "are held up) and otherwise once a minute, and getShardMap on mongos every 30 s. "
        "The write check uses a second connection, and needs appendOplogNote, and insert and update on "
        "quorumwatch.write_check.",
    .metrics = kMongoFamilies,
    .read = read_mongodb,
    .programs = kMongoPrograms,
    .runbook_variables = add_mongodb_variables,
};

}  // namespace qw::probes
