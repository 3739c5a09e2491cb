#include "daemon/app/watched_targets.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/model/observation_text.hpp"
#include "daemon/peers/handed_absences.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

/// How long a large round waits for a worker to prepare its journal findings.
constexpr Nanoseconds kPreparationWait = std::chrono::seconds(1);

Task<Result<void>> run_preparation(async::WorkerPool& pool, std::function<void()> job) {
  co_await async::run_borrowed(&pool, std::move(job));
  co_return Result<void>();
}

}  // namespace

WatchedTargets::WatchedTargets(Parts parts)
    : parts_(std::move(parts)),
      members_({.clock = parts_.clock,
                .resolver = parts_.resolver,
                .pool = parts_.pool,
                .disk = parts_.disk,
                .storage = parts_.storage,
                .last_round = [this](const TargetId& id) { return parts_.store.last_round(id); }},
               {.changed = [this](const TargetId& id, const config::FoundPlan& plan,
                                  std::uint64_t fingerprint) { return on_members(id, plan, fingerprint); },
                .news = [this](const members::News& news) { on_member_news(news); },
                .check =
                    [this](const config::TargetConfig& target) {
                      return check_target(target, parts_.net, parts_.clock);
                    },
                .on_bug = parts_.on_bug,
                .warn =
                    [](const std::string& text) {
                      log::warning("a members file may mix several clusters", {{"reason", text}});
                    }}),
      placement_(
          {.executor = parts_.executor,
           .clock = parts_.clock,
           .net = parts_.net,
           .on_bug = parts_.on_bug,
           .on_move = [this](const placement::Move& move,
                             std::optional<rules::SavedState> alerts) { on_move(move, std::move(alerts)); },
           .alerts_of = [this](const TargetId& target) { return hand_over(target); }}),
      scheduler_(parts_.executor, parts_.clock, *this, parts_.on_bug) {
  parts_.chronicle.on_past_episode(
      [this](const causes::PastEpisode& past) { parts_.rules.pipeline().migrate_episode(past); });
  parts_.chronicle.follow(parts_.rules.verdict());
  auto& hooks = parts_.rules.pipeline().hooks();
  hooks.journal_round = std::bind_front(&Chronicle::on_round, &parts_.chronicle);
  hooks.journal_causes = std::bind_front(&Chronicle::on_causes, &parts_.chronicle);
}

probes::ProbeContext WatchedTargets::context() {
  return {.net = parts_.net,
          .clock = parts_.clock,
          .port_systems = &ports_,
          .last_heard = parts_.last_heard,
          .last_round = [this](const TargetId& id) { return parts_.store.last_round(id); },
          .pool = &parts_.pool,
          .last_rounds =
              [this](std::string_view system) {
                return system == probes::kAllSystems ? parts_.store.snapshot()->rounds
                                                     : parts_.store.last_rounds_of(system);
              },
          .offer =
              [this](std::string system, std::weak_ptr<probes::LocalWord> word) {
                offered_[std::move(system)] = std::move(word);
              },
          .storage = parts_.storage,
          .disk = &parts_.disk,
          .peer_api = [this] { return placement_.daemons().mesh_api(); }};
}

Task<net::ServerReply> WatchedTargets::local_reply(std::string system) {
  const auto found = offered_.find(system);
  const auto ask = found == offered_.end() ? nullptr : found->second.lock();
  if (!ask) co_return net::text_reply(404, "this daemon has no such target with `peers`\n");
  const auto word = co_await (*ask)(parts_.clock.steady() + std::chrono::seconds(5));
  co_return word ? net::text_reply(200, *word) : net::text_reply(503, word.error().message() + "\n");
}

net::ServerReply WatchedTargets::observations_reply() {
  auto reply = net::text_reply(
      200, print_observations(parts_.rules.pipeline().finder().shared(), parts_.clock.steady()));
  reply.headers.emplace_back("Cache-Control", "no-store");
  return reply;
}

