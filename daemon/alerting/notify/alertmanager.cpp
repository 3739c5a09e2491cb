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

/// An HTTP date has whole seconds.
constexpr Nanoseconds kDateResolution = 1s;

/// The watchdog expires after this many missed repeats, so that a dead man's switch reacts before pages
/// expire.
constexpr int kMissedRepeats = 4;

/// What Alertmanager says to a batch of which it does not like one alert (400; 422 where a URL is malformed)
/// or which is too long for it. Whatever else it says may be another matter the next time.
bool is_about_the_batch(unsigned status) {
  return status == 400 || status == 413 || status == 422;
}

std::size_t hash_of_sent(const Labels& labels) {
  constexpr std::hash<std::string_view> kText;
  std::size_t hash = 0;
  for (const auto& [name, value] : labels) hash = (((hash * 31) + kText(name)) * 1009) + kText(value);
  return hash;
}

}  // namespace

Alertmanager::Alertmanager(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Outbox::Options options)
    : clock_(clock),
      endpoint_(std::move(endpoint)),
      resend_(options.resend),
      outbox_(std::move(options)),
      client_(net, clock, endpoint_.url.to, endpoint_.tls, net::HttpClient::Options()),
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
  ahead_ = old.ahead_;
  date_ = old.date_;
  accepted_until_ = std::exchange(old.accepted_until_, {});
}

bool Alertmanager::has_accepted(const Labels& labels) const {
  const auto found = accepted_until_.find(hash_of_sent(labels));
  return found != accepted_until_.end() && clock_.steady() < found->second;
}

void Alertmanager::note_accepted(const Batch& batch, SteadyTime now) {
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
      const bool delivered = co_await deliver(std::move(batch));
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

/// Sends the batch; where it is refused, its halves, until what is at fault stands alone. Alertmanager stores
/// the good ones of a refused batch too, so that some are told twice, which changes nothing.
Task<bool> Alertmanager::deliver(Batch batch) {
  std::deque<Batch> parts;
  parts.push_back(std::move(batch));
  while (!parts.empty()) {
    const Batch part = std::move(parts.front());
    parts.pop_front();
    const auto outcome = co_await post(part);
    if (outcome == Outcome::failed) co_return false;
    if (outcome == Outcome::taken || part.size() == 1) continue;
    const auto middle = part.begin() + static_cast<std::ptrdiff_t>(part.size() / 2);
    parts.emplace_front(middle, part.end());
    parts.emplace_front(part.begin(), middle);
  }
  co_return true;
}

Task<Alertmanager::Outcome> Alertmanager::post(Batch batch) {
  std::vector<const Alert*> alerts;
  for (const auto& alert : batch) alerts.push_back(alert.get());
  net::HttpRequest request("POST", endpoint_.url.path + "/api/v2/alerts");
  request.body =
      alerts_body(alerts, their_now(), fires_until(kAlertLifetime), fires_until(kMissedRepeats * resend_));
  request.headers = endpoint_.headers();
  request.headers.emplace_back("Content-Type", "application/json");
  const auto began = clock_.steady();
  outbox_.begin(batch);
  auto reply = co_await client_.exchange(std::move(request), began + endpoint_.timeout);
  if (!reply) {
    const auto kind = reply.error().kind();
    note_failure(reply.error().message(), kind == ErrorKind::timeout || kind == ErrorKind::unreachable);
    co_return Outcome::failed;
  }
  const auto believed = ahead_;
  learn_clock(*reply);
  const auto outcome = judge(*reply, batch, began);
  // It may have been refused for our clock, which was set meanwhile: the next try knows better.
  if (outcome == Outcome::refused && batch.size() == 1 && ahead_ - believed > kDateResolution)
    co_return Outcome::failed;
  if (outcome == Outcome::refused && batch.size() == 1) give_up(batch.front(), *reply);
  co_return outcome;
}

Alertmanager::Outcome Alertmanager::judge(const net::HttpReply& reply, const Batch& batch, SteadyTime began) {
  if (reply.status / 100 == 2) {
    const auto now = clock_.steady();
    outbox_.acknowledge(batch, now);
    note_accepted(batch, now);
    stats_.sent += batch.size();
    stats_.last_success = clock_.wall();
    stats_.latency = now - began;
    if (!std::exchange(last_reason_, "").empty())
      log::info("alert delivery has recovered", {{"alertmanager", stats_.alertmanager}});
    return Outcome::taken;
  }
  if (is_about_the_batch(reply.status)) return Outcome::refused;
  note_failure(fmt::format("responded with status {}: {}", reply.status, sanitize(reply.body)));
  return Outcome::failed;
}

/// Ours is ahead for certain when its reading before the request is later than any instant that the date can
/// mean.
void Alertmanager::learn_clock(const net::HttpReply& reply) {
  const auto date = parse_http_date(reply.date);
  if (!date) return;
  date_ = {.said = *date, .received = reply.received};
  ahead_ = std::max(Nanoseconds{}, reply.wall_sent - (*date + kDateResolution));
}

std::optional<WallTime> Alertmanager::their_now() const {
  if (ahead_ == Nanoseconds{}) return std::nullopt;
  // The date's own second is taken off too: rather a little early than refused.
  return clock_.wall() - ahead_ - kDateResolution;
}

/// So that a `resolve_timeout` that is shorter than our repetition ends nothing.
std::optional<WallTime> Alertmanager::fires_until(Nanoseconds lifetime) const {
  if (!date_) return std::nullopt;
  return date_->said + (clock_.steady() - date_->received) + lifetime;
}

/// One line a change of reason, not one a try.
void Alertmanager::note_failure(const std::string& reason, bool is_unreachable) {
  ++stats_.errors;
  outbox_.note_failure(clock_.steady(), is_unreachable);
  if (reason == last_reason_) return;
  last_reason_ = reason;
  log::warning("alerts cannot be delivered", {{"alertmanager", stats_.alertmanager}, {"reason", reason}});
}

void Alertmanager::give_up(const AlertPtr& alert, const net::HttpReply& reply) {
  outbox_.refuse(alert);
  ++stats_.dropped;
  log::error("Alertmanager rejected an alert", {{"alertmanager", stats_.alertmanager},
                                                {"alertname", std::string(alert->labels.get("alertname"))},
                                                {"status", fmt::to_string(reply.status)},
                                                {"reason", sanitize(reply.body)}});
}

}  // namespace qw::notify
