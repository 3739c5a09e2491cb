#include <algorithm>
#include <boost/json.hpp>
#include <cmath>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/utf8.hpp"
#include "daemon/core/model/affected_partitions.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/wires.hpp"
#include "daemon/history/recording/fact_fields.hpp"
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

/// What a target said may be no UTF-8, which JSON has to be.
json::value text(std::string_view value) {
  return json::string(made_valid(std::string(value)));
}

json::object labels_object(const auto& pairs) {
  json::object out;
  for (const auto& [label, value] : pairs) out[label] = text(value);
  return out;
}

/// In the order of kFactLists.
// clang-format off
constexpr std::array kFactKeys{
    "claims", "memberships", "positions", "groups", "topics", "offsets", "first_readable", "round_trips",
    "trains", "clocks", "clock_states", "local_clocks", "readings", "warnings", "unanswered", "grants",
    "lock_claims", "backlogs", "views", "writers", "names", "name_answers", "backends", "shard_replicas",
    "responded", "peer_traffic", "service", "pending_work", "processes", "histories", "replaced_histories",
    "applied_states", "observations", "requirements", "risky_settings", "headroom", "member_round_trips",
    "topic_sizes", "write_counts", "discarded_writes"};
// clang-format on
static_assert(kFactKeys.size() == recording::kFactWords.size());

template <class Fact, class... Kinds>
constexpr bool kIsAnyOf = (std::same_as<Fact, Kinds> || ...);
/// Other lists are absent while they are empty.
template <class Fact>
constexpr bool kIsAlwaysListed =
    kIsAnyOf<Fact, LeadershipClaim, Membership, ReplicaPosition, ConsumerGroup, TopicLog, OffsetAt, RoundTrip,
             PacketTrain, ClockReading, Reading, Warning, Unanswered>;
/// Other lists end after kMaxEntries. A mesh has thousands of round trips in each probe round.
template <class Fact>
constexpr bool kIsComplete =
    kIsAnyOf<Fact, Grant, LockClaim, Backlog> || (kIsAlwaysListed<Fact> && !std::same_as<Fact, RoundTrip>);
/// Includes the entries of nested lists.
constexpr std::size_t kMaxEntries = 500;

/// Converts a fact to an object, following the table of fields that recordings use.
class FactObject {
 public:
  /// Times are seconds after `started`. Each entry of a nested list is subtracted from `budget`.
  template <class Fact>
  static json::object of(const Fact& fact, SteadyTime started, std::size_t& budget) {
    FactObject object(started, budget);
    object.add(fact);
    return std::move(object.out_);
  }

  // The interface of recording::fields().
  template <class T>
  void operator()(std::string_view name, const T& value, const std::type_identity_t<T>& /*otherwise*/ = {}) {
    if (shown_.empty() || std::ranges::count(shown_, name) > 0 ||
        (std::ranges::count(shown_if_set_, name) > 0 && is_set(value)))
      put(name, value);
  }
  void text(std::string_view name, const auto& value, recording::Text /*kind*/) { (*this)(name, value); }
  void family(std::string_view /*name*/, const MetricFamily* value) { out_["name"] = value->name; }
  void labels(std::string_view name, const auto& pairs) { out_[name] = labels_object(pairs); }
  void error(const Error& value) {
    out_["kind"] = qw::name(value.kind());
    put("reason", value.message());
  }

 private:
  using Names = std::initializer_list<std::string_view>;

  FactObject(SteadyTime started, std::size_t& budget) : started_(started), budget_(budget) {}

  void add(const auto& fact, Names shown = {}, Names shown_if_set = {}) {
    shown_ = shown;
    shown_if_set_ = shown_if_set;
    recording::fields(*this, fact);
    shown_ = shown_if_set_ = {};
  }

