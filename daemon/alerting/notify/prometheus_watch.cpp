#include "daemon/alerting/notify/prometheus_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <cmath>

#include "daemon/alerting/notify/json_parts.hpp"
#include "daemon/core/base/bounded_json.hpp"
#include "daemon/core/base/http_date.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/rfc3339.hpp"

namespace qw::notify {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;

constexpr Nanoseconds kEvery = 2s;
/// Thousands of rules with their alerts.
constexpr std::size_t kMaxReply = 16 << 20;

/// One time-out is chance; that nobody listens there is not.
constexpr unsigned kBadInARow = 2;
/// A Prometheus that has just started has yet to restore its alerts.
constexpr unsigned kGoodInARow = 3;
/// Evaluations that may be missing before it counts as standing still, and at least this long.
constexpr int kMissedEvaluations = 3;
constexpr Nanoseconds kShortestSilence = 15s;
/// A failed scrape ends a series at once. This covers scrapes that just stop, at the default interval of 1m.
constexpr int kOldestSampleSeconds = 75;

double number_of(const json::value* value) {
  if (!value || !value->is_number()) return 0;
  // Boost.JSON reads a number such as 0e673 as NaN.
  const auto number = value->to_number<double>();
  return std::isnan(number) ? 0 : number;
}

std::string_view text_of(const json::value* value) {
  if (!value || !value->is_string()) return {};
  return {value->get_string().data(), value->get_string().size()};
}

}  // namespace

Result<Names> read_rules_reply(std::string_view body, WallTime their_now) {
  const auto root = parse_bounded_json(body);
  if (!root) return std::unexpected(root.error());
  const auto* data = find(*root, "data");
  const auto* groups = data ? find(*data, "groups") : nullptr;
  const auto* list = groups ? groups->if_array() : nullptr;
  if (!list) return fail(ErrorKind::protocol, "the response has no data.groups");
  auto names = std::make_shared<std::set<std::string, std::less<>>>();
  for (const auto& group : *list) {
    const auto interval = std::clamp(number_of(find(group, "interval")), 0.0, 86400.0);
    const Nanoseconds every(static_cast<std::int64_t>(interval * 1e9));
    const auto at = parse_timestamp(text_of(find(group, "lastEvaluation")));
    const auto* rules = find(group, "rules");
    if (!at || !rules || !rules->is_array()) continue;
    if (their_now - *at > std::max(kShortestSilence, kMissedEvaluations * every)) continue;
    for (const auto& rule : rules->get_array()) {
      const bool good = text_of(find(rule, "health")) == "ok" && text_of(find(rule, "type")) == "alerting";
      if (good) names->emplace(text_of(find(rule, "name")));
    }
  }
  return names;
}

Result<bool> read_alertmanagers_reply(std::string_view body) {
  const auto root = parse_bounded_json(body);
  if (!root) return std::unexpected(root.error());
  const auto* data = find(*root, "data");
  const auto* active = data ? find(*data, "activeAlertmanagers") : nullptr;
  if (!active || !active->is_array())
    return fail(ErrorKind::protocol, "the response has no activeAlertmanagers");
  return !active->get_array().empty();
}

Result<bool> read_query_reply(std::string_view body) {
  const auto root = parse_bounded_json(body);
  if (!root) return std::unexpected(root.error());
  const auto* data = find(*root, "data");
  const auto* result = data ? find(*data, "result") : nullptr;
  if (!result || !result->is_array()) return fail(ErrorKind::protocol, "the response has no data.result");
  return !result->get_array().empty();
}

const Names& PrometheusWatch::Verdict::observe(const Result<Names>& raised) {
  const bool gone = !raised && (raised.error().kind() == ErrorKind::refused ||
                                raised.error().kind() == ErrorKind::unreachable);
  const bool good = raised && !(*raised)->empty();
  good_ = good ? good_ + 1 : 0;
  bad_ = good ? 0 : bad_ + 1;
  if (good_ >= kGoodInARow) left_ = *raised;
  // Its own word that none is raised is as good as its absence.
  if (gone || (raised && !good) || bad_ >= kBadInARow)
    left_ = std::make_shared<const std::set<std::string, std::less<>>>();
  return left_;
}

