#include "daemon/web/server/alert_handlers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include "daemon/alerting/health/consumer_explanation.hpp"
#include "daemon/alerting/promql/printer.hpp"
#include "daemon/alerting/rules/explain.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/alerting/templates/template_builtins.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/web/api/api_rules.hpp"
#include "daemon/web/api/gather.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/server/form.hpp"
#include "daemon/web/server/site.hpp"

namespace qw::exporting {
namespace {

/// The labels of about 80,000 series. Two queries run at a time.
constexpr std::size_t kMaxQueryBytes = 48U << 20U;
/// Samples that a query makes, at any one time: some 50 bytes each until its answer is written.
constexpr std::size_t kMaxQuerySamples = 1'000'000;

Task<net::ServerReply> json_when_written(Task<Result<std::string>> writing) {
  auto body = co_await std::move(writing);
  co_return body ? net::json_reply(200, std::move(*body))
                 : net::json_reply(503, error_json("timeout", body.error().message()));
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

}  // namespace

Task<net::ServerReply> AlertHandlers::all_rules(std::string query) const {
  const auto wanted = parse_rules_query(query);
  if (!wanted) co_return net::json_reply(400, error_json("bad_data", wanted.error().message()));
  auto writing = async::run(
      pool_, [groups = rules::snapshot_of(service_->runner().engine(), suppression_), wanted = *wanted,
              offset = service_->runner().wall_offset()] { return rules_json(groups, wanted, offset); });
  auto reply = co_await json_when_written(std::move(writing));
  co_return reply;
}

Task<net::ServerReply> AlertHandlers::active_alerts() const {
  return json_when_written(
      async::run(pool_, [groups = rules::snapshot_of(service_->runner().engine(), suppression_),
                         offset = service_->runner().wall_offset()] { return alerts_json(groups, offset); }));
}

/// The links are relative, because the reader may have reached this daemon by another address.
status::AlertViews AlertHandlers::alerts(std::string_view name, const status::DeliveryOf& delivery) const {
  auto out = status::alerts_of(service_->runner().engine(), service_->runner().wall_offset(), name,
                               suppression_, status::kMostAlertViews, delivery);
  for (auto& alert : out.shown) {
    if (!service_->url().empty() && alert.runbook_url.starts_with(service_->url() + "/"))
      alert.runbook_url.erase(0, service_->url().size());
  }
  return out;
}

QuerySettings query_settings(const RuleService& service) {
  QuerySettings out;
  out.promql.default_step = service.promql_options().default_step;
  out.promql.max_samples = kMaxQuerySamples;
  out.promql.max_bytes = kMaxQueryBytes;
  return out;
}

Task<net::ServerReply> AlertHandlers::explain(std::string query) {
  const Form form(query, "");
  const auto alert = full_name(std::string(form.get("alert")));
  // The command passes its arguments in order, so the first may name a target or a consumer instead.
  const bool has_alert = std::ranges::count(loaded_alerts(service_->runner().engine()), alert) > 0;
  if (!has_alert && is_disabled(alert)) co_return net::text_reply(404, unknown_alert_text(alert) + "\n");
  std::vector<std::string> words{has_alert ? "" : alert, std::string(form.get("target")),
                                 std::string(form.get("consumer"))};
  std::erase(words, "");

  auto find = [snapshot = service_->store().snapshot(), words,
               unknown_alert = has_alert ? "" : unknown_alert_text(alert)] {
    return find_explain_subject(snapshot->rounds, words, unknown_alert);
  };
  auto finding = async::run(pool_, std::move(find), {.lane = "explain"});
  const auto subject = co_await std::move(finding);
  if (!subject && subject.error().kind() == ErrorKind::timeout) co_return timeout_reply(subject.error());
  if (!subject) co_return net::text_reply(404, subject.error().message() + "\n");

  std::string text;
  if (!subject->consumer.empty()) {
    const auto of_consumer = co_await consumer_explanation(*subject, /*lists_problems=*/!has_alert);
    if (!of_consumer) co_return timeout_reply(of_consumer.error());
    text = *of_consumer;
  }
  if (has_alert) {
    const auto of_alert = co_await explanation(alert, *subject);
    if (!of_alert) co_return timeout_reply(of_alert.error());
    text = text.empty() ? *of_alert : text + "\n" + *of_alert;
  }
  co_return net::text_reply(200, std::move(text));
}

Task<Result<std::string>> AlertHandlers::consumer_explanation(ExplainSubject subject, bool lists_problems) {
  auto& verdict = service_->verdict();
  auto write = [snapshot = service_->store().snapshot(), histories = verdict.consumers(),
                policy = verdict.policy(), state = verdict.state(), subject = std::move(subject),
                lists_problems] {
    std::string out;
    for (const auto& round : snapshot->rounds) {
      if (!health::is_requested(round->target, subject.target)) continue;
      const auto found = histories.find(round->target);
      const auto text = health::explain_consumer(*round, found == histories.end() ? nullptr : found->second,
                                                 policy, subject.consumer);
      if (!text.empty()) out += (out.empty() ? "" : "\n") + text;
    }
    return lists_problems ? out + health::explain_problems(state, "", subject.target, subject.consumer) : out;
  };
  return async::run(pool_, std::move(write), {.lane = "explain"});
}

Task<net::ServerReply> AlertHandlers::alert_page(std::string alert, journal::ProblemList problems) {
  alert = full_name(alert);
  auto explained = co_await explanation(alert, {});
  if (!explained) co_return timeout_reply(explained.error());
  const unsigned code = explained->empty() ? 404 : 200;
  if (explained->empty()) explained = unknown_alert_text(alert);

  status::View view;
  view.alerts = alerts(alert);
  std::erase_if(problems, [&alert](const auto& problem) { return problem->alert != alert; });
  view.problems = std::move(problems);
  view.wall = clock_->wall();
  view.now = clock_->steady();
  auto writing = async::run(pool_, [alert, view = std::move(view), explained = std::move(*explained)] {
    const auto path = "/api/v1/explain?alert=" + rules::query_escape(alert);
    return status::alert_page(view, alert, rules::alert_path(alert), path, explained);
  });
  auto html = co_await std::move(writing);
  if (!html) co_return timeout_reply(html.error());
  co_return page_reply(code, std::move(*html));
}

/// "g0.expr=..." is the expression of a rule, or one that a template has made a link of.
net::ServerReply AlertHandlers::graph(std::string_view query) const {
  const Form form(query, "");
  const auto wanted = form.get("g0.expr");
  auto reply = net::text_reply(302, "");
  // Addresses as seen from /graph are right behind a proxy that adds a path, too.
  const auto to = [&reply](std::string address) {
    reply.headers.emplace_back("Location", std::move(address));
    return reply;
  };

  if (wanted.empty()) return to("./");
  const auto& engine = service_->runner().engine();
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (const auto& rule : engine.group(i).group().rules) {
      if (rule->alerting && promql::print(*rule->expr) == wanted)
        return to("." + rules::alert_path(rule->name));
    }
  }
  return to("api/v1/query?query=" + rules::query_escape(wanted));
}

/// Why the alert is or is not firing; empty if no rule defines it.
Task<Result<std::string>> AlertHandlers::explanation(std::string alert, ExplainSubject subject) {
  const auto turn = co_await explaining_->acquire();
  if (!turn) throw boost::system::system_error(asio::error::operation_aborted);
  const auto known = std::make_shared<const rules::EngineSnapshot>(
      rules::snapshot_of_alert(service_->runner().engine(), alert, suppression_));
  const auto now = service_->runner().now();
  const auto gathered = make_gathered(*pool_);
  const rules::ExplainContext context{.options = service_->promql_options(),
                                      .now = now,
                                      .offset = service_->runner().wall_offset(),
                                      .target = std::move(subject.target),
                                      .consumer = std::move(subject.consumer),
                                      .rounds = service_->store().snapshot()->rounds,
                                      .problems = service_->verdict().state()};
  const auto write = [known, gathered, context] { return rules::explain_alert(*known, *gathered, context); };

  // The first pass finds no samples, and shows which are needed.
  std::vector<promql::Ask> asks;
  Result<std::string> text;
  do {
    const auto fits = co_await gather(service_->index(), service_->line(), std::move(asks),
                                      service_->promql_options().max_samples, *gathered);
    if (!fits) co_return "cannot explain the expression: " + fits.error().message() + "\n";
    auto writing = async::run(pool_, write, {.lane = "explain"});
    text = co_await std::move(writing);
    if (!text) break;  // the worker may still be using `gathered`
    asks = gathered->take_missing();
  } while (!asks.empty());
  co_return text;
}

std::string AlertHandlers::full_name(const std::string& alert) const {
  const auto names = loaded_alerts(service_->runner().engine());
  const auto is_loaded = [&names](const std::string& name) {
    return std::ranges::find(names, name) != names.end();
  };
  return !is_loaded(alert) && is_loaded(kAlertPrefix + alert) ? kAlertPrefix + alert : alert;
}

bool AlertHandlers::is_disabled(std::string_view alert) const {
  const auto is_same = [alert](const std::string& name) {
    return name == alert || kAlertPrefix + name == alert || name == kAlertPrefix + std::string(alert);
  };
  return std::ranges::any_of(service_->disabled(), is_same);
}

std::string AlertHandlers::unknown_alert_text(std::string_view alert) const {
  if (is_disabled(alert)) return "this alert is disabled in rules.overrides";
  const auto names = loaded_alerts(service_->runner().engine());
  if (names.empty()) return "no alerting rules are loaded; check rules.builtin and rules.files";
  const auto near = nearest(alert, std::vector<std::string_view>(names.begin(), names.end()));
  return "no rule defines an alert with this name" +
         (near ? "; did you mean '" + std::string(*near) + "'?" : "");
}

}  // namespace qw::exporting
