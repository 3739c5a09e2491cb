#include "probes/systems/mongodb/mongodb_service.hpp"

#include <algorithm>
#include <utility>

#include "probes/signals/service/agreed_leader.hpp"

namespace qw::probes {

void add_mongo_service_facts(std::span<const MongoReport> reports, Facts& into) {
  for (const auto& report : reports) {
    const bool has_claim =
        std::ranges::find(into.claims, report.member, &LeadershipClaim::member) != into.claims.end();
    // Routers may share an address, so another process ID is no evidence of a restart.
    if (!has_claim && !report.is_standalone()) continue;
    const auto uptime = report.status ? report.status->uptime : std::nullopt;
    if (!report.hello.process.empty() || uptime) {
      into.processes.push_back({.member = report.member,
                                .asked = uptime ? report.status_times : report.hello_times,
                                .run = report.hello.process,
                                .uptime = uptime});
    }
    if (!report.is_primary()) continue;
    if (report.config && !report.config->id.empty())
      into.histories.push_back(
          {.member = report.member, .scope = report.scope, .identity = report.config->id});
    // A new primary first catches up. No write completes meanwhile, even while it applies entries.
    if (report.hello.is_primary() && !report.hello.writable) {
      into.pending_work.push_back({.member = report.member,
                                   .asked = report.hello_times,
                                   .essential = true,
                                   .what = "writes wait for the elected primary to become writable",
                                   .waiting = 1,
                                   .progress = std::to_string(report.hello.elected_in.value_or(0))});
    }
  }
}

WriteRoute mongo_write_route(std::span<const MongoReport> reports, const Facts& facts) {
  std::vector<std::string> routers;
  for (const auto& report : reports) {
    if (report.is_router()) routers.push_back(report.member);
  }
  if (!routers.empty()) {
    // A replica set without a primary has its own alert.
    const auto is_led = [&facts](const auto& fact) {
      return fact.scope.empty() || signals::agreed_leader(facts, fact.scope).has_value();
    };
    if (std::ranges::all_of(facts.claims, is_led) && std::ranges::all_of(facts.unanswered, is_led))
      return WriteRoute::any_of(std::move(routers));
    return WriteRoute::none(CheckResult::skipped("a replica set of the cluster has no agreed primary"));
  }

  if (std::ranges::any_of(reports, [](const auto& report) { return !report.scope.empty(); }))
    return WriteRoute::none(CheckResult::skipped("no mongos router responds"));
  if (std::ranges::any_of(reports, [](const auto& report) { return report.writes.is_shard; }))
    return WriteRoute::none(
        CheckResult::not_applicable("clients must not write directly to a member of a sharded cluster: "
                                    "enable the check on a target that lists the mongos routers"));
  // Beside other members, a standalone is a member in maintenance, and a write would make it diverge.
  if (facts.claims.empty() && facts.unanswered.empty() && reports.size() == 1 &&
      reports.front().is_standalone())
    return WriteRoute::standalone(reports.front().member);
  return WriteRoute::leader();
}

}  // namespace qw::probes
