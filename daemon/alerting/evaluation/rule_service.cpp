#include "daemon/alerting/evaluation/rule_service.hpp"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include <cstdlib>

#include "daemon/alerting/promql/printer.hpp"
#include "daemon/alerting/rules/explain.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/alerting/templates/template_builtins.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/web/api/api_rules.hpp"
#include "daemon/web/api/gather.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/server/form.hpp"
#include "daemon/web/server/site.hpp"

namespace qw {
namespace {

/// Samples that a query makes, at any one time: some 50 bytes each until its answer is written.
constexpr std::size_t kMostOfQuery = 1'000'000;
/// The daemon's own metrics are not collected again where a scrape has done so within this time.
constexpr Nanoseconds kOldestScrape = std::chrono::seconds(5);
/// They are taken in the same wake-up as the rules that look at them, and first.
constexpr Nanoseconds kBeforeRules = std::chrono::microseconds(1);

Task<net::ServerReply> json_when_written(Task<Result<std::string>> writing) {
  auto body = co_await std::move(writing);
  co_return body ? net::json_reply(200, std::move(*body))
                 : net::json_reply(503, exporting::error_json("timeout", body.error().message()));
}

constexpr const char* kAlertPrefix = "Quorumwatch";

std::vector<std::string> loaded_alerts(const rules::RuleEngine& engine) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (const auto& rule : engine.group(i).group().rules) {
      if (rule->alerting) names.push_back(rule->name);
    }
  }
  return names;
}

/// Without it, the alerts of all daemons about themselves are one alert that names no node.
void add_host_label(std::vector<prometheus::MetricFamily>& families, const std::string& host) {
  for (auto& family : families) {
    for (auto& metric : family.metric) {
      if (std::ranges::none_of(metric.label, [](const auto& label) { return label.name == "target"; }))
        metric.label.push_back({.name = "host", .value = host});
    }
  }
}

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
      http_(parts.http),
      own_metrics_(parts.own_metrics),
      suppression_(parts.suppression),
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
      auto own = own_metrics_(std::max(last, clock_.steady() - kOldestScrape));
      if (!own_host_.empty()) add_host_label(own.families, own_host_);
      Round round;
      round.target = {.system = "daemon", .name = "own"};
      last = round.started = round.finished = own.at;
      round.at = clock_.wall() - (clock_.steady() - own.at);
      round.success = true;
      round.samples = own_samples_.read(own.families);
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

Task<net::ServerReply> RuleService::all_rules(std::string query) const {
  const auto wanted = exporting::parse_rules_query(query);
  if (!wanted) co_return net::json_reply(400, exporting::error_json("bad_data", wanted.error().message()));
  auto writing = async::run(
      &http_, [groups = rules::snapshot_of(runner_.engine(), suppression_), wanted = *wanted,
               offset = runner_.wall_offset()] { return exporting::rules_json(groups, wanted, offset); });
  auto reply = co_await json_when_written(std::move(writing));
  co_return reply;
}

Task<net::ServerReply> RuleService::active_alerts() const {
  return json_when_written(async::run(
      &http_, [groups = rules::snapshot_of(runner_.engine(), suppression_), offset = runner_.wall_offset()] {
        return exporting::alerts_json(groups, offset);
      }));
}

rules::SavedState RuleService::alerts_of(const TargetId& target) const {
  return runner_.engine().view().save(runner_.now(), target);
}

/// Whoever reads this page has found this daemon, perhaps by another address than alerts carry.
status::AlertViews RuleService::alerts(std::string_view name) const {
  auto out = status::alerts_of(runner_.engine(), runner_.wall_offset(), name, suppression_);
  for (auto& alert : out.shown) {
    if (!own_url_.empty() && alert.runbook_url.starts_with(own_url_ + "/"))
      alert.runbook_url.erase(0, own_url_.size());
  }
  return out;
}

exporting::QuerySettings RuleService::queries() const {
  exporting::QuerySettings out;
  out.promql.default_step = promql_.default_step;
  out.promql.max_samples = kMostOfQuery;
  return out;
}

Task<net::ServerReply> RuleService::explain(std::string query) {
  const auto alert = full_name(std::string(exporting::Form(query, "").get("alert")));
  auto explained = co_await explanation(alert);
  if (!explained) co_return exporting::timeout_reply(explained.error());
  co_return explained->empty() ? net::text_reply(404, not_known(alert) + "\n")
                               : net::text_reply(200, std::move(*explained));
}

