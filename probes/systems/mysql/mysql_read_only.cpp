#include "probes/systems/mysql/mysql_read_only.hpp"

#include <algorithm>
#include <vector>

#include "probes/common/service/check_result.hpp"

namespace qw::probes {
namespace {

/// A switchover, also between two sites, leaves all members read-only for a moment.
constexpr Nanoseconds kLongestSwitchover = std::chrono::seconds(25);

/// The members whose role is to accept writes. Empty if an unreachable member may be one of them.
std::vector<const MysqlAnswer*> find_group_writers(std::span<const MysqlAnswer> answers, const Facts& facts) {
  std::vector<const MysqlAnswer*> writers;
  for (const auto& answer : answers) {
    const auto view = std::ranges::find(facts.views, answer.member, &ClusterView::member);
    if (view == facts.views.end() || view->serving != true) continue;
    const auto claim = std::ranges::find(facts.claims, answer.member, &LeadershipClaim::member);
    if (answer.state.has_no_leader() || (claim != facts.claims.end() && claim->claim == Claim::leader))
      writers.push_back(&answer);
  }
  // A multi-primary cluster may have a writable node that the daemon does not reach, or that is not listed.
  const auto has_unseen_nodes = [&](const MysqlAnswer* writer) {
    return writer->state.has_no_leader() && !writer->state.is_writable() &&
           (!facts.unanswered.empty() ||
            std::ranges::find(facts.views, writer->member, &ClusterView::member)->alive > answers.size());
  };
  if (!writers.empty() && std::ranges::all_of(writers, has_unseen_nodes)) writers.clear();
  return writers;
}

}  // namespace

/// A stopped or invisible channel may be that of a standby site, unless the cluster has accepted writes
/// since.
bool MysqlReadOnly::is_standby_site(std::span<const MysqlAnswer* const> writers) {
  bool may_have_channel = false;
  for (const auto* writer : writers) {
    const auto& channels = writer->state.channels;
    may_have_channel = may_have_channel || !channels || !channels->empty();
    const auto is_started = [](const auto& channel) { return channel.receives || channel.connecting; };
    if (channels && std::ranges::any_of(*channels, is_started)) was_writable_ = false;
  }
  return may_have_channel && !was_writable_;
}

void MysqlReadOnly::add_facts(std::span<const MysqlAnswer> answers, Facts& into) {
  if (answers.empty()) return;
  const auto now = answers.front().times.received;
  const auto writers = find_group_writers(answers, into);
  const bool is_writable =
      std::ranges::any_of(writers, [](const auto* writer) { return writer->state.is_writable(); });
  was_writable_ = was_writable_ || is_writable;
  if (is_standby_site(writers) || is_writable || writers.empty()) {
    read_only_since_.reset();
    knows_start_ = true;
    return;
  }
  const auto since = read_only_since_.value_or(now);
  read_only_since_ = since;

  const auto& [member, times, state] = *writers.front();
  const bool is_primary = !state.has_no_leader();
  if (is_primary) {
    // With BEFORE_ON_PRIMARY_FAILOVER, the server holds every statement that reads a table.
    std::erase_if(into.service, [&writers](const ServiceResult& result) {
      return result.member == writers.front()->member && result.outcome == ServiceOutcome::succeeded;
    });
    into.service.push_back(
        not_verified(Operation::read, "a primary that is not writable may hold reads too", member));
  }
  if (knows_start_ && now - since < kLongestSwitchover) return;
  auto& result = into.service.emplace_back(reported_refusal(
      is_primary ? member : "", {.sent = since, .received = now}, Operation::write, /*essential=*/true,
      is_primary ? "the group's primary is read-only: it is still applying its backlog "
                   "after an election, or read_only was set"
                 : "all nodes of the cluster are read-only"));
  // A configured failover time applies too.
  result.outcome = ServiceOutcome::unavailable;
}

}  // namespace qw::probes
