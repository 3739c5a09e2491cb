#include "probes/signals/consumers/consumer_lag.hpp"

#include <algorithm>
#include <string>
#include <unordered_map>

#include "daemon/core/model/warnings.hpp"
#include "probes/signals/consumers/consumer_evidence.hpp"
#include "probes/signals/consumers/consumer_reads.hpp"
#include "probes/signals/consumers/consumer_samples.hpp"
#include "probes/signals/consumers/dead_letters.hpp"
#include "probes/signals/consumers/partition_choice.hpp"

namespace qw::signals {
namespace {

// A look of so many questions is one request a leader; so many a round are far from a burden to anybody.
constexpr std::size_t kQuestionsOfLook = 500;
constexpr std::size_t kQuestionsOfRound = 4000;
// Lags of seconds come and go, and who has one has many: only a few are dated better than looks can.
constexpr std::size_t kYoungOfLook = 50;
// Nobody answers such questions, as it seems.
constexpr Nanoseconds kPause = std::chrono::seconds(15);

// Names come from the network.
constexpr std::size_t kMostGroups = 200'000;
// A missing group is kept this long while a member is unreachable that may be its coordinator.
constexpr Nanoseconds kRemembered = std::chrono::hours(1);
// While a group moves to another coordinator, no broker may list it.
constexpr std::uint32_t kRoundsUntilForgotten = 3;

/// A message that could be dated better.
struct Pending {
  Group* group;
  Consumer* consumer;
  Place* place;
  PartitionState* log;
  bool young;
};

/// Whether the probe knows of a coordinator that did not report its groups.
bool lacks_coordinator(const Facts& facts) {
  return std::ranges::any_of(facts.warnings, [](const Warning& warning) {
    return warning.part == name(GapPart::consumer_groups) &&
           (warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable);
  });
}

struct Hash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
};

}  // namespace

struct ConsumerLag::State {
  std::size_t unexported = 0;  ///< groups on topics that series_limit left out of the last report
  ConsumerDetail detail;
  PartitionLogs logs;
  PartitionOwners owners;
  TopicCounts topics;
  std::vector<ConsumerPartitions> partitions;  ///< of the last report
  std::vector<PartitionLag> lagging;           ///< of one consumer; kept for its capacity
  std::unordered_map<std::string, std::unique_ptr<Group>, Hash, std::equal_to<>> groups;
  std::uint32_t round = 0;
  std::uint32_t look = 0;
  enum class Awaits : std::uint8_t { groups, reads, offsets, nothing } awaits = Awaits::groups;
  bool told = false;         ///< of groups and topics, in this round
  bool told_before = false;  ///< all of them, in some round
  bool incomplete = false;   ///< a member or a coordinator was unavailable then
  SteadyTime now;            ///< the newest look at a group, or the end of the last round
  SteadyTime paused_until;
  SteadyTime hour;  ///< in which statuses are noted as held
  ConsumerReads reads;
  std::vector<Pending> pending;
  std::vector<OffsetQuestion> questions;
  std::vector<PartitionState*> asked;  ///< whom the questions are for
  std::size_t questions_asked = 0;

  bool beginning = false;  ///< it is not known yet whether this round lists the groups
  bool deferred = false;   ///< it does not, and the results of the last listing are written again

  void start_listing();
  void take_up(const Facts& facts);
  void take_up(const ConsumerGroup& told);
  void forget_groups();
  void date_all();
  void date_places(Group& group, Consumer& consumer);
  bool date(const Pending& pending, std::size_t* near = nullptr);
  LogTimes times_of(const Pending& one) const {
    return {.history = one.log->history,
            .truths = one.log->truths.get(),
            .tie = logs.tie(),
            .producers_stamp = one.consumer->log->producers_stamp};
  }
  void take_answers(const std::vector<OffsetAt>& answers);
  void plan_questions();
  void judge_all();
  ConsumerReport report_on(const Group& group, Consumer& consumer);
};

ConsumerLag::ConsumerLag() : state_(std::make_unique<State>()) {}
ConsumerLag::~ConsumerLag() = default;
ConsumerLag::ConsumerLag(ConsumerLag&&) noexcept = default;
ConsumerLag& ConsumerLag::operator=(ConsumerLag&&) noexcept = default;

void ConsumerLag::begin() {
  state_->beginning = true;
  state_->deferred = false;
}