Task<std::shared_ptr<members::Targets>> WatchedTargets::find_members(config::Config& config) {
  return members_.prepare(config);
}

std::vector<Error> WatchedTargets::replace(const config::Config& config) {
  if (const auto set = placement_.configure(config); !set) return {set.error()};
  auto errors = schedule(config);
  if (!errors.empty() && config_) static_cast<void>(placement_.configure(*config_));
  return errors;
}

void WatchedTargets::adopt(config::Config& config, std::shared_ptr<members::Targets> found) {
  const bool first = config_ == nullptr;
  config_ = &config;
  ports_ = port_systems(config);
  std::map<TargetId, Labels> labels;
  for (const auto* list : {&config.targets, &config.templates}) {
    for (const auto& target : *list) {
      const auto& own = target.common.labels;
      if (!own.empty())
        labels.emplace(id_of(target), Labels(std::vector<Labels::Pair>(own.begin(), own.end())));
    }
  }
  parts_.self.set_target_labels(std::move(labels));
  members_.adopt(std::move(found));
  if (!first) return;
  const auto now = parts_.clock.steady();
  for (const auto& target : config.targets) {
    const auto id = id_of(target);
    if (placement_.asks(id)) unready_[id] = now + 2 * target.common.interval;
  }
}

std::optional<probes::Absences> WatchedTargets::earlier_absences(const TargetId& id) {
  // The times of a handover do not depend on the other daemon's wall clock.
  const auto handed = handed_.extract(id);
  if (handed && parts_.clock.steady() - handed.mapped().seen < probes::kSameAbsence)
    return handed.mapped().absences;
  if (!parts_.rules.runner().had_state().has_value()) return std::nullopt;
  return parts_.rules.pipeline().absences(id, probes::kSameAbsence, parts_.clock);
}

/// Runs the targets that are asked by this daemon, all or nothing.
std::vector<Error> WatchedTargets::schedule(const config::Config& config) {
  auto entries = make_entries(config, context(), std::bind_front(&WatchedTargets::earlier_absences, this));
  std::erase_if(entries, [this](const schedule::Entry& entry) { return !placement_.asks(entry.id); });
  return scheduler_.replace(std::move(entries));
}

std::vector<TargetId> WatchedTargets::asked_here(const config::Config& config) const {
  std::vector<TargetId> out;
  for (const auto& target : config.targets) {
    auto id = id_of(target);
    if (placement_.asks(id)) out.push_back(std::move(id));
  }
  return out;
}

/// The target alone gets another probe; all that is known of it stays.
Result<void> WatchedTargets::on_members(const TargetId& id, const config::FoundPlan& plan,
                                        std::uint64_t fingerprint) {
  const auto target = std::ranges::find(config_->targets, id, id_of);
  if (target == config_->targets.end()) return {};
  auto before = *target;
  target->plan = plan.plan;
  target->ports = plan.ports;
  target->pods = plan.pods;
  target->members_fingerprint = fingerprint;
  if (const auto errors = schedule(*config_); !errors.empty()) {
    *target = std::move(before);
    return std::unexpected(errors.front());
  }
  ports_ = port_systems(*config_);
  return {};
}

void WatchedTargets::on_member_news(const members::News& news) {
  using Kind = members::News::Kind;
  if (!news.gone.empty() && placement_.asks(news.id)) {
    auto& gone = leaving_[news.id];
    gone.insert(gone.end(), news.gone.begin(), news.gone.end());
  }
  parts_.chronicle.on_members(news);
  const auto& [system, name] = news.id;
  switch (news.kind) {
    case Kind::changed:
      return log::info("members changed", {{"system", system}, {"target", name}, {"members", news.text}});
    case Kind::failed:
      return log::warning("service discovery failed; keeping the known members",
                          {{"system", system}, {"target", name}, {"reason", news.text}});
    case Kind::found_again:
      return log::info("service discovery recovered", {{"system", system}, {"target", name}});
  }
}

