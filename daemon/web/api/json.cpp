#include <algorithm>
#include <boost/json.hpp>
#include <cmath>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/stalled_owners.hpp"
#include "daemon/core/model/wires.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "daemon/web/server/site.hpp"

namespace qw::exporting {
namespace {

namespace json = boost::json;

/// JSON has no NaN and no infinity; what cannot be said is null. Whole numbers are written as such.
json::value number(double value) {
  constexpr double kExact = 9007199254740992.0;  // 2^53
  if (!std::isfinite(value)) return nullptr;
  if (std::fabs(value) <= kExact && std::trunc(value) == value) return static_cast<std::int64_t>(value);
  return value;
}
json::value number_or_null(const std::optional<double>& value) {
  return value ? number(*value) : json::value(nullptr);
}

/// Epochs and positions need all 64 bits, which a JSON number does not carry safely.
json::value exact(std::uint64_t value) {
  return json::string(std::to_string(value));
}
json::value exact_or_null(const std::optional<std::uint64_t>& value) {
  return value ? exact(*value) : json::value(nullptr);
}

/// What a target said may be no UTF-8, which JSON has to be.
json::value text(std::string_view value) {
  constexpr std::size_t kMaxText = 4096;
  return json::string(is_valid_utf8(value) ? std::string(value) : sanitize(value, kMaxText));
}
json::value text_or_null(const std::optional<std::string>& value) {
  return value ? text(*value) : json::value(nullptr);
}

std::string_view name(Claim claim) {
  switch (claim) {
    case Claim::leader:
      return "leader";
    case Claim::not_leader:
      return "not_leader";
    case Claim::unknown:
      break;
  }
  return "unknown";
}

std::string_view name(Role role) {
  switch (role) {
    case Role::leader:
      return "leader";
    case Role::replica:
      return "replica";
    case Role::unknown:
      break;
  }
  return "unknown";
}

std::string_view name(Link link) {
  switch (link) {
    case Link::up:
      return "up";
    case Link::down:
      return "down";
    case Link::unknown:
      break;
  }
  return "unknown";
}

std::string_view name(ConsumerState state) {
  switch (state) {
    case ConsumerState::stable:
      return "stable";
    case ConsumerState::rebalancing:
      return "rebalancing";
    case ConsumerState::empty:
      return "empty";
    case ConsumerState::dead:
      return "dead";
    case ConsumerState::unknown:
      break;
  }
  return "unknown";
}

/// Times of facts are seconds after the round began.
class FactWriter {
 public:
  explicit FactWriter(const Round& round) : started_(round.started) {}

  void write(const Facts& facts, JsonStream& out) const {
    write_list(out, "claims", facts.claims);
    write_list(out, "memberships", facts.memberships);
    write_list(out, "positions", facts.positions);
    write_list(out, "groups", facts.groups);
    write_list(out, "topics", facts.topics);
    write_list(out, "offsets", facts.offsets);
    write_list(out, "round_trips", facts.round_trips, kMostTrips);
    if (facts.round_trips.size() > kMostTrips)
      out.key("round_trips_left_out").value(facts.round_trips.size() - kMostTrips);
    write_list(out, "trains", facts.trains);
    write_list(out, "clocks", facts.clocks);
    write_list(out, "readings", facts.readings);
    write_list(out, "warnings", facts.warnings);
    write_list(out, "unanswered", facts.unanswered);
    if (!facts.grants.empty()) write_list(out, "grants", facts.grants);
    if (!facts.lock_claims.empty()) write_list(out, "lock_claims", facts.lock_claims);
    if (!facts.backlogs.empty()) write_list(out, "backlogs", facts.backlogs);
    if (facts.traits.listing_deferred) out.key("listing_deferred").value(true);
  }

 private:
  /// A mesh has thousands of packets a round; what they come to is in the samples.
  static constexpr std::size_t kMostTrips = 500;

  template <class T>
  void write_list(JsonStream& out, std::string_view key, const std::vector<T>& facts,
                  std::size_t most = SIZE_MAX) const {
    out.key(key).array([&] {
      for (std::size_t i = 0; i < facts.size() && i < most; ++i) out.value(one(facts[i]));
    });
  }
  template <class T>
  json::array list(const std::vector<T>& facts) const {
    json::array out;
    out.reserve(facts.size());
    for (const auto& fact : facts) out.push_back(one(fact));
    return out;
  }

