#include "probes/systems/mongodb/mongodb_requirements.hpp"

#include <algorithm>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/quorums.hpp"

namespace qw::probes {
namespace {

using wire::mongodb::Acknowledgement;

Readiness readiness_in_set(const wire::mongodb::Status& status, const std::string& host) {
  using enum wire::mongodb::State;
  const auto row = std::ranges::find(status.rows, host, &wire::mongodb::Status::Row::name);
  if (row == status.rows.end() || !row->healthy) return Readiness::down;
  return row->state == primary || row->state == secondary || row->state == arbiter ? Readiness::derived
                                                                                   : Readiness::behind;
}

void add_set_requirements(const MongoReport& primary, const Acknowledgement& w, const MongoFacts& names,
                          bool has_replicated_set, Facts& into) {
  std::vector<RequiredMember> voters, data_voters, copies, candidates;
  unsigned arbiters = 0;
  for (const auto& listed : primary.config->members) {
    RequiredMember member{names.member_for(listed.host), readiness_in_set(*primary.status, listed.host)};
    if (listed.arbiter) ++arbiters;
    if (!listed.arbiter && !listed.delayed) {
      copies.push_back(member);
      if (listed.votes) data_voters.push_back(member);
      if (listed.electable && member.member != primary.member) candidates.push_back(member);
    }
    // A member votes however far it lags.
    if (member.readiness == Readiness::derived && names.is_called(member.member, listed.host))
      member.readiness = Readiness::ready;
    if (listed.votes) voters.push_back(std::move(member));
  }

  auto quorum = majority_of(std::move(voters), primary.scope, "the replica set");
  quorum.takeover = Takeover::none;
  // Replicated shards depend on the config servers.
  quorum.redundant |= primary.config->is_config_server && has_replicated_set;
  into.requirements.push_back(quorum);
  into.requirements.push_back({.risk = risk::kSuccessor,
                               .scope = primary.scope,
                               .members = std::move(candidates),
                               .trigger = primary.member,
                               .consequence = "no secondary could become primary",
                               .remedy = "give a secondary on another host a priority above 0",
                               .takeover = w.mode == "majority" ? Takeover::lossless : Takeover::asynchronous,
                               .redundant = quorum.redundant});
  into.requirements.push_back(
      {.risk = risk::kReplicas,
       .scope = primary.scope,
       .members = std::move(data_voters),
       .needed = std::min(quorum.needed, static_cast<unsigned>(quorum.members.size()) - arbiters),
       .consequence = "writes with w: majority would hang",
       .remedy = "run three voters on separate hosts that are neither arbiters nor delayed",
       .redundant = quorum.redundant});
  if (w.members > 1) {
    into.requirements.push_back({.risk = risk::kReplicas,
                                 .scope = primary.scope,
                                 .members = std::move(copies),
                                 .needed = static_cast<unsigned>(w.members),
                                 .consequence = "writes with the default write concern would hang",
                                 .remedy = "add a secondary on another host"});
  } else if (!w.mode.empty() && w.mode != "majority") {
    into.requirements.push_back(unverified(risk::kReplicas, "the default write concern depends on tags",
                                           "check that the remaining members have those tags"));
  }
}

void add_router_requirements(std::span<const MongoReport> reports, Facts& into) {
  Requirement routers{.consequence = "no mongos router would remain",
                      .remedy = "run a router on another host, and list it in 'members'"};
  for (const auto& report : reports) {
    if (report.is_router()) routers.members.push_back({report.member, Readiness::ready});
  }
  for (const auto& failure : into.unanswered) {
    if (failure.scope.empty()) routers.members.push_back({failure.member});
  }
  routers.redundant = routers.members.size() > 1;
  into.requirements.push_back(std::move(routers));
  if (std::ranges::none_of(reports, [](const auto& report) { return report.shards.has_value(); }) ||
      std::ranges::count(into.warnings, name(GapPart::scopes), &Warning::part) > 0)
    into.requirements.push_back(
        unpredictable("not all shards are known; the target's warnings have the cause"));
}

}  // namespace

void add_mongo_requirements(std::span<const MongoReport> reports, const MongoFacts& names, bool sharded,
                            Facts& into) {
  std::set<std::string> leaderless;
  for (const auto& failure : into.unanswered) leaderless.insert(failure.scope);
  // In a sharded cluster, only the config servers know the default.
  std::optional<Acknowledgement> cluster_w;
  for (const auto& report : reports) {
    if (report.hello.kind == wire::mongodb::Hello::Kind::standalone && reports.size() == 1) {
      into.requirements.push_back(majority_of({{report.member}}, "", "the database"));
    } else {
      leaderless.insert(report.scope);
    }
    const auto& w = report.writes.default_w;
    if (report.is_primary() && w && (w->members > 0 || !w->mode.empty())) cluster_w = w;
  }
  if (sharded) {
    leaderless.erase("");
    add_router_requirements(reports, into);
  }

  const bool has_replicated_set = std::ranges::any_of(
      reports, [](const auto& report) { return report.config && report.config->members.size() > 1; });
  for (const auto& report : reports) {
    if (!report.is_primary()) continue;
    leaderless.erase(report.scope);
    if (report.status && report.config && report.writes.default_w) {
      add_set_requirements(report, cluster_w.value_or(report.config->default_w), names, has_replicated_set,
                           into);
    } else {
      const bool is_denied = report.login_error || (report.status && report.config) ||
                             std::ranges::count(report.warnings, GapReason::permission, &Warning::reason) > 0;
      into.requirements.push_back(
          unverified(risk::kQuorum, "the primary's state and settings cannot be read",
                     is_denied ? "grant the user replSetGetStatus, replSetGetConfig and serverStatus" : ""));
    }
  }

  if (!leaderless.empty())
    into.requirements.push_back(unpredictable("a replica set has no reachable primary"));
}

}  // namespace qw::probes
