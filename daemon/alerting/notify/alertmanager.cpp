#include "daemon/alerting/notify/alertmanager.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/core/base/backoff.hpp"
#include "daemon/core/base/http_date.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::notify {
namespace {

using namespace std::chrono_literals;

/// Full jitter between nothing and a limit that doubles up to the second one: what waits is delivered within
/// 5 s of an Alertmanager's return, connection and request included.
constexpr Nanoseconds kFirstBackoff = 250ms;
constexpr Nanoseconds kLongestBackoff = 2s;

/// The watchdog expires after this many missed repeats, so that a dead man's switch reacts before pages
/// expire.
constexpr int kMissedRepeats = 4;

/// What Alertmanager says to a batch of which it does not like one alert (400; 422 where a URL is malformed)
/// or which is too long for it. Whatever else it says may be another matter the next time.
bool is_about_the_batch(unsigned status) {
  return status == 400 || status == 413 || status == 422;
}

bool is_success(unsigned status) {
  return status / 100 == 2;
}

std::size_t hash_of_sent(const Labels& labels) {
  constexpr std::hash<std::string_view> kText;
  std::size_t hash = 0;
  for (const auto& [name, value] : labels) hash = (((hash * 31) + kText(name)) * 1009) + kText(value);
  return hash;
}

}  // namespace

Alertmanager::Alertmanager(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Outbox::Options options,
                           std::unique_ptr<HeartbeatRoute> heartbeat_route)
    : clock_(clock),
      endpoint_(std::move(endpoint)),
      resend_(options.resend),
      outbox_(std::move(options)),
      client_(net, clock, endpoint_.url.to, endpoint_.tls, net::HttpClient::Options()),
      heartbeat_route_(std::move(heartbeat_route)),
      random_(static_cast<std::uint32_t>(stable_hash(endpoint_.url.print()))) {
  stats_.alertmanager = endpoint_.url.print();
}

void Alertmanager::update(AlertsPtr alerts) {
  next_ = std::move(alerts);
  if (!waits_) take_up();
  changed_.notify_all();
}

void Alertmanager::take_up() {
  if (const auto alerts = std::exchange(next_, nullptr))
    outbox_.update(*alerts, clock_.steady(), clock_.wall());
}

void Alertmanager::hold(Names held) {
  outbox_.hold(std::move(held));
  changed_.notify_all();
}

void Alertmanager::adopt(Alertmanager& old) {
  outbox_.adopt(std::move(old.outbox_));
  const auto url = stats_.alertmanager;
  stats_ = old.stats_;
  stats_.alertmanager = url;
  if (heartbeat_route_ && old.heartbeat_route_) heartbeat_route_->adopt(*old.heartbeat_route_);
  date_ = old.date_;
  accepted_until_ = std::exchange(old.accepted_until_, {});
}

bool Alertmanager::has_accepted(const Labels& labels) const {
  const auto found = accepted_until_.find(hash_of_sent(labels));
  return found != accepted_until_.end() && clock_.steady() < found->second;
}

void Alertmanager::acknowledge(const Batch& batch) {
  outbox_.acknowledge(batch, clock_.steady());
  stats_.last_success = clock_.wall();
  if (!std::exchange(last_reason_, "").empty())
    log::info("alert delivery has recovered", {{"alertmanager", stats_.alertmanager}});
}

void Alertmanager::note_accepted(const Batch& batch, const net::HttpReply& reply) {
  acknowledge(batch);
  stats_.sent += batch.size();
  stats_.latency = reply.received - reply.sent;
  const auto now = clock_.steady();
  for (const auto& alert : batch)
    accepted_until_[hash_of_sent(alert->labels)] = alert->ends_at ? now : now + kAlertLifetime;
  if (now < next_pruning_) return;
  next_pruning_ = now + kAlertLifetime;
  std::erase_if(accepted_until_, [now](const auto& entry) { return entry.second <= now; });
}

Delivery Alertmanager::stats() const {
  Delivery stats = stats_;
  stats.waiting = next_ ? next_->size() : outbox_.waiting();
  stats.dropped += outbox_.left_out();
  return stats;
}

Task<void> Alertmanager::run() {
  while (true) {
    take_up();
    outbox_.note_time(clock_.steady());
    auto batch = outbox_.due(clock_.steady());
    SteadyTime next = outbox_.next_due().value_or(SteadyTime::max());
    if (!batch.empty()) {
      const bool delivered = co_await deliver_due(std::move(batch));
      backoff_ = delivered ? Nanoseconds{} : doubled(backoff_, kFirstBackoff, kLongestBackoff);
      if (delivered) continue;
      next = clock_.steady() +
             Nanoseconds(std::uniform_int_distribution<std::int64_t>(0, backoff_.count())(random_));
      // Something new does not shorten the wait: it would be sent to a server that has just failed.
      const bool waited = co_await async::sleep_until(next);
      if (!waited) co_return;
      continue;
    }
    waits_ = true;
    const bool waited = co_await changed_.wait_until(next);
    waits_ = false;
    if (!waited) co_return;
  }
}

/// The heartbeat goes last, so that the search for its route delays no other alert of the batch.
Task<bool> Alertmanager::deliver_due(Batch batch) {
  Batch heartbeat, others;
  for (auto& alert : batch) {
    const bool needs_route = heartbeat_route_ && alert->labels == heartbeat_route_->labels();
    (needs_route ? heartbeat : others).push_back(std::move(alert));
  }
  if (!others.empty()) {
    const bool is_delivered = co_await deliver(std::move(others));
    if (!is_delivered) co_return false;
  }
  if (heartbeat.empty()) co_return true;
  const bool is_delivered = co_await deliver_heartbeat(std::move(heartbeat));
  co_return is_delivered;
}

