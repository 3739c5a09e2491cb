#include "daemon/alerting/evaluation/rule_service.hpp"

#include <algorithm>
#include <cstdlib>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

/// The daemon's own metrics are not collected again where a scrape has done so within this time.
constexpr Nanoseconds kOldestScrape = std::chrono::seconds(5);
/// They are taken in the same wake-up as the rules that look at them, and first.
constexpr Nanoseconds kBeforeRules = std::chrono::microseconds(1);

}  // namespace

rules::GroupSettings settings_of(const config::Config& config, const std::string& url) {
  const auto in_millis = [](Nanoseconds duration) {
    return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
  };
  rules::GroupSettings settings;
  settings.interval = in_millis(config.rules.interval);
  settings.query_offset = in_millis(config.rules.query_offset);
  settings.promql.default_step = settings.interval;
  settings.promql.max_samples = 5'000'000;
  Labels external;
  for (const auto& [name, value] : config.alerting.external_labels) external.set(name, value);
  settings.external_labels = std::make_shared<const Labels>(std::move(external));
  Labels scrape;
  for (const auto& [name, value] : config.rules.scrape_labels) scrape.set(name, value);
  settings.scrape_labels = std::make_shared<const Labels>(std::move(scrape));
  settings.external_url = url;
  settings.keep_without_data = config.rules.no_data == "keep";
  return settings;
}

RuleService::RuleService(const Parts& parts)
    : clock_(parts.clock),
      line_(parts.clock.wall().time_since_epoch() - parts.clock.steady().time_since_epoch()),
      index_(parts.store),
      runner_({.executor = parts.executor,
               .clock = parts.clock,
               .store = parts.store,
               .index = index_,
               .line = line_,
               .pool = parts.pool,
               .disk = parts.disk,
               .metrics = metrics_,
               .publish = parts.publish,
               .on_alerts = parts.on_alerts},
              StateStore(parts.folder)),
      store_(parts.store),
      own_metrics_(parts.own_metrics),
      tasks_(parts.executor, parts.on_bug) {
  if (parts.folder.empty()) {
    log::info("alert state will not survive a restart because --storage.path is not set");
  }
}

void RuleService::configure(const config::Config& config, const std::vector<TargetId>& targets,
                            std::vector<rules::RuleGroup> groups, const std::string& url) {
  auto settings = settings_of(config, url);
  index_.set_added(*settings.scrape_labels);
  interval_ = config.rules.interval;
  own_url_ = url;
  // With scrape labels, the alerts must equal those of Prometheus, and those labels name the daemon.
  own_host_ = config.rules.scrape_labels.empty() ? node_name() : "";
  settings.machine = config.rules.scrape_labels.empty() ? machine_name() : "";
  settings.external_labels =
      std::make_shared<const Labels>(config::external_labels_of(config.alerting, config.rules));
  disabled_.clear();
  for (const auto& [name, change] : config.rules.overrides) {
    if (!change.enabled) disabled_.push_back(name);
  }
  rules::link_to_daemon(groups, url);
  promql_ = settings.promql;
  std::vector<TargetId> elsewhere;
  for (const auto& target : config.targets) {
    TargetId id{.system = target.common.system, .name = target.common.name};
    if (std::ranges::find(targets, id) == targets.end()) elsewhere.push_back(std::move(id));
  }
  runner_.configure(std::move(groups), std::move(settings), targets, config.rules.history,
                    std::move(elsewhere));
}

void RuleService::start() {
  tasks_.spawn("rules", runner_.run());
  tasks_.spawn("state of alerts", runner_.state().run());
  tasks_.spawn("own metrics", remember_own_metrics());
}

/// As often as rules look, and so that a first value is there before they do.
Task<void> RuleService::remember_own_metrics() {
  auto last = SteadyTime::min();
  while (true) {
    if (store_.retention() > Nanoseconds{}) {
      auto round = own_metrics_(std::max(last, clock_.steady() - kOldestScrape), own_host_);
      round.target = {.system = "daemon", .name = "own"};
      last = round.started = round.finished;
      round.at = clock_.wall() - (clock_.steady() - last);
      round.success = true;
      store_.remember(round);
    }
    const bool slept =
        co_await async::sleep_until(next_tick(clock_.steady() + kBeforeRules, interval_) - kBeforeRules);
    if (!slept) co_return;
  }
}

Task<void> RuleService::stop() {
  tasks_.cancel();
  // Before the join, which waits for a rule that a worker is evaluating.
  co_await runner_.state().save();
  co_await tasks_.join();
}

std::vector<rules::RuleGroup> RuleService::groups() const {
  std::vector<rules::RuleGroup> out;
  const auto& engine = runner_.engine();
  for (std::size_t i = 0; i < engine.size(); ++i) out.push_back(engine.group(i).group());
  return out;
}

rules::SavedState RuleService::alerts_of(const TargetId& target) const {
  return runner_.engine().view().save(runner_.now(), target);
}

std::string state_folder(const std::string& flag) {
  if (!flag.empty()) return flag;
  const char* given = std::getenv("STATE_DIRECTORY");
  return given ? std::string(split(given, ':').front()) : "";
}

}  // namespace qw
