#include "tests/simulator/monitor.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/alerting/pipeline/backlog_checks.hpp"
#include "daemon/core/model/observation_text.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw::sim {
namespace {

constexpr int kPlacementInterval = 5;

std::string print_override(Override change) {
  if (change == Override::lowered) return "labels: {severity: warning}";
  if (change == Override::informational) return "labels: {severity: info}";
  return change == Override::disabled ? "enabled: false" : fmt::format("for: {}s", kOverriddenWait);
}

/// The defaults, and a `consumers` entry for each declared consumer.
TuningPtr tuning_of(const ClusterPlan& cluster, const TuningPtr& defaults) {
  auto out = defaults ? *defaults : Tuning();
  const auto consumers = cluster.consumers();
  for (Index number = 0; number < consumers.size(); ++number) {
    const auto& consumer = consumers[number];
    if (!consumer.is_declared()) continue;
    auto& entry = out.consumers.emplace_back();
    entry.topic = Pattern::compile(topic_of(number)).value();
    if (consumer.is_work) entry.purpose = QueueUse::work;
    if (consumer.window > 0) entry.window = std::chrono::seconds(consumer.window);
  }
  return out.consumers.empty() ? defaults : std::make_shared<const Tuning>(std::move(out));
}

const Inputs& inputs_of(const Scenario& scenario) {
  std::string text = "targets: []\n";
  if (scenario.lag_limit > 0) {
    text += fmt::format(
        "defaults: {{thresholds: {{replication_lag_critical: {0}s, consumer_lag: {0}s, "
        "consumer_lag_critical: {0}s}}}}\n",
        scenario.lag_limit);
  }
  text += fmt::format("rules:\n  interval: {}s\n", scenario.evaluation);
  if (scenario.change != Override::none)
    text += fmt::format("  overrides: {{Quorumwatch{}: {{{}}}}}\n", scenario.overridden,
                        print_override(scenario.change));
  // Loading the rules takes as long as several simulated minutes.
  static std::map<std::string, Inputs> known;
  const auto [entry, is_new] = known.try_emplace(text);
  if (!is_new) return entry->second;
  auto loaded = config::load_text(text, "simulated.yml", config_kinds());
  auto shipped = load_rules(loaded.config);
  for (const auto* problems : {&loaded.problems, &shipped.problems}) {
    if (!problems->empty()) throw std::invalid_argument(problems->front().print());
  }
  entry->second.config = std::move(loaded.config);
  entry->second.rules = std::move(shipped.groups);
  return entry->second;
}

notify::Options delivery_options(Index daemon) {
  notify::Options out;
  out.external_labels = {{"daemon", std::to_string(daemon)}};
  return out;
}

store::Store::Options store_options(const Scenario& scenario) {
  store::Store::Options out;
  if (scenario.max_series > 0) out.max_series = scenario.max_series;
  return out;
}

}  // namespace

Monitor::Monitor(const Environment& environment, Clusters clusters, Index number, Receiver& receiver)
    : environment_(&environment),
      clusters_(clusters),
      number_(number),
      receiver_(&receiver),
      inputs_(&inputs_of(environment.scenario())),
      delivery_(delivery_options(number), [this](WallTime, const auto& alerts) { return send(alerts); }),
      player_(
          inputs_->rules, settings_of(inputs_->config, ""), nullptr,
          [this](const auto& alerts, WallTime at, const Pipeline*) { delivery_.publish(alerts, at); },
          store_options(environment.scenario())) {
  for (const auto& cluster : clusters)
    tunings_.push_back(tuning_of(cluster->plan(), inputs_->config.default_tuning));
}

