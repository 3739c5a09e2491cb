#include "daemon/app/routes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/app/runbook_now.hpp"
#include "daemon/base/text.hpp"
#include "daemon/export/query_json.hpp"
#include "daemon/export/runbooks.hpp"
#include "daemon/rules/links.hpp"
#include "daemon/status/page.hpp"

namespace qw {
namespace {

using net::ServerReply;
using net::ServerRequest;
using Reply = Task<ServerReply>;

constexpr std::string_view kGet = "GET, HEAD";
constexpr std::string_view kGetOrPost = "GET, HEAD, POST";

Reply at_once(ServerReply reply) {
  co_return reply;
}

Reply query(Responders& by, ServerRequest request) {
  return by.site.queries().answer(std::move(request));
}

/// On a worker, since a configuration may be large.
Reply runbook(Responders& by, ServerRequest request) {
  struct Page {
    std::string path, url;
    std::shared_ptr<const std::string> configuration;
    status::AlertViews alerts;
    WallTime wall;
    ServerReply reply;
  };
  auto page = std::make_shared<Page>();
  page->path = std::move(request.path);
  page->url = by.configuration.url();
  page->configuration = by.configuration.config().text;
  page->alerts = by.rules.alerts(exporting::runbook_name(page->path));
  page->wall = by.clock.wall();
  co_await by.pool.run([page] {
    page->reply = exporting::runbook_reply(page->path, [page](const exporting::RunbookSource& source) {
      const auto targets = page->configuration && !page->alerts.shown.empty()
                               ? config::written_targets(*page->configuration)
                               : std::vector<config::WrittenTarget>();
      return runbook_now(source.html, page->alerts, targets, page->url, page->wall);
    });
  });
  co_return std::move(page->reply);
}

Reply is_healthy(Responders& /*by*/, ServerRequest /*request*/) {
  return at_once(net::text_reply(200, "quorumwatch is healthy\n"));
}

Reply is_ready(Responders& by, ServerRequest /*request*/) {
  return at_once(by.ready() ? net::text_reply(200, "quorumwatch is ready\n")
                            : net::text_reply(503, "quorumwatch is not ready\n"));
}

Reply reload(Responders& by, ServerRequest /*request*/) {
  const auto reloaded = co_await by.reloads.request_and_wait();
  if (!reloaded) co_return net::text_reply(500, "reload failed: " + reloaded.error().message() + "\n");
  co_return net::text_reply(200, "reloaded\n");
}

/// What comes after the folder of the pages.
std::string_view name_in(const ServerRequest& request, std::string_view folder) {
  return std::string_view(request.path).substr(folder.size());
}

constexpr Route kRoutes[] = {
    {"/", kGet,
     "The status page, for people: what is wrong now and since when, who leads, who is behind, round trips, "
     "clocks, alerts, what changed. It stays up to date while it is open.",
     [](Responders& by, ServerRequest request) { return by.site.status_page(std::move(request)); }},
    {"/target/SYSTEM/NAME", kGet, "The same of one target, with all its facts and samples.",
     [](Responders& by, ServerRequest request) { return by.site.target_page(std::move(request)); }},
    {"/alert/NAME", kGet, "Why an alert fires or not, for people. Alertmanager links to it as the source.",
     [](Responders& by, ServerRequest request) {
       return at_once(by.rules.alert_page(name_in(request, rules::kAlertPages)));
     }},
    {"/replay/NAME", kGet,
     "How often the alert would have fired this week with the rules of today, beside what was raised: from "
     "the recording, so it takes some seconds.",
     [](Responders& by, ServerRequest request) {
       const auto& configuration = by.configuration;
       return by.replays.page(std::string(name_in(request, rules::kReplayPages)), by.rules.groups(),
                              settings_of(configuration.config(), configuration.url()));
     }},
    {"/runbooks/NAME", kGet,
     "What to do about an alert, with what is known of those that fire; without a name, all runbooks.",
     runbook},
    {"/runbooks", kGet, "Redirects to `/runbooks/`.", runbook},
    {"/metrics", kGet, "All metrics, for Prometheus: text or OpenMetrics, gzip.",
     [](Responders& by, ServerRequest request) { return by.site.metrics(std::move(request)); }},
    {"/api/v1/targets", kGet,
     "The last round of each target as JSON: facts, samples, and the reason of each failure.",
     [](Responders& by, ServerRequest request) { return by.site.targets(std::move(request)); }},
    {"/api/v1/journal", kGet,
     "What changed, days back. Parameters: `since`, `until`, `target`, `kind`, `limit`.",
     [](Responders& by, ServerRequest request) { return by.chronicle.answer(std::move(request)); }},
    {"/api/v1/placement", kGet, "Who asks the targets that one daemon at a time asks.",
     [](Responders& by, ServerRequest) { return at_once(by.targets.placing().claims_reply()); }},
    {"/api/v1/placement/alerts", kGet,
     "The alerts of a target that is asked here, for the daemon that may have to go on with them. "
     "Parameters: "
     "`system`, `target`.",
     [](Responders& by, ServerRequest request) {
       return at_once(by.targets.placing().alerts_reply(request.query));
     }},
    {"/api/v1/local/SYSTEM", kGet,
     "What `pacemaker` says on this host now, for the daemons that have this one among their `peers`.",
     [](Responders& by, ServerRequest request) {
       return by.targets.local_reply(std::string(name_in(request, "/api/v1/local/")));
     }},
    {"/api/v1/rules", kGet, "All rules and how they fared, as Prometheus answers it.",
     [](Responders& by, ServerRequest request) { return at_once(by.rules.all_rules(request.query)); }},
    {"/api/v1/alerts", kGet, "What is pending or fires, as Prometheus answers it.",
     [](Responders& by, ServerRequest) { return at_once(by.rules.active_alerts()); }},
    {"/api/v1/explain", kGet, "Why an alert fires or not, as text. Parameter: `alert`.",
     [](Responders& by, ServerRequest request) { return at_once(by.rules.explain(request.query)); }},
    {"/api/v1/query", kGetOrPost,
     "A PromQL expression at one instant. This and the next six are as in Prometheus, so that Grafana can "
     "use "
     "the daemon as a data source.",
     query},
    {"/api/v1/query_range", kGetOrPost, "The same over a time, as far back as `rules.history`.", query},
    {"/api/v1/labels", kGetOrPost, "The names of labels.", query},
    {"/api/v1/label/NAME/values", kGet, "The values of one label.", query},
    {"/api/v1/series", kGetOrPost, "Series by their labels.", query},
    {"/api/v1/metadata", kGet, "Type, unit and help of metrics.", query},
    {"/api/v1/status/buildinfo", kGet, "The version, in the fields of Prometheus.", query},
    {"/graph", kGet,
     "Redirects to the page of the alert that has the expression `g0.expr`, or to its value: links of "
     "Prometheus' templates lead here.",
     [](Responders& by, ServerRequest request) { return at_once(by.rules.graph(request.query)); }},
    {"/-/healthy", kGet, "200 as long as the daemon answers.", is_healthy},
    {"/-/ready", kGet, "200 once each target had its first round or time enough for it, else 503.", is_ready},
    {"/-/reload", "POST",
     "Reads the configuration again, as SIGHUP does. A bad one changes nothing: 500 and the reason.", reload},
    {"/events", kGet, "What changes on the status page while it is open, as server-sent events.",
     [](Responders& by, ServerRequest request) { return by.site.events(std::move(request)); }},
    {"/status.css", kGet, "The status page's style sheet.",
     [](Responders&, ServerRequest) {
       return at_once(exporting::asset(status::style_sheet(), "text/css; charset=utf-8"));
     }},
    {"/status.js", kGet, "Its script.",
     [](Responders&, ServerRequest) {
       return at_once(exporting::asset(status::script(), "text/javascript; charset=utf-8"));
     }},
    {"/status.svg", kGet, "Its icon.",
     [](Responders&, ServerRequest) { return at_once(exporting::asset(status::icon(), "image/svg+xml")); }},
};

constexpr std::string_view kCapitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

bool fits(std::string_view pattern, std::string_view path) {
  while (true) {
    const auto word = pattern.find_first_of(kCapitals);
    const auto fixed = pattern.substr(0, word);
    if (!path.starts_with(fixed)) return false;
    path.remove_prefix(fixed.size());
    if (word == std::string_view::npos) return path.empty();
    const auto end = pattern.find_first_not_of(kCapitals, word);
    if (end == std::string_view::npos) return true;
    pattern.remove_prefix(end);
    // The text ends where the pattern goes on; what the pattern ends with is the end of the path.
    const bool last = pattern.find_first_of(kCapitals) == std::string_view::npos;
    const auto next =
        last ? path.rfind(pattern) : path.find(pattern.substr(0, pattern.find_first_of(kCapitals)));
    if (next == std::string_view::npos) return false;
    path.remove_prefix(next);
  }
}

ServerReply method_not_allowed(const Route& route) {
  auto reply = route.path.starts_with("/api/")
                   ? net::json_reply(405, exporting::error_json("bad_data", "method not allowed"))
                   : net::text_reply(405, "method not allowed\n");
  reply.headers.emplace_back("Allow", std::string(route.methods));
  return reply;
}

bool allows(const Route& route, std::string_view method) {
  for (const auto part : split(route.methods, ',')) {
    if (trim(part) == method) return true;
  }
  return false;
}

}  // namespace

std::span<const Route> routes() {
  return kRoutes;
}

const Route* find_route(std::string_view path) {
  const auto* const found =
      std::ranges::find_if(kRoutes, [path](const Route& route) { return fits(route.path, path); });
  return found == std::end(kRoutes) ? nullptr : found;
}

Task<ServerReply> answer(Responders& by, ServerRequest request) {
  auto refusal = co_await by.site.refuse(request);
  if (refusal) co_return std::move(*refusal);
  const auto* const route = find_route(request.path);
  if (!route) co_return net::text_reply(404, "not found\n");
  if (!allows(*route, request.method)) co_return method_not_allowed(*route);
  auto reply = co_await route->answer(by, std::move(request));
  co_return reply;
}

/// What a script meets; daemon/export and daemon/journal write it.
constexpr std::string_view kFields = R"(
## Fields

Numbers that are not known are `null` or absent. Epochs, positions and offsets are texts, since a double could not carry them.

**`/api/v1/targets`**: `now`, and `targets`, each with

| field | what |
|---|---|
| `system`, `target` | its name |
| `round`, `at`, `duration_seconds`, `age_seconds` | the last round: its number, when it began, how long it took, how long ago |
| `success`, `reason` | whether anybody answered, and why nobody did |
| `facts` | what the members said: `claims`, `memberships`, `positions`, `groups`, `topics`, `offsets`, `round_trips`, `trains`, `clocks`, `readings`, `warnings`, and `unanswered` with a `reason` each |
| `consumers`, `peers` | why each group is behind, and the way to each node: the worst first, with a `cause` in words |
| `samples` | what `/metrics` has of it: `name`, `labels`, `value` |

**`/api/v1/journal`**: `data.events`, each with `at`, `kind`, `change` (`began`, `ended`, `happened`), `severity`, `system`, `target`, `subject` (a member, a
group, an alert), `what` (a fixed word), `text` and `evidence` (pairs of a metric and its value).

**The log**, a line each: `time`, `level` (`debug`, `info`, `warn`, `error`), `msg`, then what belongs to it, such as `system`, `target`, `member` and
`reason`. `--log.format=json` has the same names.
)";

std::string print_routes() {
  std::string out =
      "# What the daemon serves over HTTP\n\n"
      "A word in capitals stands for any text. Other paths are answered with 404, other methods with 405; "
      "with "
      "users in the\nweb configuration every path wants a password.\n\n| path | methods | what it answers "
      "|\n|---|---|---|\n";
  for (const auto& route : kRoutes)
    out += fmt::format("| `{}` | {} | {} |\n", route.path, route.methods, route.what);
  return out + std::string(kFields);
}

}  // namespace qw
