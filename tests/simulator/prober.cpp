#include "tests/simulator/prober.hpp"

#include <stdexcept>

namespace qw::sim {
namespace {

constexpr Nanoseconds kProbeTimeout = std::chrono::seconds(2);

Task<void> measure_into(probes::Target& target, SteadyTime deadline, Round& into) {
  into = co_await target.measure(deadline);
}

}  // namespace

class Prober::ModelProbe final : public probes::Probe {
 public:
  explicit ModelProbe(Prober& owner) : owner_(&owner) {}
  Task<Result<Facts>> ask(probes::Question question, SteadyTime deadline) override {
    co_return owner_->poll(question, deadline);
  }

 private:
  Prober* owner_;
};

Prober::Prober(const Environment& environment, const Cluster& cluster, Index daemon, EarlierAbsences earlier,
               ObservationSource observations_of)
    : environment_(&environment),
      cluster_(&cluster),
      daemon_(daemon),
      observations_of_(std::move(observations_of)),
      target_(cluster.id(), std::make_unique<ModelProbe>(*this), *this,
              [this, earlier = std::move(earlier)](const TargetId& id) {
                return earlier ? earlier(id, *this) : probes::Absences();
              }) {}

Facts Prober::poll(const probes::Question& question, SteadyTime deadline) {
  Poll poll{.daemon = daemon_,
            .only = question.only.empty() ? "" : question.only.front(),
            .times = {now_ + Nanoseconds(1), now_ + kRoundTrip},
            .deadline = deadline,
            .trains = question.trains,
            .observations_of = observations_of_};
  auto& facts = poll.facts;
  if (question.about() == Look::About::members || !poll.trains.empty()) cluster_->respond(poll);
  // The logs have no transaction markers.
  for (const auto& read : question.reads)
    facts.first_readable.push_back(
        {.question = read, .asked = poll.times, .offset = read.from, .until = read.from + 1});

  const auto own = environment_->scenario().daemons[daemon_];
  if (std::ranges::count(cluster_->plan().hosts, own) > 0)
    facts.traits.own_host = Environment::address_of(own);
  now_ = poll.times.received;
  for (const auto& failure : facts.unanswered) now_ = std::max(now_, failure.asked.received);
  return std::move(facts);
}

RoundPtr Prober::measure(TuningPtr tuning) {
  now_ = steady_at(environment_->now());
  target_.set_tuning(std::move(tuning));
  auto round = std::make_shared<Round>();
  async::TaskGroup tasks(io_.get_executor(),
                         [](std::string_view, const std::string& what) { throw std::runtime_error(what); });
  tasks.spawn("probe round", measure_into(target_, now_ + kProbeTimeout, *round));
  io_.restart();
  while (tasks.size() > 0) io_.run_one();
  return round;
}

}  // namespace qw::sim
