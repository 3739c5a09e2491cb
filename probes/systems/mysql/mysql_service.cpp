#include "probes/systems/mysql/mysql_service.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/managed_services.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/signals/service/agreed_leader.hpp"
#include "probes/systems/mysql/mysql_groups.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

/// MySQL lists intervals, and MariaDB the last number of each server in a domain.
std::uint64_t count_transactions(const wire::Gtids& gtids) {
  std::uint64_t count = 0;
  std::map<std::string_view, std::uint64_t> domains;
  for (const auto& range : gtids) {
    if (range.first > 0) count += range.last - range.first + 1;
    if (range.first == 0) domains[range.stream] = std::max(domains[range.stream], range.last);
  }
  for (const auto& [domain, last] : domains) count += last;
  return count;
}

/// The role that the server's own settings suggest, without the history that the writers signal has.
LeadershipClaim apparent_mysql_role(const MysqlAnswer& answer, std::span<const MysqlAnswer> answers) {
  const auto& channels = answer.state.channels;
  LeadershipClaim claim;
  claim.member = answer.member;
  claim.names_leader = true;
  claim.claim =
      answer.state.is_writable() && (!channels || channels->empty()) ? Claim::leader : Claim::not_leader;
  if (!channels || channels->empty()) return claim;
  const auto source = std::ranges::find_if(answers, [&channels](const MysqlAnswer& other) {
    return std::ranges::any_of(*channels, [&other](const ReplicationChannel& channel) {
      return channel.address == other.member || channel.origin == other.state.origin();
    });
  });
  claim.follows = source != answers.end() ? source->member : channels->front().address;
  return claim;
}

/// Writes wait on the healthy nodes, but they are attributed to the node that has requested the pause, if
/// that is known.
void add_flow_control(std::span<const MysqlAnswer> answers, Facts& into) {
  const auto requester = std::ranges::find_if(answers, [](const MysqlAnswer& answer) {
    return answer.state.values["wsrep_flow_control_requested"] == "true";
  });
  constexpr const char* kByNode = "the writes of all nodes are paused by this node's flow control";
  constexpr const char* kByUnknownNode = "writes are paused by flow control";
  const auto add = [&into](const MysqlAnswer& node, const std::string& member, const char* what) {
    const auto& values = node.state.values;
    const bool is_active = values["wsrep_flow_control_active"] == "true";
    into.pending_work.push_back(
        {.member = member,
         .asked = node.times,
         .essential = true,
         .what = what,
         .waiting = is_active ? parse_uint64(values["wsrep_local_send_queue"]).value_or(0) : 0,
         .progress = sanitize(values["wsrep_last_committed"]),
         .needs_progress = true,
         .is_unblocked = !is_active});
  };

  const MysqlAnswer* busiest = nullptr;
  const auto queue_of = [](const MysqlAnswer& node) {
    return parse_uint64(node.state.values["wsrep_local_send_queue"]);
  };
  for (const auto& answer : answers) {
    if (answer.state.values["wsrep_flow_control_active"].empty()) continue;
    if (busiest == nullptr || (queue_of(*busiest) == 0U && queue_of(answer) > 0U)) busiest = &answer;
    if (requester == answers.end()) add(answer, answer.member, kByUnknownNode);
  }
  if (busiest == nullptr) return;
  add(*busiest, requester != answers.end() ? requester->member : busiest->member, kByNode);
  if (requester == answers.end()) into.pending_work.back().waiting = 0;
}

}  // namespace

MysqlService::MysqlService(const std::vector<std::string>& members, std::vector<std::string> never_primary,
                           bool read_check, const ProbeMemory& memory)
    : never_primary_(std::move(never_primary)),
      read_check_(read_check),
      servers_(memory.keep_each<Server>(members)),
      read_only_(memory.keep<MysqlReadOnly>()) {}

std::optional<std::string> MysqlService::find_primary(std::span<const MysqlAnswer> answers,
                                                      const Facts& facts) {
  if (!facts.claims.empty()) return signals::agreed_leader(facts);
  Facts roles;
  roles.traits.fencing = Fencing::unfenced;
  roles.unanswered = facts.unanswered;
  for (const auto& answer : answers) {
    if (std::ranges::count(never_primary_, answer.member) == 0)
      roles.claims.push_back(apparent_mysql_role(answer, answers));
  }
  auto primary = signals::agreed_leader(roles);
  if (!primary) return std::nullopt;
  // A server that is alone may be a rebuilt replica or a replaced primary, whose history is not the
  // cluster's.
  const bool is_followed = std::ranges::count(roles.claims, primary, &LeadershipClaim::follows) > 0;
  const auto& state = std::ranges::find(answers, *primary, &MysqlAnswer::member)->state;
  if (!state.channels || (!is_followed && !facts.unanswered.empty() && !servers_.at(*primary)->was_primary))
    return std::nullopt;
  return primary;
}

