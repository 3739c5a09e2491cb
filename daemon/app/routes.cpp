#include "daemon/app/routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/app/stop_check.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/web/api/api_causes.hpp"
#include "daemon/web/api/api_health.hpp"
#include "daemon/web/api/api_incidents.hpp"
#include "daemon/web/api/api_journal.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/runbooks/runbook_now.hpp"
#include "daemon/web/runbooks/runbooks.hpp"
#include "daemon/web/server/form.hpp"
#include "daemon/web/server/request_guard.hpp"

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
  auto page = std::make_shared<RunbookRequest>(runbook_request(by.configuration.config(), request.query));
  page->url = by.configuration.url();
  page->alerts = by.alerts.alerts(exporting::runbook_name(request.path));
  page->snapshot = by.targets.snapshot();
  page->now = by.clock.wall();
  page->alertmanager_url = by.site.view().alertmanager_url;
  auto writing = async::run(&by.pool, [page, path = std::move(request.path)] {
    const auto adapt = [page](const exporting::RunbookSource& source) {
      return runbook_now(source.html, *page);
    };
    return exporting::runbook_reply(path, adapt, page->now);
  });
  auto reply = co_await std::move(writing);
  co_return reply ? std::move(*reply) : exporting::timeout_reply(reply.error());
}

Reply page_with_hosts(Responders& by, status::List list, ServerRequest request) {
  const exporting::Form form(request.query, "");
  auto predict =
      co_await stop_predictor(by, list == status::List::hosts ? std::string(trim(form.get("q"))) : "");
  auto reply = co_await by.site.list_page(list, std::move(request), std::move(predict));
  co_return reply;
}

Reply is_healthy(Responders& /*by*/, ServerRequest /*request*/) {
  return at_once(net::text_reply(200, "quorumwatch is healthy\n"));
}

Reply is_ready(Responders& by, ServerRequest /*request*/) {
  return at_once(by.ready() ? net::text_reply(200, "quorumwatch is ready\n")
                            : net::text_reply(503, "quorumwatch is not ready\n"));
}

Reply reload(Responders& by, ServerRequest /*request*/) {
  if (!by.reloads_over_http)
    co_return net::text_reply(403, "--web.disable-reload is set; send SIGHUP or restart the daemon\n");
  const auto reloaded = co_await by.reloads.request_and_wait();
  if (!reloaded) co_return net::text_reply(500, "reload failed: " + reloaded.error().message() + "\n");
  co_return net::text_reply(200, "reloaded\n");
}

/// The part of the path after `prefix`.
std::string_view name_in(const ServerRequest& request, std::string_view prefix) {
  return std::string_view(request.path).substr(prefix.size());
}

Reply incident(Responders& by, ServerRequest request) {
  const std::string id(name_in(request, rules::kIncidentPages));
  const exporting::Form form(request.query, "");
  const bool is_report = form.get("report") == "1";
  const auto& journal = by.chronicle.journal();
  auto replying = is_report ? exporting::report_reply(journal, by.pool, id, by.clock.wall())
                            : exporting::incident_reply(journal, by.pool, id, by.site.view());
  auto reply = co_await std::move(replying);
  // Behind a Service, the link in an alert leads to any of the daemons.
  if (reply.status != 404 || form.get("local") == "1" || !by.peers.is_configured()) co_return reply;
  const auto turn = co_await by.peer_searches->acquire();
  if (!turn) co_return reply;
  auto page = co_await by.peers.search(
      fmt::format("{}{}?local=1{}", rules::kIncidentPages, percent_encode(id), is_report ? "&report=1" : ""));
  if (!page) co_return reply;
  reply.status = 200;
  reply.body = std::make_shared<const std::string>(std::move(page->body));
  co_return reply;
}

