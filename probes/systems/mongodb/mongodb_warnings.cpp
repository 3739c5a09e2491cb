#include "probes/systems/mongodb/mongodb_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/usual_mistakes.hpp"

namespace qw::probes {
namespace {

/// Users are replicated like any other data.
bool may_lack_users(const MongoReport& report) {
  return report.is_member() && !report.is_primary() &&
         (report.hello.delay > Nanoseconds() || !report.hello.secondary);
}

Warning login_warning(const MongoReport& report) {
  const auto& error = *report.login_error;
  const bool rejected = error.kind() == ErrorKind::rejected;
  if (rejected && may_lack_users(report))
    return hint(
        "the login failed, probably because this delayed or syncing member has not replicated the "
        "user or its password yet; until then, only its role and position are read",
        report.member);
  return gap(
      report.is_router() ? GapPart::scopes : GapPart::membership, gap_reason(error),
      fmt::format(
          "the login failed, so {}: {}",
          report.is_router() ? "the shards cannot be listed" : "only the member's role and position are read",
          (rejected ? net::with_wrong_login_fix(error, "'username', 'password_file' and 'auth_source'")
                    : error)
              .message()),
      report.member);
}

void add_planned_work(const MongoReport& report, std::vector<Warning>& into) {
  if (!report.status) return;
  if (report.status->state == wire::mongodb::State::initial_sync)
    into.push_back(hint("the member is in initial sync, so its lag is unknown", report.member));
}

void add_unknown_name(const MongoReport& report, std::vector<Warning>& into) {
  const auto is_own = [&report](const auto& member) { return member.host == report.hello.me; };
  if (!report.config || std::ranges::any_of(report.config->members, is_own)) return;
  into.push_back(gap(GapPart::membership, GapReason::unreadable,
                     fmt::format("the member reports its name as '{}', which is not in its replica set's "
                                 "configuration, so its vote is unknown: list it by its name in rs.conf()",
                                 report.hello.me),
                     report.member));
}

}  // namespace

void add_mongo_warnings(std::span<const MongoReport> reports, std::vector<Warning>& into) {
  const bool router_accepts = std::ranges::any_of(
      reports, [](const MongoReport& server) { return server.shards && !server.login_error; });
  std::set<std::string> shards;
  for (const auto& report : reports) {
    into.insert(into.end(), report.warnings.begin(), report.warnings.end());
    add_planned_work(report, into);
    add_unknown_name(report, into);
    if (!report.login_error) continue;
    if (router_accepts && !report.scope.empty() && report.login_error->kind() == ErrorKind::rejected &&
        !may_lack_users(report)) {
      shards.insert(report.scope);
    } else {
      into.push_back(login_warning(report));
    }
  }
  if (shards.empty()) return;
  into.push_back(gap(GapPart::membership, GapReason::permission,
                     fmt::format("the login failed on {}, so only roles and positions are read there: shards "
                                 "have their own users; create the user on the primary of each shard",
                                 name_some(shards))));
}

void add_unlisted_mongo_members(std::span<const MongoReport> reports, std::vector<Warning>& into) {
  const auto primary = std::ranges::find_if(reports, &MongoReport::is_primary);
  const auto source = primary != reports.end() ? primary : reports.begin();
  // A server outside the replica set does not report its name.
  if (source == reports.end() || !std::ranges::all_of(reports, &MongoReport::is_member)) return;
  std::set<std::string> hosts(source->hello.listed.begin(), source->hello.listed.end());
  if (source->config) {
    for (const auto& member : source->config->members) hosts.insert(member.host);
  }
  for (const auto& report : reports) hosts.erase(report.hello.me);
  if (source->config) {
    std::vector<std::string> voters;
    for (const auto& member : source->config->members) {
      if (member.votes && hosts.erase(member.host) > 0) voters.push_back(member.host);
    }
    report_unlisted_voters(std::move(voters), 0, into);
  }
  if (hosts.empty()) return;
  into.push_back(hint(
      fmt::format("the replica set has members that are not probed: add {} to 'members'", name_some(hosts))));
}

}  // namespace qw::probes
