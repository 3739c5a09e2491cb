#include "daemon/history/replay/round_counters.hpp"

#include "daemon/core/model/facts.hpp"

namespace qw::replay {

RoundPtr RoundCounters::count(const Round& round) {
  ++rounds_;
  for (const auto& member : round.facts->unanswered) ++unanswered_[member.error.kind()];
  if (!round.success) ++failures_[main_reason(round)];

  samples_.set_tuning(round.tuning);
  samples_.add(kProbeRounds, static_cast<double>(rounds_));
  for (const auto& [reason, count] : failures_)
    samples_.add(kProbeRoundFailures, static_cast<double>(count), {{"reason", name(reason)}});
  for (const auto& [reason, count] : unanswered_)
    samples_.add(kProbeMembersUnanswered, static_cast<double>(count), {{"reason", name(reason)}});

  auto out = std::make_shared<Round>();
  out->target = {.system = "", .name = "counters;" + round.target.system + ";" + round.target.name};
  out->number = rounds_;
  out->started = round.started;
  out->finished = round.finished;
  out->success = true;
  out->derived = true;
  out->samples = samples_.take();
  return out;
}

}  // namespace qw::replay