/// The first request keeps an Alertmanager that is down from passing for one with unknown routes. It also
/// tests the connection while the heartbeat is withheld.
Task<bool> Alertmanager::deliver_heartbeat(Batch heartbeat) {
  const bool is_working = co_await accepts_requests();
  if (!is_working) co_return false;
  co_await heartbeat_route_->refresh();
  if (heartbeat_route_->is_missing()) {
    acknowledge(heartbeat);
    co_return true;
  }
  const bool is_delivered = co_await deliver(std::move(heartbeat));
  co_return is_delivered;
}

/// Sends the batch, and bisects it if it is rejected. Alertmanager stores the valid alerts of a rejected
/// batch too, so some arrive twice, which changes nothing.
Task<bool> Alertmanager::deliver(Batch batch) {
  std::deque<Batch> parts;
  parts.push_back(std::move(batch));
  bool is_working = false;
  while (!parts.empty()) {
    const Batch part = std::move(parts.front());
    parts.pop_front();
    const auto reply = co_await post(part);
    if (!reply) co_return false;
    if (is_success(reply->status)) {
      note_accepted(part, *reply);
      continue;
    }
    // A proxy can reject every request with the same status, and then no alert is at fault.
    if (!is_working) is_working = co_await accepts_requests();
    if (!is_working) co_return false;
    if (part.size() == 1) {
      note_rejected(part.front(), *reply);
      continue;
    }
    const auto middle = part.begin() + static_cast<std::ptrdiff_t>(part.size() / 2);
    parts.emplace_front(middle, part.end());
    parts.emplace_front(part.begin(), middle);
  }
  co_return true;
}

/// Posts an empty list, which a working Alertmanager always accepts.
Task<bool> Alertmanager::accepts_requests() {
  const auto reply = co_await post({});
  if (reply && !is_success(reply->status)) note_failure(*reply);
  co_return reply&& is_success(reply->status);
}

/// Returns the reply if it accepts or rejects the batch, and otherwise counts a failure.
Task<std::optional<net::HttpReply>> Alertmanager::post(Batch batch) {
  outbox_.begin(batch);
  const auto assumed = their_now().value_or(clock_.wall());
  const auto clock_offset = assumed.time_since_epoch() - clock_.steady().time_since_epoch();
  auto reply = co_await exchange(batch, assumed);
  // With wrong times, Alertmanager may have accepted a resolution as a firing alert, or the reverse.
  if (const auto learned = their_now(); reply && learned && !batch.empty()) {
    const auto error = learned->time_since_epoch() - clock_.steady().time_since_epoch() - clock_offset;
    if (std::chrono::abs(error) > kClockMargin) reply = co_await exchange(batch, *learned);
  }
  if (!reply) {
    const auto kind = reply.error().kind();
    note_failure(reply.error().message(), kind == ErrorKind::timeout || kind == ErrorKind::unreachable);
    co_return std::nullopt;
  }
  if (is_success(reply->status) || is_about_the_batch(reply->status)) co_return std::move(*reply);
  note_failure(*reply);
  co_return std::nullopt;
}

Task<Result<net::HttpReply>> Alertmanager::exchange(Batch batch, WallTime assumed_now) {
  std::vector<const Alert*> alerts;
  for (const auto& alert : batch) alerts.push_back(alert.get());
  net::HttpRequest request("POST", endpoint_.url.path + "/api/v2/alerts");
  request.body =
      alerts_body(alerts, assumed_now, fires_until(kAlertLifetime), fires_until(kMissedRepeats * resend_));
  request.headers = endpoint_.headers();
  request.headers.emplace_back("Content-Type", "application/json");
  auto reply = co_await client_.exchange(std::move(request), clock_.steady() + endpoint_.timeout);
  if (!reply) co_return reply;
  if (const auto date = parse_http_date(reply->date)) date_ = {.said = *date, .received = reply->received};
  co_return reply;
}

std::optional<WallTime> Alertmanager::their_now() const {
  if (!date_) return std::nullopt;
  return date_->said + (clock_.steady() - date_->received);
}

/// So that a `resolve_timeout` that is shorter than our repetition ends nothing.
std::optional<WallTime> Alertmanager::fires_until(Nanoseconds lifetime) const {
  return their_now().transform([lifetime](WallTime now) { return now + lifetime; });
}

void Alertmanager::note_failure(const net::HttpReply& reply) {
  note_failure(fmt::format("responded with status {}: {}", reply.status, sanitize(reply.body)),
               /*is_unreachable=*/false);
}

/// One line a change of reason, not one a try.
void Alertmanager::note_failure(const std::string& reason, bool is_unreachable) {
  ++stats_.errors;
  outbox_.note_failure(clock_.steady(), is_unreachable);
  if (reason == last_reason_) return;
  last_reason_ = reason;
  log::warning("alerts cannot be delivered", {{"alertmanager", stats_.alertmanager}, {"reason", reason}});
}

void Alertmanager::note_rejected(const AlertPtr& alert, const net::HttpReply& reply) {
  ++stats_.errors;
  if (!outbox_.reject(alert, clock_.steady())) return;
  log::error("Alertmanager rejected an alert", {{"alertmanager", stats_.alertmanager},
                                                {"alertname", std::string(alert->labels.get("alertname"))},
                                                {"status", fmt::to_string(reply.status)},
                                                {"reason", sanitize(reply.body)}});
}

}  // namespace qw::notify