void Monitor::step(Peers peers) {
  const int second = environment_->now();
  if (!environment_->has_power(host()) || environment_->has(FaultKind::daemon_down, number_))
    return process_.reset();
  const bool starts = !process_;
  if (starts) start();
  if (!is_running()) return;

  player_.pause_until(now());
  delivery_.pause_until(wall_at(second));
  if (environment_->has(FaultKind::daemon_reload, number_)) {
    // The configuration of every target has changed, so each gets new signals.
    player_.pipeline().configure(configuration(), now());
    process_->probers.clear();
    process_->unfinished.clear();
    changed_at_ = second;
  }
  follow_configuration();
  if (starts || (second + static_cast<int>(number_)) % kPlacementInterval == 0) place(peers);
  probe(peers);
  player_.run_until(steady_at(second + 1) - Nanoseconds(1));
  delivery_.send_until(wall_at(second + 1) - Nanoseconds(1));
}

Pipeline::Configuration Monitor::configuration() const {
  Pipeline::Configuration out{.groups = inputs_->rules, .settings = settings_of(inputs_->config, "")};
  for (const auto& id : process_->targets)
    (process_->placement.asks(id) ? out.targets : out.elsewhere).push_back(id);
  return out;
}

std::vector<TargetId> Monitor::configured_targets() const {
  std::vector<TargetId> out;
  for (const auto& cluster : clusters_) {
    if (auto id = cluster->id(); !id.name.empty()) out.push_back(std::move(id));
  }
  return out;
}

/// Reloads the configuration if it has changed. The targets that remain keep their signals.
void Monitor::follow_configuration() {
  auto targets = configured_targets();
  if (targets == process_->targets) return;
  for (const auto& id : process_->targets) {
    if (std::ranges::count(targets, id) > 0) continue;
    process_->probers.erase(id);
    player_.watch().forget(id, {}, "");
    player_.pipeline().forget_causes(id, now());
    player_.pipeline().remove_target(id, now());
  }
  process_->targets = std::move(targets);
  player_.pipeline().configure(configuration(), now());
  changed_at_ = environment_->now();
}

void Monitor::start() {
  process_ = std::make_unique<Process>();
  process_->targets = configured_targets();
  changed_at_ = environment_->now();
  std::vector<placement::PlacedTarget> placed;
  for (const auto& cluster : clusters_) {
    if (cluster->plan().one_node)
      placed.push_back({.id = cluster->id(), .interval = std::chrono::seconds(cluster->plan().interval + 2)});
  }
  std::vector<std::string> names;
  for (Index i = 0; i < environment_->scenario().daemons.size(); ++i) names.push_back(std::to_string(i));
  process_->placement.set_peers(names, {names[number_]});
  process_->placement.set_targets(placed);

  const auto first = configuration();
  player_.restart(now(), first.targets, first.elsewhere);
  // In a large installation, the causes are found on a worker and arrive late.
  if (environment_->scenario().phase % 2 == 1) {
    player_.pipeline().finder().set_max_inline_members(0);
    player_.set_search_time(std::chrono::milliseconds(1500));
  }
  player_.pipeline().forget_unprobed();
  player_.pipeline().engine().verdict().policy().is_relieved = [this](const TargetId& target) {
    return process_->claims.is_relieved(target);
  };
  delivery_.restart(backlog_checks(player_.pipeline()));
}

std::optional<std::string> Monitor::observations_on(Peers peers, Index peer_host) const {
  for (const auto& peer : peers) {
    if (peer->host() == peer_host && reaches(*peer))
      return print_observations(peer->player_.pipeline().finder().shared(), now());
  }
  return std::nullopt;
}

void Monitor::probe(Peers peers) {
  const auto observations_of = [this, peers](Index peer_host) { return observations_on(peers, peer_host); };
  for (Index i = 0; i < clusters_.size(); ++i) {
    const auto& cluster = *clusters_[i];
    const auto offset = static_cast<int>(environment_->scenario().phase + (2 * i) + (3 * number_));
    if ((environment_->now() + offset) % cluster.plan().interval != 0) continue;
    const auto id = cluster.id();
    if (id.name.empty() || !process_->placement.asks(id)) continue;
    probed_at_[i] = environment_->now();
    const auto earlier = [this](const TargetId& target, const Clock& clock) {
      return player_.pipeline().absences(target, probes::kSameAbsence, clock);
    };
    auto& prober =
        process_->probers.try_emplace(id, *environment_, cluster, number_, earlier, observations_of)
            .first->second;
    const auto round = prober.measure(tunings_[i]);
    process_->unfinished.emplace(round->finished, round);
  }

  auto& unfinished = process_->unfinished;
  while (!unfinished.empty() && unfinished.begin()->first < now() + std::chrono::seconds(1)) {
    const auto round = unfinished.extract(unfinished.begin()).mapped();
    // The scheduler discards a round that timed out while the daemon was paused.
    if (round->finished < now() || !process_->probers.contains(round->target)) continue;
    process_->claims.on_round(*round, delivery_.is_failing(), round->finished);
    player_.play(round);
  }
}

