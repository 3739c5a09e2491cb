#include "probes/systems/mysql/mysql_replication.hpp"

#include "daemon/core/base/text.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/mysql/mysql_groups.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {

const MetricFamily kMysqlWritable{
    "quorumwatch_mysql_writable", MetricType::gauge,
    "1 if the member accepts writes from ordinary users, whether or not it is the primary.", "member"};
const MetricFamily kMysqlSemiSync{
    "quorumwatch_mysql_semi_sync_active", MetricType::gauge,
    "1 if commits wait for a semi-synchronous replica, 0 if the server has fallen back to asynchronous "
    "replication. Absent if semi-synchronous replication is disabled or the server is read-only.",
    "member"};

namespace {

WriterState writer_state_of(const MysqlAnswer& answer) {
  const auto& server = answer.state;
  const auto number = [&server](std::string_view name) { return parse_uint64(server.values[name]); };
  WriterState out{.member = answer.member,
                  .asked = answer.times,
                  .identity = server.identity(),
                  .origin = server.origin(),
                  .writable = server.is_writable(),
                  .elected = server.is_grouped() || server.is_aurora(),
                  .multi_primary = server.has_no_leader(),
                  .uptime = number("uptime").transform(&wire::bounded_time<std::chrono::seconds>),
                  .channels_known = server.channels.has_value(),
                  .channels = server.channels.value_or(std::vector<ReplicationChannel>()),
                  // MariaDB shows this for its default channel without any privilege.
                  .replicating = !server.channels && server.is_on("slave_running"),
                  .told_lag = server.aurora_lag,
                  .transactions_known = server.gtids.has_value(),
                  .committing = server.committing,
                  .log_position = server.log_position};
  if (out.channels.size() == 1 && !out.channels.front().unapplied)
    out.channels.front().unapplied = server.count_unapplied();
  if (server.gtids) {
    for (const auto& [origin, stream, first, last, applied] : *server.gtids)
      out.transactions.push_back({sanitize(origin), sanitize(stream), first, last, applied});
  }
  if ((!server.gtids || server.is_on("log_bin")) && number("binlog_cache_use"))
    out.logged = number("binlog_cache_use").value_or(0) + number("binlog_stmt_cache_use").value_or(0);
  if (server.is_on(server.semi_sync_name("enabled"))) {
    out.unacknowledged = number(server.semi_sync_name("wait_sessions"));
    out.acknowledged = number(server.semi_sync_name("yes_tx"));
  }
  return out;
}

}  // namespace

void MysqlReplication::add(std::span<const MysqlAnswer> answers, Facts& into) {
  for (const auto& answer : answers) origins_.at(answer.member)->value = answer.state.origin();
  for (const auto& answer : answers) {
    const auto& server = answer.state;
    auto& state = into.writers.emplace_back(writer_state_of(answer));
    state.may_lead = std::ranges::count(never_primary_, answer.member) == 0;
    if (state.elected) into.traits.fencing = Fencing::fenced;
    if (state.elected && !state.multi_primary) add_elected_claim(answer, into);
    const auto out = Readings(into).of("member", answer.member);
    out.add(kMysqlWritable, state.writable);
    if (state.writable && state.unacknowledged)
      out.add(kMysqlSemiSync, server.is_on(server.semi_sync_name("status")));
  }
}

void MysqlReplication::add_elected_claim(const MysqlAnswer& answer, Facts& into) const {
  const auto& server = answer.state;
  const auto view = server.group ? view_of_group(*server.group, server.origin()) : MysqlGroupView();
  const bool leads = server.group ? view.primary == server.origin() : server.is_writable();
  auto& claim = into.claims.emplace_back();
  claim.member = answer.member;
  claim.asked = answer.times;
  claim.claim = leads ? Claim::leader : Claim::not_leader;
  claim.tenure.token = server.identity();
  claim.names_leader = leads || server.group;
  claim.votes = view.reached > 0;
  if (claim.votes)
    into.memberships.push_back({.member = answer.member,
                                .asked = answer.times,
                                .lineage = {},
                                .voters = view.size,
                                .heard_from = view.reached});
  claim.hears_leader = !leads && !view.primary.empty();
  if (!claim.hears_leader) return;
  const auto primary =
      std::ranges::find_if(origins_, [&](const auto& entry) { return entry.second->value == view.primary; });
  claim.follows = primary != origins_.end() ? primary->first : view.primary_address;
}

}  // namespace qw::probes