void ConsumerLag::State::start_listing() {
  ++round;
  told_before |= std::exchange(told, false) && !incomplete;
  awaits = Awaits::groups;
  reads.begin();
  pending.clear();
  questions.clear();
  asked.clear();
  questions_asked = 0;
  logs.forget(round - 1, now);
}

void ConsumerLag::observe(const Facts& facts) {
  auto& state = *state_;
  if (std::exchange(state.beginning, false)) {
    state.deferred = facts.traits.listing_deferred;
    if (!state.deferred) state.start_listing();
  }
  if (state.deferred) return;
  ++state.look;
  switch (std::exchange(state.awaits, State::Awaits::nothing)) {
    case State::Awaits::groups:
      state.take_up(facts);
      break;
    case State::Awaits::reads:
      if (!state.reads.take(facts.first_readable, state.logs, state.round, state.now)) break;
      state.pending.clear();
      state.date_all();
      state.plan_questions();
      break;
    case State::Awaits::offsets:
      state.take_answers(facts.offsets);
      break;
    case State::Awaits::nothing:
      break;
  }
}

std::vector<ReadQuestion> ConsumerLag::ask_reads() {
  if (!state_->reads.questions().empty()) state_->awaits = State::Awaits::reads;
  return state_->reads.questions();
}

std::vector<OffsetQuestion> ConsumerLag::ask_offsets() {
  if (!state_->questions.empty()) state_->awaits = State::Awaits::offsets;
  return state_->questions;
}

void ConsumerLag::State::take_up(const Facts& facts) {
  detail = facts.traits.consumers;
  topics.observe(facts.topic_sizes, detail);
  if (facts.groups.empty() && facts.topics.empty() && facts.unanswered.empty() && groups.empty()) return;
  told = true;
  const bool may_hide_groups = lacks_coordinator(facts);
  incomplete = may_hide_groups || !facts.unanswered.empty();
  for (const auto& topic : facts.topics) logs.observe(topic, round);
  for (const auto& group : facts.groups) take_up(group);
  owners.keep_only(round);
  if (!may_hide_groups) forget_groups();
  for (auto& [name, group] : groups) {
    if (group->round == round) reads.consider(*group, round);
  }
  reads.plan(now);
  date_all();
  plan_questions();
}

// Two members may tell of one group while it moves from one to the other: the one that knows it counts.
void ConsumerLag::State::take_up(const ConsumerGroup& told_group) {
  auto found = groups.find(told_group.name);
  if (found == groups.end()) {
    if (groups.size() >= kMostGroups) return;
    found = groups.emplace(told_group.name, std::make_unique<Group>()).first;
    found->second->name = told_group.name;
    if (told_before) found->second->appeared = told_group.asked.received;
  }
  auto& group = *found->second;
  if (group.round == round && (group.state != ConsumerState::dead || told_group.state == ConsumerState::dead))
    return;
  group.missing_rounds = 0;
  follow(group, told_group, logs, round, detail);
  owners.observe(told_group, round);
  now = std::max(now, told_group.asked.received);
}

void ConsumerLag::State::forget_groups() {
  std::erase_if(groups, [this](auto& entry) {
    auto& group = *entry.second;
    if (group.round == round) return false;
    if (incomplete) return now - group.asked.received > kRemembered;
    const bool has_backlog =
        std::ranges::any_of(group.consumers, [](const Consumer& one) { return one.unread > 0; });
    return (!has_backlog || ++group.missing_rounds >= kRoundsUntilForgotten) && !forget(group, now);
  });
}

// Topic by topic, so that what is read is near.
void ConsumerLag::State::date_all() {
  std::vector<std::pair<Group*, Consumer*>> all;
  all.reserve(groups.size());
  for (auto& [name, group] : groups) {
    if (group->round != round) continue;
    for (auto& consumer : group->consumers) all.emplace_back(group.get(), &consumer);
  }
  std::ranges::sort(all, {}, [](const auto& one) { return one.second->log; });
  for (const auto& [group, consumer] : all) date_places(*group, *consumer);
}