Reply current_causes(Responders& by, ServerRequest /*request*/) {
  auto all = by.targets.causes();
  const auto open = by.chronicle.journal().open_incidents();
  for (auto& cause : all) {
    if (const auto* record = journal::incident_of(*open, cause)) cause.incident = record->id;
  }
  return at_once(net::json_reply(200, exporting::causes_json(all)));
}

Reply current_health(Responders& by, ServerRequest request) {
  auto write = [view = std::make_shared<const status::View>(by.site.view()),
                probed = by.targets.asked_here(by.configuration.config()),
                wanted = std::string(exporting::Form(request.query, "").get("target"))] {
    return exporting::health_reply(*view, probed, wanted);
  };
  auto writing = async::run(&by.pool, std::move(write), {.lane = "lists"});
  auto reply = co_await std::move(writing);
  co_return reply ? std::move(*reply) : exporting::timeout_reply(reply.error());
}

Reply placed_alerts(Responders& by, ServerRequest request) {
  const exporting::Form form(request.query, "");
  auto alerts = by.targets.placing().alerts_of(
      {.system = std::string(form.get("system")), .name = std::string(form.get("target"))});
  if (alerts) co_return state_reply(std::make_shared<const std::string>(std::move(*alerts)));
  co_return net::json_reply(404, exporting::error_json("not_found", "this daemon does not probe the target"));
}