  // These kinds show only some fields, or have names in the API that differ from the table.
  void add(const LeadershipClaim& claim) {
    add(claim,
        {"member", "asked", "claim", "lineage", "epoch", "token", "follows", "names_leader", "votes",
         "may_lead", "campaigning", "handing_over"},
        {"scope", "progress"});
  }
  void add(const Grant& grant) {
    add(grant, {"member", "asked", "holder", "token", "released", "handing_over"},
        {"scope", "ttl", "left", "delay", "age"});
  }
  void add(const LockClaim& claim) { add(claim, {"member", "asked", "leads", "holds", "holder"}, {"scope"}); }
  void add(const Membership& fact) {
    add(fact, {"member", "asked", "lineage", "voters", "learners"}, {"scope"});
  }
  void add(const TopicLog& topic) { add(topic, {"topic", "compacted", "retention", "partitions"}); }
  void add(const OffsetAt& offset) { add(offset, {"topic", "partition", "at", "asked", "offset"}); }
  void add(const Reading& reading) { add(reading, {"value"}, {"detail"}); }
  void add(const Warning& warning) { add(warning, {"member", "text"}); }
  void add(const Unanswered& unanswered) { add(unanswered, {"member", "asked"}); }
  void add(const ReplicaPosition& position) {
    add(position,
        {"member", "asked", "reported_by", "role", "lineage", "position", "unit", "link", "forked_from"},
        {"scope", "committed", "data_until"});
  }
  void add(const PacketTrain& train) {
    has_small_counts_ = true;
    add(train,
        {"member", "asked", "method", "path", "sent", "received", "duplicates", "reordered", "late",
         "disturbed", "extra"},
        {"lost_forward", "lost_backward", "degraded_from"});
  }
  void add(const Backlog& backlog) {
    add(backlog, {"member", "asked", "topic", "unacknowledged", "oldest"}, {"holder"});
    put("consumer_group", backlog.group);
    put(backlog.counted ? "waiting" : "waiting_at_least", backlog.waiting);
    put("consumers", std::optional<std::uint64_t>(backlog.consumers));
    if (!backlog.message.empty()) put("most_delivered", backlog.message);
  }
  void add(const ConsumerGroup& group) {
    put("consumer_group", group.name);
    add(group, {"asked", "coordinator", "state", "members", "topics"});
  }
  void add(const GroupTopic& topic) {
    add(topic, {"topic", "commits"});
    for (auto& commit : out_["commits"].as_array())
      commit.as_object().emplace(
          "assigned",
          std::ranges::binary_search(topic.assigned, commit.at("partition").to_number<std::int64_t>()));
  }
  void add(const RoundTrip& trip) {
    add(trip, {"member", "asked", "method", "error"}, {"path", "held", "send_lag"});
    out_["seconds"] = convert(trip.value);
  }
  void add(const ClockReading& clock) {
    add(clock, {"member", "asked", "source", "remote", "resolution"});
    put("remote_nanoseconds", clock.remote.time_since_epoch().count());
    // All that this reading proves: the offset lies in between.
    put("offset_lower", clock.remote - clock.local_received);
    put("offset_upper", clock.remote + clock.resolution - clock.local_sent);
  }

  template <class T>
  static bool is_set(const T& value) {
    if constexpr (requires { value.has_value(); }) return value.has_value();
    if constexpr (requires { value.empty(); }) return !value.empty();
    return true;
  }

  template <class T>
  void put(std::string_view name, const T& value) {
    constexpr bool kIsTime =
        kIsAnyOf<T, Nanoseconds, SteadyTime, std::optional<Nanoseconds>, std::optional<SteadyTime>>;
    out_.emplace(std::string(name) + (kIsTime ? "_seconds" : ""), convert(value));
  }
  void put(std::string_view /*name*/, const RequestTimes& times) {
    put("sent", times.sent);
    put("received", times.received);
  }
  template <class T>
  void put(std::string_view name, const std::vector<T>& list) {
    const auto count = std::min(list.size(), budget_);
    budget_ -= count;
    auto& array = out_[name].emplace_array();
    for (const auto& entry : std::span(list).first(count)) array.push_back(convert(entry));
    if (count < list.size()) out_[std::string(name) + "_left_out"] = list.size() - count;
  }

  json::value convert(const std::string& value) { return exporting::text(value); }
  json::value convert(double value) { return number(value); }
  json::value convert(Nanoseconds value) { return number(seconds(value)); }
  json::value convert(SteadyTime value) { return convert(value - started_); }
  json::value convert(WallTime value) { return convert(format_time(value)); }
  template <class T>
  json::value convert(const T& value) {
    if constexpr (requires { value.has_value(); }) {
      return value ? convert(*value) : nullptr;
    } else if constexpr (std::is_enum_v<T>) {
      return json::string(recording::kWordsOf<T>[static_cast<std::size_t>(value)]);
    } else if constexpr (std::integral<T>) {
      // Epochs and positions need all 64 bits, which a JSON number does not carry safely.
      return sizeof(T) == 8 && !has_small_counts_ ? convert(std::to_string(value)) : json::value(value);
    } else {
      return of(value, started_, budget_);
    }
  }

  SteadyTime started_;
  std::size_t& budget_;
  std::span<const std::string_view> shown_, shown_if_set_;  ///< both empty: all fields
  bool has_small_counts_ = false;
  json::object out_;
};