/// What another daemon needs to go on with the target.
std::string WatchedTargets::hand_over(const TargetId& target) const {
  auto state = parts_.rules.alerts_of(target);
  if (const auto round = parts_.store.last_round(target)) {
    const auto absences = probes::absences_in(*round);
    if (!absences.empty()) state.rules.push_back(pack_absences(absences, parts_.clock.steady()));
  }
  return rules::encode_state(state);
}

/// What is let go is told to the rules once its last round is over.
void WatchedTargets::on_move(const placement::Move& move, std::optional<rules::SavedState> alerts) {
  handed_.erase(move.target);
  if (alerts) {
    const auto seen = parts_.clock.steady() - std::chrono::milliseconds(boot_time() - alerts->boot_time);
    handed_[move.target] = {seen, unpack_absences(*alerts, seen)};
  }
  if (move.taken) parts_.rules.take(move.target, std::move(alerts));
  const auto errors = schedule(*config_);
  for (const auto& error : errors) log::error("cannot create target", {{"reason", error.message()}});
  parts_.chronicle.on_move(move, placement().at(move.target));
}

Task<void> WatchedTargets::stop() {
  co_await scheduler_.stop();
  co_await members_.stop();
}

bool WatchedTargets::ready() {
  const auto now = parts_.clock.steady();
  std::erase_if(unready_, [now](const auto& entry) { return entry.second <= now; });
  return unready_.empty();
}

void WatchedTargets::on_start(const TargetId& /*id*/, Nanoseconds late) {
  parts_.self.probe_started(late);
}

void WatchedTargets::on_missed(const TargetId& id, std::uint64_t rounds) {
  parts_.self.rounds_missed(id, rounds);
}

Task<RoundPtr> WatchedTargets::prepare(RoundPtr round) {
  constexpr std::size_t kSeriesPerTurn = 500;
  const auto* const address = round.get();
  RoundPtr shared(parts_.pool.freed_by_worker(std::move(round)), address);
  auto preparation = parts_.chronicle.preparation(*shared);
  auto on_worker = run_preparation(parts_.pool, [&preparation] { std::exchange(preparation, nullptr)(); });
  [[maybe_unused]] const auto in_time =
      co_await async::with_deadline(std::move(on_worker), parts_.clock.steady() + kPreparationWait);
  // No worker was free. The alerts of this round matter more than a short hold of the event loop.
  if (preparation) preparation();
  for (bool staged = false; !staged;) {
    staged = parts_.store.stage(shared, kSeriesPerTurn);
    co_await asio::post(parts_.executor, asio::use_awaitable);
  }
  co_return shared;
}

void WatchedTargets::on_round(RoundPtr round, SteadyTime /*due*/) {
  if (!unready_.empty()) unready_.erase(round->target);
  if (round->success) {
    answering_.insert(round->target);
  } else {
    answering_.erase(round->target);
  }
  placement_.on_round(*round);
  changes_.observe(*round);
  parts_.self.round_finished(*round);
  parts_.recorder.on_round(round);
  parts_.rules.pipeline().on_round(round, parts_.clock.steady());
}

void WatchedTargets::on_removed(const TargetId& id) {
  const bool moved = !placement_.asks(id);
  unready_.erase(id);
  answering_.erase(id);
  changes_.forget(id);
  parts_.rules.pipeline().forget_causes(id, parts_.clock.steady());
  leaving_.erase(id);
  parts_.chronicle.on_removed(
      id, moved ? "another daemon now probes the target" : "the target is no longer monitored");
  parts_.self.target_removed(id);
  if (moved) return parts_.rules.let_go(id);
  parts_.rules.pipeline().remove_target(id, parts_.clock.steady());
}

void WatchedTargets::on_exchanged(const TargetId& id) {
  const auto gone = leaving_.extract(id);
  if (gone.empty()) return;
  changes_.forget_members(id, gone.mapped());
  parts_.chronicle.on_members_gone(id, gone.mapped());
}

}  // namespace qw