void ConsumerLag::State::date_places(Group& group, Consumer& consumer) {
  if (!consumer.log || consumer.unsubscribed) return;
  const auto first = pending.size();
  auto surely = SteadyTime::max();  // the worst lag of all began before this
  std::size_t near = 0;
  for (auto& place : consumer.places) {
    if (place.lag == 0) {
      place.dated = false;
      continue;
    }
    auto* log = consumer.log->find(place.partition);
    if (!log) continue;
    const Pending one{.group = &group,
                      .consumer = &consumer,
                      .place = &place,
                      .log = log,
                      .young = group.asked.received - place.moved < detail.window};
    // What lies between two looks of ours stays there.
    const bool again = !place.dated || place.dated_by == DatedBy::at_least || log->disturbed;
    if (again && !date(one, &near)) continue;
    if (!place.dated) continue;
    surely = std::min(surely, place.latest);
    const auto age = group.looked() - place.latest;
    // Retention counts from the stamps of messages, which may be older than they are here.
    const bool wants_stamp = consumer.log->retention && age >= detail.window &&
                             place.stamped == SteadyTime{} && times_of(one).stamps_may_be_old();
    if (wants_stamp || place.dated_by == DatedBy::at_least ||
        place.latest - place.earliest > 2 * tolerance(age)) {
      pending.push_back(one);
      pending.back().young = place.dated_by != DatedBy::at_least && age < detail.window;
    }
  }
  // Only what may be the worst is worth a question.
  const auto mine = pending.begin() + static_cast<std::ptrdiff_t>(first);
  pending.erase(
      std::remove_if(mine, pending.end(), [&](const Pending& one) { return one.place->earliest > surely; }),
      pending.end());
}

bool ConsumerLag::State::date(const Pending& one, std::size_t* near) {
  auto& place = *one.place;
  place.oldest_unread = place.position(*one.log);
  const auto dated = signals::date(times_of(one), place.oldest_unread, one.group->looked(), look, near);
  place.dated = dated.has_value();
  if (!dated) return false;
  place.earliest = dated->earliest;
  place.latest = dated->latest;
  place.about = dated->about;
  place.dated_by = dated->by;
  place.stamped = dated->stamped.value_or(SteadyTime{});
  return true;
}

// Who was asked and said nothing is not asked again in this round.
void ConsumerLag::State::take_answers(const std::vector<OffsetAt>& answers) {
  std::vector<PartitionState*> answered;
  answered.reserve(answers.size());
  for (const auto& answer : answers) {
    if (auto* log = logs.observe(answer, look)) answered.push_back(log);
  }
  std::ranges::sort(answered);
  std::ranges::sort(asked);
  if (answered.empty() && !asked.empty()) paused_until = now + kPause;
  std::erase_if(pending, [&](const Pending& one) {
    if (!std::ranges::binary_search(answered, one.log)) return std::ranges::binary_search(asked, one.log);
    return !date(one);
  });
  plan_questions();
}

// One question a partition and look: its answer is for all groups.
void ConsumerLag::State::plan_questions() {
  questions.clear();
  asked.clear();
  if (now < paused_until || pending.empty()) return;
  std::size_t young = 0;
  const Consumer* last_young = nullptr;
  const auto most =
      std::min(kQuestionsOfLook, kQuestionsOfRound - std::min(kQuestionsOfRound, questions_asked));
  const auto start = (round * kQuestionsOfLook) % pending.size();  // another one begins in the next round
  std::vector<bool> done(pending.size());
  for (std::size_t i = 0; i < pending.size() && questions.size() < most; ++i) {
    const auto index = (start + i) % pending.size();
    const auto& one = pending[index];
    if (one.log->asked == look || !one.log->has_end || one.log->round != round) continue;
    if (one.young && (young >= kYoungOfLook || one.consumer == last_young)) continue;
    const auto at = next_question(times_of(one), one.place->position(*one.log), one.group->looked(), look);
    if (!at) {
      done[index] = true;
      continue;
    }
    one.log->asked = look;
    if (one.young) {
      ++young;
      last_young = one.consumer;
    }
    questions.push_back({.topic = one.consumer->topic, .partition = one.log->partition, .at = *at});
    asked.push_back(one.log);
  }
  questions_asked += questions.size();
  std::size_t index = 0;
  std::erase_if(pending, [&](const Pending&) { return done[index++]; });
}