void MysqlService::add_evidence(const MysqlAnswer& answer, bool is_primary, Facts& into) {
  const auto& values = answer.state.values;
  const auto number = [&values](std::string_view name) { return parse_uint64(values[name]); };
  if (const auto uptime = number("uptime")) {
    into.processes.push_back({.member = answer.member,
                              .asked = answer.times,
                              .uptime = wire::bounded_time<std::chrono::seconds>(*uptime)});
  }

  const auto add_waiting = [&](bool essential, std::string what, std::uint64_t waiting,
                               std::string_view progress, bool on_disk) {
    if (waiting == 0) return;
    into.pending_work.push_back({.member = answer.member,
                                 .asked = answer.times,
                                 .essential = essential,
                                 .what = std::move(what),
                                 .waiting = waiting,
                                 .progress = sanitize(progress),
                                 .on_disk = on_disk});
  };

  // InnoDB flushes its redo log at least once a second by default.
  const bool mariadb = answer.state.is_mariadb();
  const std::string_view flushed = mariadb ? "innodb_lsn_flushed" : "innodb_redo_log_flushed_to_disk_lsn";
  const auto written = number(mariadb ? "innodb_lsn_current" : "innodb_redo_log_current_lsn");
  const bool flushes_often = parse_uint64(values["innodb_flush_log_at_timeout"]).value_or(1) <= 3;
  if (flushes_often && number(flushed) && written > number(flushed))
    add_waiting(is_primary, "changes wait for a redo log write", 1, values[flushed], /*on_disk=*/true);

  const auto rejected = number("connection_errors_max_connections");
  const auto before = std::exchange(servers_.at(answer.member)->rejected_connections, rejected);
  const auto limit = number("max_connections");
  const auto clients = number("threads_connected");
  if (clients && limit > 0U)
    into.headroom.push_back(
        {answer.member, "connections", static_cast<double>(*clients), static_cast<double>(*limit)});
  if (before && rejected > before) {
    into.service.push_back(reported_refusal(answer.member, answer.times, Operation::read, is_primary,
                                            "new connections fail: max_connections is reached"));
  }
}

void MysqlService::add_facts(std::span<const MysqlAnswer> answers, Facts& into) {
  const bool is_group =
      std::ranges::any_of(answers, [](const auto& answer) { return answer.state.has_no_leader(); });
  const auto primary = is_group ? std::nullopt : find_primary(answers, into);
  const bool is_split = has_two_mysql_groups(into);
  // A primary that was unreachable may have been replaced.
  for (const auto& [name, server] : servers_) server->was_primary = name == primary;

  if (!read_check_) into.service.push_back(not_verified(Operation::read, "read_check is false"));
  for (const auto& answer : answers) {
    const auto& state = answer.state;
    add_evidence(answer, answer.member == primary, into);
    const auto view = std::ranges::find(into.views, answer.member, &ClusterView::member);
    if (view != into.views.end() && view->serving == false) continue;
    // Each server serves reads on its own, and the probe's statements include a SELECT.
    if (read_check_)
      into.service.push_back(
          {.member = answer.member, .asked = answer.times, .outcome = ServiceOutcome::succeeded});
    const bool is_group_writer = state.has_no_leader() && state.group && !is_split;
    if (state.is_galera()) {
      into.histories.push_back(
          {.member = answer.member, .identity = sanitize(state.values["wsrep_cluster_state_uuid"])});
    } else if (state.gtids && (answer.member == primary || is_group_writer)) {
      into.histories.push_back(
          {.member = answer.member, .position = count_transactions(*state.gtids), .resettable = true});
    }
  }
  add_flow_control(answers, into);
  read_only_->add_facts(answers, into);
}

std::optional<Nanoseconds> mysql_failover_time(std::span<const MysqlAnswer> answers) {
  Nanoseconds longest{};
  for (const auto& answer : answers) {
    const auto& state = answer.state;
    if (state.is_managed() || is_managed_endpoint(answer.member)) return std::nullopt;
    // By default, a group suspects a member after 5 s, and expels it 5 to 10 s later.
    if (state.is_galera() || state.is_grouped())
      longest = std::max<Nanoseconds>(longest, std::chrono::seconds(15));
    // By default, commits wait 10 s for a lost replica, which is a little longer than the page waits.
    if (state.is_on("rpl_semi_sync_master_enabled") || state.is_on("rpl_semi_sync_source_enabled"))
      longest = std::max<Nanoseconds>(longest, std::chrono::seconds(5));
  }
  return longest;
}

}  // namespace qw::probes
