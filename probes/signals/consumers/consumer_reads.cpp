#include "probes/signals/consumers/consumer_reads.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

// Each query makes a leader read from its disk.
constexpr std::size_t kQueriesPerPoll = 50;
constexpr std::size_t kQueriesPerRound = 100;
// The most offsets that a transaction may have left behind while other producers keep writing.
constexpr std::uint64_t kShortTail = 1000;
// A missing read permission is unlikely to be granted soon.
constexpr Nanoseconds kNotAgain = std::chrono::minutes(10);
constexpr Nanoseconds kPause = std::chrono::minutes(1);

/// The position is new or has not moved, and no message is known to be there.
bool is_doubtful(const Place& place, const PartitionState& log) {
  if (place.lag == 0 || !place.lag_known || !log.has_stable_end) return false;
  if (place.frozen_looks == 0 && place.looks > 1) return false;
  if (log.end_moved && place.lag > kShortTail) return false;
  const auto position = place.position(log);
  return position < log.stable_end && !(log.unreadable && log.unreadable->is_message(position));
}

}  // namespace

void ConsumerReads::begin() {
  standing_ = std::vector<Standing>();
  questions_ = std::vector<ReadQuestion>();
  queried_ = std::vector<PartitionState*>();
  queries_in_round_ = 0;
}

void ConsumerReads::consider(Group& group, std::uint32_t round) {
  for (auto& consumer : group.consumers) {
    if (!consumer.log || consumer.unsubscribed) continue;
    for (auto& place : consumer.places) {
      if (place.lag == 0) continue;
      auto* log = consumer.log->find(place.partition);
      if (told_now(log, round) && is_doubtful(place, *log))
        standing_.push_back({.place = &place, .log = log, .topic = &consumer.topic});
    }
  }
}

// One query per partition and poll, so groups at different positions take turns.
void ConsumerReads::plan(SteadyTime now) {
  questions_.clear();
  queried_.clear();
  if (now < paused_until_) return;
  for (const auto& standing : standing_) {
    if (queries_in_round_ >= kQueriesPerRound || questions_.size() >= kQueriesPerPoll) return;
    const bool in_vain =
        standing.log->read_in_vain != SteadyTime{} && now - standing.log->read_in_vain < kNotAgain;
    if (in_vain || std::ranges::find(queried_, standing.log) != queried_.end()) continue;
    questions_.push_back({.topic = *standing.topic,
                          .partition = standing.log->partition,
                          .from = standing.place->position(*standing.log)});
    queried_.push_back(standing.log);
    ++queries_in_round_;
  }
}

bool ConsumerReads::take(const std::vector<FirstReadable>& answers, PartitionLogs& logs, std::uint32_t round,
                         SteadyTime now) {
  std::vector<PartitionState*> answered;
  answered.reserve(answers.size());
  for (const auto& answer : answers) {
    const bool requested = std::ranges::find(questions_, answer.question) != questions_.end();
    const bool has_result = answer.offset || answer.until > answer.question.from;
    if (auto* log = requested && has_result ? logs.observe(answer) : nullptr) answered.push_back(log);
  }

  for (auto* log : queried_) {
    const bool failed = std::ranges::find(answered, log) == answered.end();
    log->read_in_vain = failed ? now : SteadyTime{};
  }
  if (answered.empty() && !queried_.empty()) paused_until_ = now + kPause;

  bool changed = false;
  std::erase_if(standing_, [&](const Standing& standing) {
    const auto before = standing.place->lag;
    standing.place->measure(standing.log, round);
    if (standing.place->lag != before) {
      standing.place->dated = false;
      changed = true;
    }
    return !is_doubtful(*standing.place, *standing.log);
  });
  plan(now);
  return changed;
}

}  // namespace qw::signals