constexpr Route kRoutes[] = {
    {"/", kGet,
     "Status page: open incidents, the six signals of each target, hosts, the last 30 minutes, alerts and "
     "recent events. "
     "Updates live.",
     [](Responders& by, ServerRequest request) { return by.site.status_page(std::move(request)); }},
    {"/clusters", kGet,
     "All targets with their state and signals. Parameters of this page and the next three: `q`, `team`.",
     [](Responders& by, ServerRequest request) {
       return by.site.list_page(status::List::clusters, std::move(request));
     }},
    {"/hosts", kGet,
     "All hosts with their members, and the answer of `ok-to-stop` from the latest probe rounds. If `q` is a "
     "host's name or address, also the "
     "reasons and the commands for its maintenance.",
     [](Responders& by, ServerRequest request) {
       return page_with_hosts(by, status::List::hosts, std::move(request));
     }},
    {"/alerts", kGet, "Pending and firing alerts, and the problems whose alerts are waiting or folded.",
     [](Responders& by, ServerRequest request) {
       return by.site.list_page(status::List::alerts, std::move(request));
     }},
    {"/search", kGet,
     "Targets, members, hosts, alerts, open incidents, queues and consumer groups whose name contains `q`.",
     [](Responders& by, ServerRequest request) {
       return page_with_hosts(by, status::List::search, std::move(request));
     }},
    {"/target/SYSTEM/NAME", kGet,
     "Status page for one target: topology, members and history. `range` is 30m, 6h, 24h or 7d. `raw=1` "
     "shows all probe results and samples instead.",
     [](Responders& by, ServerRequest request) { return by.site.target_page(std::move(request)); }},
    {"/incident/ID", kGet,
     "One incident from the journal: diagnosis, evidence, steps to take, problems, episodes and timeline. "
     "The "
     "annotation `incident_url` links here. An incident that this daemon does not know is fetched from "
     "`placement.peers`, unless `local=1` is set. `report=1` returns its report as Markdown. Without an ID, "
     "lists the latest incidents.",
     incident},
    {"/alert/NAME", kGet,
     "Explains why an alert is or is not firing. This is the alert's source link in Alertmanager.",
     [](Responders& by, ServerRequest request) {
       return by.alerts.alert_page(std::string(name_in(request, rules::kAlertPages)),
                                   by.chronicle.watch().problems());
     }},
    {"/replay/NAME", kGet,
     "Compares how often the alert would have fired this week under the current rules with how often it did. "
     "Replays the recording with at most 32 MiB. After 3 seconds, it returns 202 with a page that shows the "
     "progress and reloads itself. `threshold` tries another value "
     "of the alert's threshold for all targets.",
     [](Responders& by, ServerRequest request) {
       const auto& configuration = by.configuration;
       return by.replays.page(std::string(name_in(request, rules::kReplayPages)),
                              std::string(trim(exporting::Form(request.query, "").get("threshold"))),
                              by.rules.groups(), settings_of(configuration.config(), configuration.url()),
                              replay::tunings_of(configuration.config()));
     }},
    {"/runbooks/NAME", kGet,
     "The alert's runbook for one system, with its variables filled in. Labels such as `system`, `target` "
     "and `member` in the query select the alert; the default is the first active one. `system=all` shows "
     "every system. Without a name, lists all runbooks.",
     runbook},
    {"/runbooks", kGet, "Redirects to `/runbooks/`.", runbook},
    {"/metrics", kGet, "All metrics in the Prometheus text or OpenMetrics format. Supports gzip.",
     [](Responders& by, ServerRequest request) { return by.site.metrics(std::move(request)); }},
    {"/api/v1/targets", kGet,
     "The latest probe round of each target as JSON: facts, samples and failure reasons. Parameters: "
     "`system`, `target`.",
     [](Responders& by, ServerRequest request) { return by.site.targets(std::move(request)); }},
    {"/api/v1/causes", kGet, "The current causes as JSON, with their evidence and the affected targets.",
     current_causes},
    {"/api/v1/health", kGet,
     "The verdict, the open incidents and the state of each target as JSON. Parameter: `target`.",
     current_health},
    {"/api/v1/ok-to-stop", kGet,
     "Whether the clusters would survive if each `host` stopped: 200 for yes, 409 for no and 503 for "
     "unknown. Waits up to 90 seconds for fresh probes. `accept` is a permanent risk to ignore, as "
     "`TARGET:RISK`. `caller` lists the name and every address of the caller's machine, which a loopback "
     "`host` then means. All three can "
     "be repeated. Daemons query each other with `local=1`, which omits the targets of other daemons.",
     ok_to_stop_reply},
    {"/api/v1/incidents", kGet, "The latest 200 incidents in the journal as JSON, newest first.",
     [](Responders& by, ServerRequest) {
       return exporting::incidents_reply(by.chronicle.journal(), by.pool);
     }},
    {"/api/v1/observations", kGet,
     "What this daemon and its peers observe, for the daemons that have it in a `nodes` target.",
     [](Responders& by, ServerRequest) { return at_once(by.targets.observations_reply()); }},
    {"/api/v1/journal", kGet,
     "Journal events as JSON. Parameters: `since`, `until`, `target`, `kind`, `limit`.",
     [](Responders& by, ServerRequest request) {
       return exporting::journal_reply(by.chronicle.journal(), std::move(request), by.clock.wall());
     }},
    {"/api/v1/placement", kGet, "Shows which daemon probes each target that is assigned to a single daemon.",
     [](Responders& by, ServerRequest) { return at_once(by.targets.placing().claims_reply()); }},
    {"/api/v1/placement/alerts", kGet,
     "Alert state of a target that this daemon probes. Peers copy it for failover. "
     "Parameters: "
     "`system`, `target`.",
     placed_alerts},
    {"/api/v1/state", kGet,
     "This daemon's node name and alert state, which its peers copy. With `node`, the copy of that node's "
     "state, or an empty body. Returns 503 without `QUORUMWATCH_NODE`.",
     [](Responders& by, ServerRequest request) {
       return by.state_copies.reply(std::string(exporting::Form(request.query, "").get("node")));
     }},
    {"/api/v1/local/SYSTEM", kGet,
     "For other daemons: the current `pacemaker` status on this host, or the names of the `nodes` in the "
     "mesh.",
     [](Responders& by, ServerRequest request) {
       return by.targets.local_reply(std::string(name_in(request, "/api/v1/local/")));
     }},
    {"/api/v1/rules", kGet, "All rules and their health, in the Prometheus API format.",
     [](Responders& by, ServerRequest request) { return by.alerts.all_rules(std::move(request.query)); }},
    {"/api/v1/alerts", kGet,
     "Pending and firing alerts, in the Prometheus API format. Adds `silenced` or `dropped` (by relabelling) "
     "if true.",
     [](Responders& by, ServerRequest) { return by.alerts.active_alerts(); }},
    {"/api/v1/explain", kGet,
     "Explains in plain text why an alert is or is not firing, and when a consumer warns or pages. "
     "Parameters: `alert`, `target` and `consumer`, of which the first or the last is required.",
     [](Responders& by, ServerRequest request) { return by.alerts.explain(std::move(request.query)); }},
    {"/api/v1/query", kGetOrPost,
     "PromQL instant query. This endpoint and the next six are compatible with Prometheus, so Grafana can "
     "use the daemon as a data source.",
     query},
    {"/api/v1/query_range", kGetOrPost, "PromQL range query, limited to `rules.history`.", query},
    {"/api/v1/labels", kGetOrPost, "Label names.", query},
    {"/api/v1/label/NAME/values", kGet, "The values of one label.", query},
    {"/api/v1/series", kGetOrPost, "Series that match label selectors.", query},
    {"/api/v1/metadata", kGet, "Metric type, unit and help text.", query},
    {"/api/v1/status/buildinfo", kGet, "Build information, in the Prometheus API format.", query},
    {"/graph", kGet,
     "Redirects to the alert whose expression is `g0.expr`, or to the expression's value. Links generated by "
     "Prometheus template functions point here.",
     [](Responders& by, ServerRequest request) { return at_once(by.alerts.graph(request.query)); }},
    {"/-/healthy", kGet, "Health check. Always returns 200.", is_healthy},
    {"/-/ready", kGet,
     "Readiness check. Returns 200 once every target's first probe round has finished or timed out, and 503 "
     "before that.",
     is_ready},
    {"/-/reload", "POST",
     "Reloads the configuration, like SIGHUP. An invalid configuration changes nothing and returns 500 with "
     "the reason.",
     reload},
    {"/events", kGet, "Live updates for the status page, as server-sent events.",
     [](Responders& by, ServerRequest request) { return by.site.events(std::move(request)); }},
    {"/status.css", kGet, "The status page's style sheet.",
     [](Responders&, ServerRequest) {
       return at_once(exporting::asset(status::style_sheet(), "text/css; charset=utf-8"));
     }},
    {"/status.js", kGet, "The status page's script.",
     [](Responders&, ServerRequest) {
       return at_once(exporting::asset(status::script(), "text/javascript; charset=utf-8"));
     }},
    {"/status.svg", kGet, "The status page's icon.",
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

    // A placeholder ends at the next fixed part. The last fixed part must match the end of the path.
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

/// Prometheus and load balancers use any name for these routes, which reveal little.
bool serves_any_host(const Route& route) {
  return route.path == "/metrics" || route.path == "/-/healthy" || route.path == "/-/ready";
}

bool requires_login(const config::WebConfig& web) {
  return !web.users.empty() || web.client_auth_type == "RequireAndVerifyClientCert";
}

/// Relative links need the slash at the end of the prefix.
ServerReply redirect_to_folder(std::string_view prefix) {
  auto reply = net::text_reply(302, "");
  reply.headers.emplace_back("Location",
                             fmt::format("./{}/", percent_encode(prefix.substr(prefix.rfind('/') + 1))));
  return reply;
}

}  // namespace

std::string path_prefix_of(std::string_view url) {
  const auto scheme = url.find("://");
  url = url.substr(0, url.find_first_of("?#"));
  const auto path = scheme == std::string_view::npos ? scheme : url.find('/', scheme + 3);
  return path == std::string_view::npos ? "" : percent_decode_leniently(url.substr(path));
}

std::span<const Route> routes() {
  return kRoutes;
}

const Route* find_route(std::string_view path) {
  const auto* const found =
      std::ranges::find_if(kRoutes, [path](const Route& route) { return fits(route.path, path); });
  return found == std::end(kRoutes) ? nullptr : found;
}

Task<ServerReply> answer(Responders& by, ServerRequest request) {
  const auto url = by.configuration.url();
  auto refusal = exporting::refuse_cross_site(request, url);
  if (!refusal) refusal = co_await by.site.refuse(request);
  if (refusal) co_return std::move(*refusal);
  const auto* route = find_route(request.path);
  // A reverse proxy may pass the path of the external URL on, or remove it. Scrapes and peers never send it.
  if (const auto prefix = route ? "" : path_prefix_of(url); !prefix.empty()) {
    if (request.path == prefix) co_return redirect_to_folder(prefix);
    if (request.path.starts_with(prefix)) route = find_route(request.path.erase(0, prefix.size()));
  }
  if (!route) co_return net::text_reply(404, "not found\n");
  if (!serves_any_host(*route) && !requires_login(by.configuration.web()))
    refusal = exporting::refuse_foreign_host(request, host_name(), url);
  if (refusal) co_return std::move(*refusal);
  if (!allows(*route, request.method)) co_return method_not_allowed(*route);
  auto reply = co_await route->answer(by, std::move(request));
  co_return reply;
}

/// The fields that daemon/web and daemon/history/journal write.
constexpr std::string_view kFields = R"(
## Fields

Unknown numbers are `null` or absent. Epochs, positions and offsets are strings, because they can exceed the precision of a double.

**`/api/v1/targets`**: `now`, and `targets`, each with

| Field | Description |
|---|---|
| `system`, `target` | Identify the target. |
| `round`, `at`, `duration_seconds`, `age_seconds` | Number, start time, duration and age of the latest probe round. |
| `success`, `reason` | Whether any member responded and, if not, why. |
| `facts` | Data reported by the members: `claims`, `memberships`, `positions`, `groups`, `topics`, `offsets`, `round_trips`, `trains`, `clocks`, `readings`, `warnings`, and `unanswered` with a `reason` each; if not empty, `backlogs`, `grants` and `lock_claims`. The other kinds (see `daemon/history/recording/README.md` in the source), such as `service`, `writers` and `views`, also appear if not empty. Those and `round_trips` end after 500 entries, and `NAME_left_out` counts the rest. `listing_deferred` is true between two [listings](limits.md#large-lists): `groups` and `backlogs` are then incomplete, but `consumers` and `samples` are not. |
| `consumers`, `peers` | Status of each consumer group and of the network path to each node, worst first. `cause` is a readable explanation. `exceeded_threshold_seconds` is the highest lag threshold that the consumer is past. For Kafka, `affected_partitions` counts those of its `partitions` that have its status, or else exceed that threshold, and `owners` lists their instances, each with `client_id`, `host` and `partitions`. For a stalled group, `stalled_owners` is the same list. |
| `samples` | The target's series in `/metrics`: `name`, `labels`, `value` |

**`/api/v1/causes`**: `data.causes`, each with `cause`, `host`, `peer` (for a path), `member` (for a process), `since`, `summary`, `evidence` (a list of
observations), `suspects` (resources of which at least one is faulty), `incident`, `episodes` and `affected`: for each `system` and `target`, the `members` at
fault and their `dependents`.

**`/api/v1/health`**: `verdict` (`state` and `summary`), `incidents` (`id`, `severity`, `headline`, `targets`, `start`, `duration_seconds`, `notified`, `paged`, `cause`,
`first_step`, `path`) and `targets` (`name`, `system`, `state`, `impact`, `summary`, `leaders`, `members`, `members_up`, `unlisted_voters`).
A target's `blind_spots` (`kind`, `title`, `advice`) are [what the daemon knows that it cannot observe](status-page.md#blind-spots).
With `target`, each also has `unmeasured`: the signals that it lacks (`signal`, `title`, `advice`). A state is `healthy`, `unknown`, `warning` or `critical`.
With `target`, `consumers` has the 20 worst consumers as `status` prints them (`group`, `topic`, `backlog`, `lag`, `status`, `reason`), and `omitted_consumers` counts the rest.
`notified` means that an alert fired, and `paged` that it was critical. While it fires, the incident's `delivery` says in words whether Alertmanager accepted it.
If no alert has fired and the one for the incident's problem is disabled, `disabled_alert` is its name. Otherwise it is `null`.
`leader_names` has the `leaders` with the names of their hosts, for display.
The top-level `delivery_note` is `null` unless this daemon notifies nobody, or an Alertmanager rejects its alerts. `heartbeat_note` is `null` unless the heartbeat is withheld from an Alertmanager.
`configuration_warnings` has a `text` for a failed reload, and for rules that are not loaded.

**`/api/v1/ok-to-stop`**: `answer` (`yes`, `no` or `unknown`), `hosts` (`host`, `known`, `members`), `clusters` (`system`, `target`, `answer`, `reason`, `permanent`, `accepted`,
`failover`, `may_lose_data`), `unaffected` (`system`, `target`) and `note`.

**`/api/v1/incidents`**: `data.incidents`, each with `id`, `headline`, `summary`, `severity`, `impact`, `since`, `ended` (`null` while it lasts), `episodes`, `notified`, `paged`,
`first_step`, `affected` (a list of `system` and `target`), and `cause` (empty if none was identified) with its `cause_summary`, `subject` and `evidence`.
Here and in `/api/v1/health`, `headline_since` and `headline_ended` date only the problem that the headline names. `/api/v1/health` also has `headline_duration_seconds`, and the `description` of the incident's firing alert.
Here, `headline` and `severity` describe the worst problem of the whole incident, even if that problem has ended. In `/api/v1/health`, they describe the worst problem that is still open.

**`/api/v1/observations`** is text. The first line is `quorumwatch-observations 1`. Each further line has these fields, separated by tabs: the daemon that made the
observation (empty for this one), the observing host, the reporting member, system, target, member, host, step, outcome, the ages of the first and the last
observation in milliseconds, a value and a detail.

**`/api/v1/local/nodes`** is text. The first line is `quorumwatch-nodes 1`, and the second is the name of the daemon's node. Each further line has the address of a
daemon in the mesh and the name of its node, separated by a tab.

**`/api/v1/journal`**: `data.events`, each with `at`, `kind`, `change` (`began`, `ended`, `happened`), `severity`, `system`, `target`, `subject` (a member,
group or alert), `what` (a stable identifier), `text` and `evidence` (pairs of a metric and its value).

**Log lines** have `time`, `level` (`debug`, `info`, `warn`, `error`) and `msg`, followed by context such as `system`, `target`, `member` and
`reason`. `--log.format=json` uses the same field names.
)";

std::string print_routes() {
  std::string out =
      "# HTTP API\n\nWords in capitals are placeholders. Unknown paths return 404 and unsupported methods "
      "return 405. If the web\nconfiguration defines users, every path requires authentication. If "
      "`rules.external_url` has a path, every route is also served below it.\n\n"
      "A POST that a browser sends on behalf of another site returns 403. Without a login, a listener on "
      "loopback also returns 403\nunless the `Host` header is an IP address, `localhost`, the machine's name "
      "or the host of `rules.external_url`.\n`/metrics`, `/-/healthy` and `/-/ready` accept any `Host` "
      "header."
      "\n\n| Path | "
      "Methods | Description |\n|---|---|---|\n";
  for (const auto& route : kRoutes)
    out += fmt::format("| `{}` | {} | {} |\n", route.path, route.methods, route.what);
  return out + std::string(kFields);
}

}  // namespace qw