PrometheusWatch::PrometheusWatch(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Names ours,
                                 double start_time, std::function<void(Names)> on_change)
    : clock_(clock),
      endpoint_(std::move(endpoint)),
      client_(net, clock, endpoint_.url.to, endpoint_.tls,
              [] {
                net::HttpClient::Options options;
                options.max_body = kMaxReply;
                return options;
              }()),
      ours_(std::move(ours)),
      start_time_(start_time),
      on_change_(std::move(on_change)) {}

void PrometheusWatch::adopt(const PrometheusWatch& old) {
  verdict_ = old.verdict_;
  said_ = old.said_;
  on_change_(said_);
}

Task<void> PrometheusWatch::run() {
  while (true) {
    const auto began = clock_.steady();
    const auto raised = co_await ask();
    tell(verdict_.observe(raised), raised ? "" : raised.error().message());
    const bool slept = co_await async::sleep_until(began + kEvery);
    if (!slept) co_return;
  }
}

void PrometheusWatch::tell(const Names& left, const std::string& reason) {
  if (*left == *said_) return;
  said_ = left;
  const auto count = fmt::format("{} of {}", left->size(), ours_ ? ours_->size() : 0);
  log::warning(left->empty() ? "Prometheus is not sending quorumwatch alerts, so this daemon sends them"
                             : "Prometheus is sending quorumwatch alerts, so this daemon does not send them",
               {{"prometheus", endpoint_.url.print()}, {"alerts", count}, {"reason", reason}});
  on_change_(left);
}

Task<Result<net::HttpReply>> PrometheusWatch::get(std::string path) {
  net::HttpRequest request("GET", endpoint_.url.path + path);
  request.headers = endpoint_.headers();
  auto reply = co_await client_.exchange(std::move(request), clock_.steady() + endpoint_.timeout);
  co_return reply;
}

Task<Result<void>> PrometheusWatch::check_scrapes() {
  const auto query =
      fmt::format("process_start_time_seconds == {} and time() - timestamp(quorumwatch_targets) < {}",
                  start_time_, kOldestSampleSeconds);
  const auto reply = co_await get("/api/v1/query?query=" + percent_encode(query));
  if (!reply) co_return std::unexpected(reply.error());
  if (reply->status != 200) co_return fail(ErrorKind::rejected, "the request for /api/v1/query failed");
  const auto is_fresh = read_query_reply(reply->body);
  if (!is_fresh) co_return std::unexpected(is_fresh.error());
  if (!*is_fresh) co_return fail(ErrorKind::rejected, "Prometheus has no fresh samples from this daemon");
  co_return Result<void>();
}

/// Those of our alerts that it raises and sends to an Alertmanager.
Task<Result<Names>> PrometheusWatch::ask() {
  const auto rules = co_await get("/api/v1/rules?type=alert");
  if (!rules) co_return std::unexpected(rules.error());
  if (rules->status != 200)
    co_return fail(ErrorKind::rejected, fmt::format("responded with status {}", rules->status));
  const auto date = parse_http_date(rules->date);
  if (!date) co_return fail(ErrorKind::protocol, "the response has no valid Date header");
  const auto raised = read_rules_reply(rules->body, *date);
  if (!raised) co_return std::unexpected(raised.error());
  auto both = std::make_shared<std::set<std::string, std::less<>>>();
  for (const auto& name : **raised) {
    if (ours_ && ours_->contains(name)) both->insert(name);
  }
  if (both->empty()) co_return both;
  const auto scraped = co_await check_scrapes();
  if (!scraped) co_return std::unexpected(scraped.error());
  const auto served = co_await get("/api/v1/alertmanagers");
  if (!served) co_return std::unexpected(served.error());
  // Other programs that evaluate rules have no such page, and do not tell.
  if (served->status == 404) co_return both;
  const auto active = served->status == 200
                          ? read_alertmanagers_reply(served->body)
                          : fail(ErrorKind::rejected, "the request for /api/v1/alertmanagers failed");
  if (!active) co_return std::unexpected(active.error());
  if (!*active) both->clear();
  co_return both;
}

}  // namespace qw::notify