bool Monitor::probes_only_own_host(Index cluster) const {
  const auto& probed = *clusters_[cluster];
  return is_running() && probed.plan().hosts == std::vector{host()} && process_->placement.asks(probed.id());
}

bool Monitor::reaches(const Monitor& peer) const {
  return peer.is_running() && environment_->daemon_reaches(number_, peer.host()) &&
         environment_->daemon_reaches(peer.number_, host());
}

placement::Look Monitor::claims_reply() const {
  placement::Look out{.answered = true, .claims = process_->claims.claims(now())};
  for (const auto& [target, standing] : process_->placement.standings()) {
    if (!standing.here) out.standby.insert(target);
  }
  return out;
}

void Monitor::place(Peers peers) {
  const auto peer = [peers](const std::string& number) -> const Monitor& {
    return *peers[std::stoul(number)];
  };
  auto& placing = process_->placement;
  placing.begin();
  for (auto wanted = placing.next(); !wanted.empty(); wanted = placing.next()) {
    for (const auto& other : wanted)
      placing.tell(other, reaches(peer(other)) ? peer(other).claims_reply() : placement::Look());
  }
  for (const auto& move : placing.end()) {
    if (move.taken && !move.other.empty()) copy_alerts(peer(move.other), move.target);
    carry_out(move);
  }
  for (const auto& [target, standing] : placing.standings()) {
    if (placing.is_heir(target)) copy_alerts(peer(standing.asker), target);
  }
}

void Monitor::copy_alerts(const Monitor& peer, const TargetId& target) {
  if (!reaches(peer) || !peer.process_->claims.contains(target)) return;
  process_->copies[target] = peer.player_.engine().view().save(player_.pipeline().time_of(now()), target);
}

void Monitor::carry_out(const placement::Move& move) {
  auto& pipeline = player_.pipeline();
  process_->claims.on_move(move, now());
  if (!move.taken) {
    process_->probers.erase(move.target);
    player_.watch().forget(move.target, {}, "");
    pipeline.forget_causes(move.target, now());
    return pipeline.let_go(move.target, now());
  }
  auto alerts = pipeline.extract_unplaced(move.target, now());
  if (auto copy = process_->copies.extract(move.target)) alerts = std::move(copy.mapped());
  if (alerts) rules::resume_state(*alerts, pipeline.time_of(now()), "", 0);
  pipeline.take(move.target, std::move(alerts));
}

bool Monitor::can_deliver() const {
  return environment_->is_online(host()) && !environment_->has(FaultKind::delivery_error, number_, 0) &&
         !environment_->has(FaultKind::delivery_timeout, number_, 0);
}

std::optional<notify::SimulatedDelivery::Failure> Monitor::send(const std::vector<AlertPtr>& alerts) {
  const auto fails = [this](FaultKind kind) {
    const auto* const fault = environment_->find(kind, number_);
    return environment_->has(kind, number_, 0) || (fault != nullptr && requests_ % (fault->part + 1) == 0);
  };
  ++requests_;
  if (!environment_->is_online(host()) || fails(FaultKind::delivery_timeout))
    return {{.is_unreachable = true, .took = notify::HttpEndpoint().timeout}};
  if (fails(FaultKind::delivery_error)) return {{.is_unreachable = false}};
  for (const auto& alert : alerts) receiver_->receive(environment_->now(), *alert);
  return std::nullopt;
}

}  // namespace qw::sim