Task<net::ServerReply> RuleService::alert_page(std::string alert) {
  alert = full_name(alert);
  auto explained = co_await explanation(alert);
  if (!explained) co_return exporting::timeout_reply(explained.error());
  const unsigned code = explained->empty() ? 404 : 200;
  if (explained->empty()) explained = not_known(alert);
  status::View view;
  view.alerts = alerts(alert);
  view.wall = clock_.wall();
  view.now = clock_.steady();
  auto writing = async::run(&http_, [alert, view = std::move(view), explained = std::move(*explained)] {
    const auto path = "/api/v1/explain?alert=" + rules::query_escape(alert);
    return status::alert_page(view, alert, rules::alert_path(alert), path, explained);
  });
  auto html = co_await std::move(writing);
  if (!html) co_return exporting::timeout_reply(html.error());
  auto reply = net::reply(code, "text/html; charset=utf-8", std::move(*html));
  reply.headers.emplace_back("Cache-Control", "no-store");
  reply.headers.emplace_back("Content-Security-Policy", status::kPolicy);
  co_return reply;
}

/// "g0.expr=..." is the expression of a rule, or one that a template has made a link of.
net::ServerReply RuleService::graph(std::string_view query) const {
  const exporting::Form form(query, "");
  const auto wanted = form.get("g0.expr");
  auto reply = net::text_reply(302, "");
  // Addresses as seen from /graph are right behind a proxy that adds a path, too.
  const auto to = [&reply](std::string address) {
    reply.headers.emplace_back("Location", std::move(address));
    return reply;
  };
  if (wanted.empty()) return to("./");
  const auto& engine = runner_.engine();
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (const auto& rule : engine.group(i).group().rules) {
      if (rule->alerting && promql::print(*rule->expr) == wanted)
        return to("." + rules::alert_path(rule->name));
    }
  }
  return to("api/v1/query?query=" + rules::query_escape(wanted));
}

/// Why the alert fires or not; empty: no rule raises one of this name.
Task<Result<std::string>> RuleService::explanation(std::string alert) {
  const auto turn = co_await explaining_->acquire();
  if (!turn) throw boost::system::system_error(asio::error::operation_aborted);
  const auto known = std::make_shared<const rules::EngineSnapshot>(
      rules::snapshot_of_alert(runner_.engine(), alert, suppression_));
  const auto now = runner_.now();
  const auto gathered = exporting::make_gathered(http_);
  const auto write = [known, gathered, now, options = promql_, offset = runner_.wall_offset()] {
    return rules::explain_alert(*known, *gathered, options, now, offset);
  };
  // The first pass finds no samples, and shows which are needed.
  std::vector<promql::Ask> asks;
  Result<std::string> text;
  do {
    const bool fits =
        co_await exporting::gather(index_, line_, std::move(asks), promql_.max_samples, *gathered);
    if (!fits) co_return std::string("the expression reads too many samples to be explained\n");
    auto writing = async::run(&http_, write, {.lane = "explain"});
    text = co_await std::move(writing);
    if (!text) break;  // the worker may still be using `gathered`
    asks = gathered->take_missing();
  } while (!asks.empty());
  co_return text;
}

std::string RuleService::full_name(const std::string& alert) const {
  const auto names = loaded_alerts(runner_.engine());
  const auto is_loaded = [&names](const std::string& one) {
    return std::ranges::find(names, one) != names.end();
  };
  return !is_loaded(alert) && is_loaded(kAlertPrefix + alert) ? kAlertPrefix + alert : alert;
}

std::string RuleService::not_known(std::string_view alert) const {
  const auto is_same = [alert](const std::string& one) {
    return one == alert || kAlertPrefix + one == alert || one == kAlertPrefix + std::string(alert);
  };
  if (std::ranges::any_of(disabled_, is_same)) return "this alert is disabled in rules.overrides";
  const auto names = loaded_alerts(runner_.engine());
  if (names.empty()) return "no alerting rules are loaded; check rules.builtin and rules.files";
  const auto near = nearest(alert, std::vector<std::string_view>(names.begin(), names.end()));
  return "no rule defines an alert with this name" +
         (near ? "; did you mean '" + std::string(*near) + "'?" : "");
}

std::string state_folder(const std::string& flag) {
  if (!flag.empty()) return flag;
  const char* given = std::getenv("STATE_DIRECTORY");
  return given ? std::string(split(given, ':').front()) : "";
}

}  // namespace qw
