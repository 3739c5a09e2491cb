#include "daemon/history/replay/signal_player.hpp"

#include <stdexcept>

#include "daemon/core/model/round.hpp"
#include "daemon/history/recording/reader.hpp"
#include "probes/probe.hpp"
#include "probes/target.hpp"

namespace qw::replay {
namespace {

Task<void> measure(probes::Target& target, Round& into) {
  into = co_await target.measure(SteadyTime::max());
}

}  // namespace

/// The clocks at an instant of the recording.
class PastClock final : public Clock {
 public:
  SteadyTime steady() const override { return steady_; }
  WallTime wall() const override { return wall_; }
  void set(SteadyTime steady, WallTime wall) {
    steady_ = steady;
    wall_ = wall;
  }
  void advance(SteadyTime steady) {
    wall_ += steady - steady_;
    steady_ = steady;
  }

 private:
  SteadyTime steady_;
  WallTime wall_;
};

/// Returns the responses of a recorded round at their original times. A request that was not recorded fails.
class RecordedProbe final : public probes::Probe {
 public:
  explicit RecordedProbe(PastClock& clock) : clock_(clock) {}

  /// Sets the next round.
  void set(Round& round) {
    round_ = &round;
    next_ = 0;
  }
  Task<Result<Facts>> ask(probes::Question question, SteadyTime deadline) override;

 private:
  PastClock& clock_;
  Round* round_ = nullptr;
  std::size_t next_ = 0;  ///< index of the next poll
};

Task<Result<Facts>> RecordedProbe::ask(probes::Question question, SteadyTime /*deadline*/) {
  const auto& looks = round_->looks;
  if (looks.empty()) co_return fail(ErrorKind::internal, round_->reason);
  const auto member = question.only.empty() ? std::string() : question.only.front();
  for (auto i = next_; i < looks.size(); ++i) {
    if (looks[i].about != question.about() || looks[i].member != member) continue;
    next_ = i + 1;
    clock_.advance(next_ == looks.size() ? round_->finished : looks[i].ended);
    co_return recording::take_poll(*round_, i);
  }
  co_return fail(ErrorKind::internal, "the recording does not contain this probe");
}

struct SignalPlayer::Played {
  Played(const TargetId& id, probes::EarlierAbsences earlier)
      : probe(new RecordedProbe(clock)),
        target(id, std::unique_ptr<probes::Probe>(probe), clock, std::move(earlier)) {}

  PastClock clock;
  RecordedProbe* probe;  ///< owned by the target
  probes::Target target;
  std::uint64_t last = 0;  ///< number of the round
};

SignalPlayer::SignalPlayer(Tunings tunings, std::vector<const MetricFamily*> omitted)
    : tunings_(std::move(tunings)), omitted_(std::move(omitted)) {}
SignalPlayer::~SignalPlayer() = default;

RoundPtr SignalPlayer::play(recording::Recorded recorded) {
  auto& was = recorded.round;
  // A new process has no state from the previous one.
  if (run_ != recorded.run->began) targets_.clear();
  run_ = recorded.run->began;

  auto& played = targets_[was.target];
  // Round numbers restart when the target's configuration changes.
  if (!played || was.number <= played->last) {
    played = std::make_unique<Played>(was.target, [this](const TargetId& id) {
      const auto before = answered_.find(id);
      const bool recent = before != answered_.end() &&
                          targets_.at(id)->clock.steady() - before->second.at < probes::kSameAbsence;
      return recent ? before->second.absences : probes::Absences();
    });
    played->target.set_tuning(tunings_.of(was.target));
    played->target.omit(omitted_);
  }
  played->last = was.number;

  if (was.new_members) {
    auto next = std::make_unique<RecordedProbe>(played->clock);
    played->probe = next.get();
    played->target.exchange_probe(std::move(next));
  }
  played->clock.set(was.started, was.at);
  played->probe->set(was);

  auto now = std::make_shared<Round>();
  async::TaskGroup tasks(io_.get_executor(),
                         [](std::string_view, const std::string& what) { throw std::runtime_error(what); });
  tasks.spawn("replay", measure(played->target, *now));
  io_.restart();
  while (tasks.size() > 0) io_.run_one();

  now->number = was.number;
  // The recorded reason already has the target's name, which Target adds again.
  if (was.looks.empty()) now->reason = was.reason;
  if (now->success) answered_[was.target] = {.at = now->finished, .absences = probes::absences_in(*now)};
  return now;
}

}  // namespace qw::replay