  json::object start(std::string_view member, const RequestTimes& asked, std::string_view scope = {}) const {
    json::object out;
    out["member"] = text(member);
    if (!scope.empty()) out["scope"] = text(scope);
    add(out, asked);
    return out;
  }
  void add(json::object& out, const RequestTimes& asked) const {
    out["sent_seconds"] = number(seconds(asked.sent - started_));
    out["received_seconds"] = number(seconds(asked.received - started_));
  }

  json::object one(const LeadershipClaim& claim) const {
    auto out = start(claim.member, claim.asked, claim.scope);
    out["claim"] = name(claim.claim);
    out["lineage"] = text(claim.tenure.lineage);
    out["epoch"] = exact_or_null(claim.tenure.epoch);
    out["token"] = text(claim.tenure.token);
    out["follows"] = text_or_null(claim.follows);
    out["names_leader"] = claim.names_leader;
    out["votes"] = claim.votes;
    out["may_lead"] = claim.may_lead;
    out["campaigning"] = claim.campaigning;
    out["handing_over"] = claim.handing_over;
    if (claim.progress) out["progress"] = text(*claim.progress);
    return out;
  }
  json::object one(const Grant& grant) const {
    auto out = start(grant.member, grant.asked, grant.scope);
    out["holder"] = text(grant.holder);
    out["token"] = exact_or_null(grant.token);
    if (grant.ttl) out["ttl_seconds"] = number(seconds(*grant.ttl));
    if (grant.left) out["left_seconds"] = number(seconds(*grant.left));
    if (grant.delay) out["delay_seconds"] = number(seconds(*grant.delay));
    if (grant.age) out["age_seconds"] = number(seconds(*grant.age));
    out["released"] = grant.released;
    out["handing_over"] = grant.handing_over;
    return out;
  }
  json::object one(const Backlog& backlog) const {
    auto out = start(backlog.member, backlog.asked);
    out["topic"] = text(backlog.topic);
    out["consumer_group"] = text(backlog.group);
    out[backlog.counted ? "waiting" : "waiting_at_least"] = exact(backlog.waiting);
    out["unacknowledged"] = exact_or_null(backlog.unacknowledged);
    out["consumers"] = exact_or_null(backlog.consumers);
    out["oldest_seconds"] = seconds_or_null(backlog.oldest);
    if (!backlog.message.empty()) out["most_delivered"] = text(backlog.message);
    if (!backlog.holder.empty()) out["holder"] = text(backlog.holder);
    return out;
  }
  json::object one(const LockClaim& claim) const {
    auto out = start(claim.member, claim.asked, claim.scope);
    out["leads"] = claim.leads;
    out["holds"] = claim.holds ? json::value(*claim.holds) : json::value();
    out["holder"] = text(claim.holder);
    return out;
  }
  json::object one(const Membership& membership) const {
    auto out = start(membership.member, membership.asked, membership.scope);
    out["lineage"] = text(membership.lineage);
    out["voters"] = membership.voters;
    out["learners"] = membership.learners;
    return out;
  }
  json::object one(const ReplicaPosition& position) const {
    auto out = start(position.member, position.asked, position.scope);
    out["reported_by"] = text(position.reported_by);
    out["role"] = name(position.role);
    out["lineage"] = text(position.lineage);
    out["position"] = exact(position.position);
    out["unit"] = position.unit == PositionUnit::bytes     ? "bytes"
                  : position.unit == PositionUnit::entries ? "entries"
                                                           : "timestamp";
    if (position.committed) out["committed"] = exact(*position.committed);
    out["link"] = name(position.link);
    if (position.data_until) out["data_until"] = exact(*position.data_until);
    out["forked_from"] = nullptr;
    if (position.forked_from) {
      json::object fork;
      fork["lineage"] = text(position.forked_from->lineage);
      fork["position"] = exact(position.forked_from->position);
      out["forked_from"] = std::move(fork);
    }
    return out;
  }
  json::object one(const ConsumerGroup& group) const {
    json::object out;
    out["consumer_group"] = text(group.name);
    add(out, group.asked);
    out["coordinator"] = text(group.coordinator);
    out["state"] = name(group.state);
    out["members"] = group.members ? json::value(*group.members) : json::value(nullptr);
    out["topics"] = list(group.topics);
    return out;
  }
  json::object one(const GroupTopic& topic) const {
    json::object out;
    out["topic"] = text(topic.topic);
    json::array commits;
    for (const auto& commit : topic.commits) {
      json::object written;
      written["partition"] = commit.partition;
      written["committed"] = exact(commit.committed);
      written["assigned"] = std::ranges::binary_search(topic.assigned, commit.partition);
      commits.push_back(std::move(written));
    }
    out["commits"] = std::move(commits);
    return out;
  }
  json::object one(const TopicLog& topic) const {
    json::object out;
    out["topic"] = text(topic.topic);
    out["compacted"] = topic.compacted;
    out["retention_seconds"] = seconds_or_null(topic.retention);
    out["partitions"] = list(topic.partitions);
    return out;
  }
  json::object one(const PartitionLog& log) const {
    json::object out;
    out["partition"] = log.partition;
    out["leaderless"] = log.leaderless;
    out["end"] = exact_or_null(log.end);
    out["stable_end"] = exact_or_null(log.stable_end);
    out["start"] = exact_or_null(log.start);
    add(out, log.asked_end);
    return out;
  }
  json::object one(const OffsetAt& answer) const {
    json::object out;
    out["topic"] = text(answer.question.topic);
    out["partition"] = answer.question.partition;
    out["at"] = format_time(answer.question.at);
    add(out, answer.asked);
    out["offset"] = exact_or_null(answer.offset);
    return out;
  }
  json::object one(const RoundTrip& trip) const {
    auto out = start(trip.member, trip.asked);
    out["method"] = text(trip.method);
    out["seconds"] = number(seconds(trip.value));
    out["error_seconds"] = seconds_or_null(trip.error);
    if (!trip.path.empty()) out["path"] = text(trip.path);
    if (trip.held) out["held_seconds"] = seconds_or_null(trip.held);
    if (trip.send_lag) out["send_lag_seconds"] = seconds_or_null(trip.send_lag);
    return out;
  }
  static json::value seconds_or_null(const std::optional<Nanoseconds>& time) {
    return time ? number(seconds(*time)) : json::value(nullptr);
  }
  json::object one(const PacketTrain& train) const {
    auto out = start(train.member, train.asked);
    out["method"] = text(train.method);
    out["path"] = text(train.path);
    out["sent"] = train.sent;
    out["received"] = train.received;
    if (train.lost_forward) out["lost_forward"] = *train.lost_forward;
    if (train.lost_backward) out["lost_backward"] = *train.lost_backward;
    out["duplicates"] = train.duplicates;
    out["reordered"] = train.reordered;
    out["late"] = train.late;
    out["disturbed"] = train.disturbed;
    out["extra"] = train.extra;
    if (!train.degraded_from.empty()) out["degraded_from"] = text(train.degraded_from);
    return out;
  }
  json::object one(const ClockReading& clock) const {
    auto out = start(clock.member, clock.asked);
    out["source"] = text(clock.source);
    out["remote"] = format_time(clock.remote);
    out["remote_nanoseconds"] = json::string(std::to_string(clock.remote.time_since_epoch().count()));
    out["resolution_seconds"] = number(seconds(clock.resolution));
    // All that this reading proves: the offset lies in between.
    out["offset_lower_seconds"] = number(seconds(clock.remote - clock.local_received));
    out["offset_upper_seconds"] = number(seconds(clock.remote + clock.resolution - clock.local_sent));
    return out;
  }
  json::object one(const Reading& reading) const {
    json::object labels;
    for (const auto& [label, value] : reading.labels) labels[label] = text(value);
    json::object out;
    out["name"] = reading.family->name;
    out["labels"] = std::move(labels);
    out["value"] = number(reading.value);
    if (!reading.detail.empty()) out["detail"] = text(reading.detail);
    return out;
  }
  json::object one(const Warning& warning) const {
    json::object out;
    out["member"] = text(warning.member);
    out["text"] = text(warning.text);
    return out;
  }
  json::object one(const Unanswered& unanswered) const {
    auto out = start(unanswered.member, unanswered.asked);
    out["kind"] = qw::name(unanswered.error.kind());
    out["reason"] = text(unanswered.error.message());
    return out;
  }