void write_facts(const Round& round, JsonStream& out) {
  const auto write_list = [&]<class Fact>(std::vector<Fact> Facts::* list) {
    const auto& facts = (*round.facts).*list;
    if (facts.empty() && !kIsAlwaysListed<Fact>) return;

    const std::string key(kFactKeys.at(fact_list_index(list)));
    std::size_t written = 0, budget = kIsComplete<Fact> ? SIZE_MAX : kMaxEntries;
    out.key(key).array([&] {
      while (written < facts.size() && budget > 0)
        out.value(FactObject::of(facts[written++], round.started, --budget));
    });
    if (written < facts.size()) out.key(key + "_left_out").value(facts.size() - written);
  };
  std::apply([&](auto... list) { (write_list(list), ...); }, kFactLists);
  if (round.facts->traits.listing_deferred) out.key("listing_deferred").value(true);
}

void write_sample(const Sample& sample, JsonStream& out) {
  out.key("name").text(std::string(sample.series->family->name) + std::string(sample.series->suffix));
  out.key("labels").value(labels_object(sample.series->labels));
  out.key("value").value(number(sample.value));
}

void write_owner(const PartitionOwner& owner, JsonStream& out) {
  out.key("client_id").value(text(owner.client_id));
  out.key("host").value(text(owner.host));
  out.key("partitions").value(json::array(owner.partitions.begin(), owner.partitions.end()));
}

void write_lateness(const Round& round, const ConsumerRow& row, JsonStream& out) {
  if (const auto threshold = exceeded_threshold(round, row))
    out.key("exceeded_threshold_seconds").value(number(*threshold));
  const auto affected = affected_partitions(round, row);
  if (affected.ids.empty()) return;
  out.key("partitions").value(affected.total);
  out.key("affected_partitions").value(affected.ids.size());
  if (affected.owners.empty()) return;
  out.key("owners").objects(affected.owners, write_owner);
  if (row.status == ConsumerStatus::stalled) out.key("stalled_owners").objects(affected.owners, write_owner);
}

/// For people and their scripts: why each group is behind, the worst first. All numbers are in the samples.
void write_consumers(const Round& round, JsonStream& list) {
  constexpr std::size_t kMaxConsumers = 100;
  const auto rows = consumers_of(round.samples);
  list.objects(std::span(rows).first(std::min(rows.size(), kMaxConsumers)),
               [&](const auto& row, JsonStream& out) {
                 out.key("consumer_group").value(text(row.group));
                 out.key("topic").value(text(row.topic));
                 out.key("status").text(qw::name(row.status));
                 out.key("cause").text(describe(row));
                 write_lateness(round, row, out);
                 out.key("lag_messages").value(number_or_null(row.messages));
                 out.key("lag_seconds").value(number_or_null(row.seconds));
                 out.key("lag_is_lower_bound").value(std::isinf(row.error_seconds.value_or(0)));
                 out.key("lag_error_seconds").value(number_or_null(row.error_seconds));
               });
}

/// The path to one node. All numbers are in the samples.
void write_peer(const WireRow& row, JsonStream& out) {
  out.key("member").value(text(row.member));
  out.key("method").value(text(row.method));
  out.key("rtt_seconds").value(number_or_null(row.seconds));
  out.key("rtt_error_seconds").value(number_or_null(row.error_seconds));
  out.key("jitter_seconds").value(number_or_null(row.jitter_seconds));
  out.key("loss_ratio").value(number_or_null(row.loss_ratio));
  out.key("loss_samples").value(number_or_null(row.loss_samples));
  out.key("in_trouble").value(in_trouble(row));
  out.key("cause").text(describe(row));
}

void write_members(const Round& round, JsonStream& out) {
  out.key("system").value(text(round.target.system));
  out.key("target").value(text(round.target.name));
  out.key("round").value(round.number);
  out.key("at").value(text(format_time(round.at)));
  out.key("duration_seconds").value(number(seconds(round.finished - round.started)));
  out.key("success").value(round.success);
  out.key("reason").value(text(round.reason));
  out.key("facts").object([&] { write_facts(round, out); });
  write_consumers(round, out.key("consumers"));
  out.key("peers").objects(wires_of(round.samples), write_peer);
  out.key("samples").objects(round.samples, write_sample);
}

}  // namespace

std::string round_json(const Round& round, std::string_view verdict) {
  return json_object([&](JsonStream& out) {
    write_members(round, out);
    if (!verdict.empty()) out.key("verdict").encoded(verdict);
  });
}

void write_targets_json(const store::Snapshot& snapshot, WallTime now_wall, SteadyTime now,
                        const TextSink& sink) {
  JsonStream out(sink);
  out.object([&] {
    out.key("now").value(text(format_time(now_wall)));
    out.key("targets").objects(snapshot.rounds, [now](const RoundPtr& round, JsonStream& target) {
      write_members(*round, target);
      target.key("age_seconds").value(number(seconds(now - round->started)));
    });
  });
}

}  // namespace qw::exporting
