// Measures the primary, elections, voters, lag and majority commits of MongoDB replica sets and shards.
// Sends `hello` to every member, and the commands in kMongodb.asks where the user has the privileges.
// Cannot see whether a rollback discarded client data, or the state of chunk migrations.
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/balancers.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/systems/mongodb/mongodb_facts.hpp"
#include "probes/systems/mongodb/mongodb_member.hpp"
#include "probes/systems/mongodb/mongodb_options.hpp"
#include "probes/systems/mongodb/mongodb_shards.hpp"
#include "probes/systems/mongodb/mongodb_warnings.hpp"

namespace qw::probes {
namespace {

class Mongodb final : public Probe {
 public:
  Mongodb(const ProbeContext& context, MongoOptions options, std::shared_ptr<net::TlsContext> tls)
      : context_(context), options_(std::move(options)), tls_(std::move(tls)), same_(options_.access) {
    for (const auto& address : options_.access.members) add_server(address).configured = true;
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool first_look = question.only.empty();
    const auto last_start = deadline - (deadline - context_.clock.steady()) / 4;
    Replies replies;
    std::vector<Warning> warnings;
    // Routers name the shards' members, and those name the hidden ones. Later rounds need only one pass.
    for (int pass = 0; pass < 3; ++pass) {
      co_await poll_remaining(question, replies, deadline);
      if (!first_look || !sharded_) break;
      warnings = follow_shards(replies.reports);
      if (context_.clock.steady() > last_start) break;
    }
    // Clients cannot reach the shards without a router, so the target is down.
    const auto is_configured = [this](const auto& one) { return is_configured_member(one.member); };
    if (first_look && std::ranges::none_of(replies.reports, is_configured)) {
      replies.reports.clear();
      std::erase_if(replies.unanswered, std::not_fn(is_configured));
    }

    auto facts = facts_.read(replies.reports);
    facts.traits.clock_profile = options_.clock_profile;
    facts.warnings.insert(facts.warnings.end(), warnings.begin(), warnings.end());
    if (first_look && !sharded_ && !options_.access.found && replies.unanswered.empty())
      add_unlisted_mongo_members(replies.reports, facts.warnings);
    facts.unanswered = std::move(replies.unanswered);
    same_.join(facts);
    co_return facts;
  }

  void inherit(Probe& before) override {
    auto* const other = dynamic_cast<Mongodb*>(&before);
    if (other == nullptr) return;
    same_.inherit(other->same_);
    facts_ = other->facts_;
    shards_ = other->shards_;
    sharded_ = other->sharded_;
    follow_shards({});
    for (auto& [name, server] : servers_) {
      if (const auto old = other->servers_.find(name); old != other->servers_.end())
        server.member->inherit(*old->second.member);
    }
  }

 private:
  struct Server {
    std::unique_ptr<MongoMember> member = nullptr;
    bool configured = false;  ///< false: found through a router
    std::string set = {};     ///< its replica set, if the target is a sharded cluster
  };
  struct Replies {
    std::set<std::string> polled;
    std::vector<MongoReport> reports;
    std::vector<Unanswered> unanswered;
  };
  struct Polled {
    Server* server;
    RequestTimes asked;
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
      if (question.includes(name) && replies.polled.insert(name).second)
        tasks.push_back(poll(server, deadline));
    }
    if (tasks.empty()) co_return;
    auto results = co_await async::all(std::move(tasks));
    sharded_ |=
        std::ranges::any_of(results, [](const Polled& one) { return one.report && one.report->is_router(); });
    for (auto& [server, asked, report] : results) {
      if (!report) {
        replies.unanswered.push_back({server->member->name(), asked, report.error(), server->set});
        continue;
      }
      if (sharded_ && server->set.empty()) server->set = report->hello.set;
      report->scope = server->set;
      same_.observe(report->member, report->hello.process);
      replies.reports.push_back(std::move(*report));
    }
  }

  /// Adds and removes the servers that are not configured.
  std::vector<Warning> follow_shards(std::span<const MongoReport> reports) {
    shards_.observe(reports);
    auto found = shards_.list();
    std::set<std::string> wanted;
    for (const auto& address : options_.access.members) wanted.insert(address.print());
    const auto configured = wanted;
    for (const auto& member : found.members) {
      const auto name = member.address.print();
      const auto is_alias = [&](const std::string& other) {
        return other != name && facts_.is_called(other, name);
      };
      if (std::ranges::any_of(configured, is_alias)) continue;
      add_server(member.address).set = member.set;
      wanted.insert(name);
    }
    std::erase_if(servers_, [&](const auto& entry) { return !wanted.contains(entry.first); });
    facts_.keep_only(wanted);
    return std::move(found.warnings);
  }

  ProbeContext context_;
  MongoOptions options_;
  std::shared_ptr<net::TlsContext> tls_;
  std::map<std::string, Server> servers_;
  bool sharded_ = false;  ///< a router has replied
  MongoShards shards_;
  MongoFacts facts_;
  SameServer same_;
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

constexpr KnownProgram kMongoPrograms[] = {
    {.program = "mongod",
     .listens_on = kMongoPort,
     .probe_port = kMongoPort,
     .complete = true,
     .advice = "Add the other members of the replica set (`quorumwatch once` lists them), and a user if "
               "access control is enabled."},
    {.program = "mongod",
     .listens_on = 27018,
     .probe_port = 27018,
     .complete = false,
     .advice = "This port suggests a shard. List the cluster's mongos routers instead, or all members of "
               "this shard's replica set."},
    {.program = "mongos",
     .probe_port = kMongoPort,
     .complete = true,
     .advice = "Add the routers on other hosts, and a user if access control is enabled. The shards are "
               "found through the routers."},
};

}  // namespace

extern const ProbeKind kMongodb;
const ProbeKind kMongodb{
    .system = "mongodb",
    .summary = "MongoDB 4.2 to 8: a replica set or a sharded cluster",
    .asks =
        "hello (no login). With the actions of the same names: replSetGetStatus in every round, "
        "replSetGetConfig after a change, serverStatus once a minute, and getShardMap on mongos every 30 s.",
    .metrics = kMongoFamilies,
    .read = read_mongodb,
    .programs = kMongoPrograms,
};

}  // namespace qw::probes