  SteadyTime started_;
};

json::object sample_object(const Sample& sample) {
  json::object labels;
  for (const auto& [label, value] : sample.series->labels) labels[label] = text(value);
  json::object out;
  out["name"] = std::string(sample.series->family->name) + std::string(sample.series->suffix);
  out["labels"] = std::move(labels);
  out["value"] = number(sample.value);
  return out;
}

json::array owners_json(std::span<const PartitionOwner> owners) {
  json::array out;
  for (const auto& owner : owners) {
    json::object one;
    one["client_id"] = text(owner.client_id);
    one["host"] = text(owner.host);
    one["partitions"] = json::array(owner.partitions.begin(), owner.partitions.end());
    out.push_back(std::move(one));
  }
  return out;
}

/// For people and their scripts: why each group is behind, the worst first. All numbers are in the samples.
json::array consumers(const Round& round) {
  constexpr std::size_t kMost = 100;
  json::array out;
  const StalledOwners stalled(round);
  for (const auto& row : consumers_of(round.samples)) {
    if (out.size() == kMost) break;
    json::object one;
    one["consumer_group"] = text(row.group);
    one["topic"] = text(row.topic);
    one["status"] = qw::name(row.status);
    one["cause"] = describe(row);
    if (const auto owners = stalled.of(row.group, row.topic); !owners.empty())
      one["stalled_owners"] = owners_json(owners);
    one["lag_messages"] = number_or_null(row.messages);
    // The series is absent for a lower bound of 0, but this field has always been a number then.
    const bool is_lower_bound = std::isinf(row.error_seconds.value_or(0));
    one["lag_seconds"] = number_or_null(is_lower_bound ? row.seconds.value_or(0) : row.seconds);
    one["lag_is_lower_bound"] = is_lower_bound;
    one["lag_error_seconds"] = number_or_null(row.error_seconds);
    out.push_back(std::move(one));
  }
  return out;
}

/// The way to each node, those in trouble first. All numbers are in the samples.
json::array peers(const Round& round) {
  json::array out;
  for (const auto& row : wires_of(round.samples)) {
    json::object one;
    one["member"] = text(row.member);
    one["method"] = text(row.method);
    one["rtt_seconds"] = number_or_null(row.seconds);
    one["rtt_error_seconds"] = number_or_null(row.error_seconds);
    one["jitter_seconds"] = number_or_null(row.jitter_seconds);
    one["loss_ratio"] = number_or_null(row.loss_ratio);
    one["loss_samples"] = number_or_null(row.loss_samples);
    one["in_trouble"] = in_trouble(row);
    one["cause"] = describe(row);
    out.push_back(std::move(one));
  }
  return out;
}

void write_members(const Round& round, JsonStream& out) {
  out.key("system").value(text(round.target.system));
  out.key("target").value(text(round.target.name));
  out.key("round").value(round.number);
  out.key("at").value(text(format_time(round.at)));
  out.key("duration_seconds").value(number(seconds(round.finished - round.started)));
  out.key("success").value(round.success);
  out.key("reason").value(text(round.reason));
  out.key("facts").object([&] { FactWriter(round).write(*round.facts, out); });
  out.key("consumers").value(consumers(round));
  out.key("peers").value(peers(round));
  out.key("samples").array([&] {
    for (const auto& sample : round.samples) out.value(sample_object(sample));
  });
}

}  // namespace

std::string round_json(const Round& round) {
  std::string body;
  JsonStream out([&body](std::string_view piece) { body += piece; });
  out.object([&] { write_members(round, out); });
  return body;
}

void write_targets_json(const store::Snapshot& snapshot, WallTime now_wall, SteadyTime now,
                        const TextSink& sink) {
  JsonStream out(sink);
  const auto write_target = [&](const Round& round) {
    write_members(round, out);
    out.key("age_seconds").value(number(seconds(now - round.started)));
  };
  out.object([&] {
    out.key("now").value(text(format_time(now_wall)));
    out.key("targets").array([&] {
      for (const auto& round : snapshot.rounds) out.object([&] { write_target(*round); });
    });
  });
}

}  // namespace qw::exporting
