#include "probes/signals/writers/writers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/core/model/warnings.hpp"
#include "probes/signals/common/rewound_leader.hpp"
#include "probes/signals/leadership/side_metrics.hpp"
#include "probes/signals/writers/writer_metrics.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kMaxChannelErrors = 5;

void drop_derived(Facts& facts) {
  facts.positions.clear();
  std::erase_if(facts.claims, [&facts](const LeadershipClaim& claim) {
    const auto state = std::ranges::find(facts.writers, claim.member, &WriterState::member);
    return state != facts.writers.end() && !state->elected;
  });
  std::erase_if(facts.readings, [](const Reading& reading) {
    return reading.family == &kDivergedTransactions || reading.family == &kMysqlStopped ||
           reading.family == &kMysqlCommitsHanging || reading.family == &kMysqlChannelUp ||
           reading.family == &kMysqlMissing || reading.family == &kUnsharedTransactions;
  });
}

std::string describe_stopped_channel(const ReplicationChannel& channel) {
  if (channel.connecting && channel.applies)
    return channel.error.empty() ? "connecting to " + channel.address : channel.error;
  const bool has_receiver = channel.receives || channel.connecting;
  const std::string threads = channel.applies ? "the receiver is stopped"
                              : has_receiver  ? "the applier is stopped"
                                              : "the receiver and the applier are stopped";
  if (!channel.error.empty()) return threads + ": " + channel.error;
  return threads + (channel.has_until ? " and an UNTIL condition is set" : " without an error") +
         (channel.receives ? ", while the receiver is running" : "");
}

void add_channels(const Topology& topology, const Writer& writer, Facts& into) {
  if (!writer.state.channels_known) return;
  auto channels =
      topology.needs_its_channels(writer) ? writer.state.channels : std::vector<ReplicationChannel>();
  channels.insert(channels.end(), writer.foreign_channels.begin(), writer.foreign_channels.end());

  std::uint64_t stopped = 0;
  std::string reasons;
  std::set<std::string_view> names;
  for (const auto& channel : channels) {
    if (names.insert(channel.name).second) {
      add_reading(kMysqlChannelUp, writer.state, channel.runs() ? 1 : 0, "", into);
      if (!channel.name.empty()) into.readings.back().labels.emplace_back("name", channel.name);
    }
    if (channel.runs() || ++stopped > kMaxChannelErrors) continue;
    reasons.append(reasons.empty() ? "" : ", ")
        .append(channel.name.empty() ? "" : "channel " + channel.name + ": ")
        .append(describe_stopped_channel(channel));
  }
  add_reading(kMysqlStopped, writer.state, stopped, std::move(reasons), into);
}

/// A server beside a ring or a multi-primary group, without a channel from it.
void add_missing_link(const WriterState& state, Facts& into) {
  auto& position = into.positions.emplace_back();
  position.member = position.reported_by = state.member;
  position.asked = state.asked;
  position.role = Role::replica;
  position.link = Link::down;
}

}  // namespace

void Writers::begin() {
  first_poll_ = true;
  hints_.clear();
}

void Writers::derive(Facts& facts) {
  const bool first_poll = std::exchange(first_poll_, false);
  if (facts.writers.empty()) return;
  drop_derived(facts);
  if (first_poll) {
    const auto members = members_in(facts);
    topology_.keep_only(members);
    positions_.begin_round(facts);
    std::erase_if(commits_, [&members](const auto& entry) { return !members.contains(entry.first); });
  }

  topology_.observe(facts);
  for (const auto& state : facts.writers) positions_.observe(topology_, topology_.at(state.member));

  const auto readings = facts.readings.size();
  for (const auto& state : facts.writers) {
    const auto& writer = topology_.at(state.member);
    if (!topology_.is_leaderless() && !state.elected) add_claim(writer, facts);
    if (!topology_.is_leaderless() || writer.has_source()) {
      positions_.add(topology_, writer, facts);
      if (first_poll && positions_.is_stranded(writer)) hints_.push_back(rewound_leader_hint(state.member));
    } else if (!state.multi_primary && !state.elected && state.channels_known) {
      add_missing_link(state, facts);
    }
    if (!first_poll) continue;
    add_channels(topology_, writer, facts);
    add_hanging_commits(writer, facts);
    if (state.writable && state.may_lead && topology_.is_detached(writer))
      hints_.push_back(
          hint(fmt::format("this server is writable and has no source, but {} appears to be the "
                           "primary: if no client writes here, set read_only and restart replication",
                           topology_.other_leader(writer)->state.member),
               state.member));
  }

  // The readings compare members, and a later poll covers only one.
  if (!first_poll) facts.readings.resize(readings);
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
  bool receives = true;
  const auto* next = &writer;
  for (std::size_t steps = 0;
       steps < topology_.size() && next != nullptr && !next->leads && next->has_source(); ++steps) {
    const auto& channel = next->state.channels.front();
    next = topology_.source_of(*next);
    claim.follows = next != nullptr ? next->state.member : channel.address;
    claim.hears_leader = receives = receives && channel.receives;
  }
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
    add_reading(kMysqlCommitsHanging, state, std::max(*state.unacknowledged, state.committing.value_or(0)),
                "no semi-synchronous replica acknowledges them", into);
  } else if (now.finished && now.finished == before.finished) {
    add_reading(kMysqlCommitsHanging, state, *state.committing,
                "the binary log is not being written; check its disk", into);
  } else if (state.unacknowledged || state.committing) {
    add_reading(kMysqlCommitsHanging, state, 0, "", into);
  }
}

}  // namespace qw::signals