void ConsumerLag::State::judge_all() {
  const bool new_hour = now - hour >= std::chrono::hours(1);
  if (new_hour) hour = now;
  for (auto& [name, group] : groups) {
    for (auto& consumer : group->consumers) {
      if (group->round == round) {
        evaluate_consumer(*group, consumer, window_of(detail, name, consumer.topic), round);
        park_dead_letters(*group, consumer, detail);
        choose_partitions(*group, consumer, detail);
      } else {
        consumer.status = consumer.is_forgotten() ? ConsumerStatus::forgotten : ConsumerStatus::unknown;
      }
      if (new_hour) consumer.held_before = std::exchange(consumer.held, std::uint32_t{0});
      consumer.held |= 1U << static_cast<unsigned>(consumer.status);
    }
  }
}

ConsumerReport ConsumerLag::State::report_on(const Group& group, Consumer& consumer) {
  ConsumerReport report{.group = &group,
                        .consumer = &consumer,
                        .sum = {},
                        .told = group.round == round || consumer.is_forgotten()};
  lagging.clear();
  if (report.told) report.sum = summarize(group, consumer, round, lagging);
  const auto key = consumer_key(group.name, consumer.topic);
  report.owners = owners.find(key);
  if (!lagging.empty() && may_need_explanation(consumer, report.sum, detail))
    partitions.push_back(
        {.key = key, .total = consumer.places.size(), .lagging = lagging, .owners = report.owners});
  if (const auto& lag = report.sum.seconds; lag && consumer.activity)
    consumer.activity->least_lag = lag->value - lag->below;
  const auto& tie = logs.tie();
  if (report.sum.claimed && tie) report.oldest_timestamp = tie->wall(*report.sum.claimed);
  return report;
}

void ConsumerLag::report(SteadyTime now, Samples& out, ConsumerOverflow* overflow) {
  auto& state = *state_;
  if (std::exchange(state.beginning, false)) state.start_listing();
  state.now = std::max(state.now, now);
  // In the first rounds of a large target these are most of all there is: not to be kept besides the samples.
  state.reads.begin();
  state.pending = std::vector<Pending>();
  state.questions = std::vector<OffsetQuestion>();
  state.asked = std::vector<PartitionState*>();
  state.unexported = 0;
  state.partitions.clear();
  if (!state.told || state.groups.empty()) {
    std::vector<ConsumerReport> none;
    if (!state.topics.empty()) write_consumers(none, state.topics, state.detail, state.round, out, overflow);
    return;
  }
  if (!state.deferred) state.judge_all();
  std::vector<ConsumerReport> reports;
  reports.reserve(state.groups.size());
  for (auto& [name, group] : state.groups) {
    for (auto& consumer : group->consumers) {
      reports.push_back(state.report_on(*group, consumer));
    }
  }
  state.unexported = write_consumers(reports, state.topics, state.detail, state.round, out, overflow);
  if (state.detail.kafka_lag_exporter_names) {
    write_kafka_lag_exporter(reports, state.logs, state.detail, state.round, out);
  }
}

void ConsumerLag::add_gaps(std::vector<Warning>& into) const {
  if (state_->groups.size() >= kMostGroups || state_->logs.is_full())
    into.push_back(gap(GapPart::consumer_groups, GapReason::limit,
                       "only 200,000 consumer groups and 50,000 topics are monitored: exclude some, or split "
                       "the target into several"));
  if (state_->unexported > 0)
    into.push_back(gap(GapPart::consumer_groups, GapReason::limit,
                       std::to_string(state_->unexported) +
                           " consumer group and topic pairs have no series: raise "
                           "'series_limit', or exclude groups or topics"));
  if (!state_->topics.empty() && state_->topics.left_out() > 0)
    into.push_back(hint(std::to_string(state_->topics.left_out()) +
                        " topics have no message counter: raise 'series_limit', or exclude topics"));
}

std::vector<ConsumerPartitions> ConsumerLag::take_partitions() {
  std::ranges::sort(state_->partitions, {}, &ConsumerPartitions::key);
  return std::exchange(state_->partitions, {});
}

void ConsumerLag::add_activity(std::vector<ConsumerActivity>& into) const {
  for (const auto& [name, group] : state_->groups) {
    if (group->round != state_->round) continue;
    for (const auto& consumer : group->consumers) {
      if (consumer.activity) into.push_back(*consumer.activity);
    }
  }
}

std::span<const MetricFamily* const> ConsumerLag::families() {
  static const auto all = [] {
    std::vector<const MetricFamily*> families;
    for (const auto part : {consumer_families(), kafka_lag_exporter_families()}) {
      families.insert(families.end(), part.begin(), part.end());
    }
    return families;
  }();
  return all;
}

}  // namespace qw::signals
