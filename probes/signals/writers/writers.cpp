#include "probes/signals/writers/writers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/model/warnings.hpp"
#include "probes/signals/writers/writer_metrics.hpp"

namespace qw::signals {
namespace {

/// Reports that are further apart than this are not from the same look.
constexpr Nanoseconds kSameLook = std::chrono::milliseconds(500);
constexpr std::size_t kMostChannelErrors = 5;

void add_reading(const MetricFamily& family, const Writer& writer, std::uint64_t value, std::string detail,
                 Facts& into) {
  into.readings.push_back(
      {&family, {{"member", writer.state.member}}, static_cast<double>(value), std::move(detail)});
}

void drop_derived(Facts& facts) {
  facts.positions.clear();
  std::erase_if(facts.claims, [&facts](const LeadershipClaim& claim) {
    const auto state = std::ranges::find(facts.writers, claim.member, &WriterState::member);
    return state != facts.writers.end() && !state->elected;
  });
  std::erase_if(facts.readings, [](const Reading& one) {
    return one.family == &kDivergedTransactions || one.family == &kMysqlStopped ||
           one.family == &kMysqlCommitsHanging;
  });
}

/// A leader may keep the channel that it had as a replica. The read-only primary of a standby group needs its
/// channel.
bool needs_its_channels(const Writer& writer) {
  return writer.has_source() && (!writer.leads || writer.imports || !writer.state.writable);
}

void add_stopped_channels(const Writer& writer, Facts& into) {
  if (!writer.state.channels_known) return;
  std::uint64_t stopped = 0;
  std::string reasons;
  for (const auto& one : writer.state.channels) {
    if (one.runs() || !needs_its_channels(writer) || ++stopped > kMostChannelErrors) continue;
    const std::string state =
        one.connecting && one.applies ? "connecting to " + one.address : "stopped without an error";
    reasons.append(reasons.empty() ? "" : ", ").append(one.error.empty() ? state : one.error);
  }
  add_reading(kMysqlStopped, writer, stopped, std::move(reasons), into);
}

}  // namespace

void Writers::begin() {
  first_look_ = true;
  hints_.clear();
}

void Writers::derive(Facts& facts) {
  const bool first_look = std::exchange(first_look_, false);
  if (facts.writers.empty()) return;
  drop_derived(facts);
  if (first_look) {
    const auto members = members_in(facts);
    topology_.keep_only(members);
    std::erase_if(commits_, [&members](const auto& one) { return !members.contains(one.first); });
  }
  topology_.observe(facts);
  const auto readings = facts.readings.size();
  for (const auto& state : facts.writers) {
    const auto& writer = topology_.at(state.member);
    if (!topology_.is_leaderless() && !state.elected) add_claim(writer, facts);
    if (!topology_.is_leaderless() || writer.has_source()) add_position(writer, facts);
    if (!first_look) continue;
    add_stopped_channels(writer, facts);
    add_hanging_commits(writer, facts);
    if (state.writable && state.may_lead && topology_.is_detached(writer))
      hints_.push_back(
          hint(fmt::format("this server is writable and has no source, but {} appears to be the "
                           "primary: if this is a replica, set read_only and restart replication",
                           topology_.other_leader(writer)->state.member),
               state.member));
  }
  // The readings compare members, and a later look probes only one.
  if (!first_look) facts.readings.resize(readings);
}

void Writers::add_hints(std::vector<Warning>& into) const {
  into.insert(into.end(), hints_.begin(), hints_.end());
}

void Writers::add_claim(const Writer& writer, Facts& into) const {
  auto& claim = into.claims.emplace_back();
  claim.member = writer.state.member;
  claim.asked = writer.state.asked;
  claim.claim = topology_.claim_of(writer);
  claim.tenure.token = writer.state.identity;
  claim.votes = false;
  claim.names_leader = writer.leads || writer.state.channels_known;
  // A replica of a replica follows the same leader.
  bool heard = true;
  const auto* next = &writer;
  for (std::size_t steps = 0;
       steps < topology_.size() && next != nullptr && !next->leads && next->has_source(); ++steps) {
    const auto& channel = next->state.channels.front();
    next = topology_.source_of(*next);
    claim.follows = next != nullptr ? next->state.member : channel.address;
    claim.hears_leader = heard = heard && channel.receives;
  }
}

void Writers::add_position(const Writer& writer, Facts& into) const {
  const auto& state = writer.state;
  auto& position = into.positions.emplace_back();
  position.member = position.reported_by = state.member;
  position.asked = state.asked;
  position.role = writer.leads ? Role::leader : Role::replica;
  position.unit = PositionUnit::entries;
  position.told_lag = state.told_lag;
  if (needs_its_channels(writer)) {
    position.link = writer.is_following() ? Link::up : Link::down;
    const auto& worst = *std::ranges::max_element(state.channels, {}, &ReplicationChannel::behind);
    position.delay = worst.delay;
    // A replica that is still connecting reports 0.
    if (writer.is_following()) position.told_lag = worst.behind;
  }
  if (topology_.is_detached(writer)) position.link = Link::down;
  if (!state.transactions_known) return;
  const auto* const other = topology_.other_leader(writer);
  const bool compares = other != nullptr && other->state.transactions_known;
  if (!writer.leads && !compares) return;
  const bool is_current = compares && writer.heard() - other->heard() < kSameLook;
  const auto& has = writer.transactions;
  position.lineage = "gtid";
  position.position = writer.leads ? has.count() : has.count_of(other->transactions, state.origin);
  if (!writer.leads && !is_current) {
    // The replica may have received more than the leader had when it last answered.
    position.position += has.count_beyond(other->transactions, other->state.origin);
    return;
  }
  // A member that is never promoted may have transactions of its own.
  if (!state.may_lead) return;
  const auto diverged = is_current ? has.count_beyond(other->transactions, state.origin) : 0;
  position.diverged = diverged > 0;
  add_reading(kDivergedTransactions, writer, diverged,
              diverged > 0 ? fmt::format("{} that {} does not have", diverged, other->state.member) : "",
              into);
}

/// Every commit waits for a moment. Commits hang if some wait in two rounds and none finishes in between.
void Writers::add_hanging_commits(const Writer& writer, Facts& into) {
  const auto& state = writer.state;
  Commits now;
  if (state.unacknowledged > 0U) now.acknowledged = state.acknowledged;
  // Without GTIDs, an applier counts as committing for as long as a replicated transaction runs.
  const bool may_apply =
      !state.channels_known || std::ranges::any_of(state.channels, &ReplicationChannel::applies);
  if (state.committing > 0U && (state.transactions_known || !may_apply))
    now.finished = state.transactions_known ? writer.own : state.logged;
  const auto before = std::exchange(commits_[state.member], now);
  if (now.acknowledged && now.acknowledged == before.acknowledged) {
    add_reading(kMysqlCommitsHanging, writer, std::max(*state.unacknowledged, state.committing.value_or(0)),
                "no semi-synchronous replica acknowledges them", into);
  } else if (now.finished && now.finished == before.finished) {
    add_reading(kMysqlCommitsHanging, writer, *state.committing,
                "the binary log is not being written; check its disk", into);
  } else if (state.unacknowledged || state.committing) {
    add_reading(kMysqlCommitsHanging, writer, 0, "", into);
  }
}

}  // namespace qw::signals
