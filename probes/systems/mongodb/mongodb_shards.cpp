#include "probes/systems/mongodb/mongodb_shards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

void MongoShards::observe(std::span<const MongoReport> reports) {
  const auto router =
      std::ranges::find_if(reports, [](const MongoReport& report) { return !!report.shards; });
  if (router != reports.end()) routed_ = *router->shards;
  std::erase_if(configured_, [this](const auto& entry) { return !routed_.contains(entry.first); });

  // A secondary's list may be outdated, so it is used only until a primary responds. Two primaries add up.
  std::set<std::string> replaced;
  for (const auto& report : reports) {
    if (!report.is_member() || !routed_.contains(report.scope)) continue;
    auto& hosts = configured_[report.scope];
    if (!report.is_primary() && !hosts.empty()) continue;
    if (report.is_primary() && replaced.insert(report.scope).second) hosts.clear();
    hosts.insert(hosts.end(), report.hello.listed.begin(), report.hello.listed.end());
    if (!report.config) continue;
    for (const auto& member : report.config->members) hosts.push_back(member.host);
  }
}

MongoShards::Found MongoShards::list() const {
  Found out;
  std::set<net::HostPort> seen;
  std::string invalid;
  for (const auto* const source : {&routed_, &configured_}) {
    for (const auto& [set, hosts] : *source) {
      for (const auto& host : hosts) {
        const auto address = net::HostPort::parse(host, 27017);
        if (!address) {
          invalid = host;
        } else if (seen.insert(*address).second && seen.size() <= kMaxMembers) {
          out.members.push_back({*address, set});
        }
      }
    }
  }
  if (!invalid.empty())
    out.warnings.push_back(gap(GapPart::scopes, GapReason::unreadable,
                               fmt::format("a shard's member has an invalid address: {}", invalid)));
  if (seen.size() > kMaxMembers)
    out.warnings.push_back(
        gap(GapPart::scopes, GapReason::limit,
            fmt::format("only {} of the sharded cluster's {} servers are probed: configure "
                        "each replica set as a target of its own",
                        kMaxMembers, seen.size())));
  return out;
}

}  // namespace qw::probes
