#include "daemon/alerting/notify/notifier.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/fault_label.hpp"

namespace qw::notify {
namespace {

/// Alertmanager's templates can show an annotation only if all alerts of the group have the same one.
void share_summary(const Labels& labels, Labels& annotations) {
  const auto summary = faults::fault_of(labels).summary;
  if (summary.empty() || summary == annotations.get("summary")) return;
  if (annotations.get(faults::kSymptomAnnotation).empty())
    annotations.set(faults::kSymptomAnnotation, std::string(annotations.get("summary")));
  annotations.set("summary", summary);
}

}  // namespace

Outbox::Options Options::outbox() const {
  Outbox::Options made;
  made.resend = resend;
  made.never_held = kWatchdog;
  made.about_being_cut_off = {"QuorumwatchMonitorIsolated", "QuorumwatchNotificationsFail"};
  return made;
}

AlertPtr Options::as_sent(const AlertPtr& alert) const {
  auto made = *alert;
  if (!dress(made.labels)) return nullptr;
  if (!group_label.empty()) share_summary(made.labels, made.annotations);
  return std::make_shared<const Alert>(std::move(made));
}

AlertPtr Options::watchdog_alert(WallTime started) const {
  if (!watchdog) return nullptr;
  return as_sent(std::make_shared<const Alert>(
      Alert{.labels = {{"alertname", std::string(kWatchdog)}, {"instance", instance}, {"severity", "none"}},
            .annotations = {{"summary", "quorumwatch is running and can reach this Alertmanager"},
                            {"description",
                             "This alert always fires. Route it to a dead man's switch that pages you when "
                             "it stops arriving, or disable it with `alerting: {watchdog: false}`."},
                            {"runbook_url", fmt::format("{}/runbooks/{}", url, kWatchdog)}},
            .starts_at = started,
            .ends_at = std::nullopt,
            .generator_url = {}}));
}

bool Options::dress(Labels& labels) const {
  for (const auto& [name, value] : external_labels) {
    if (name == "daemon" && is_shared && is_shared(labels)) continue;
    if (labels.get(name).empty()) labels.set(name, value);
  }
  if (group_label.empty()) return notify::relabel(relabel, labels) && !labels.empty();

  // Relabelling may change the fault, or remove the labels that name its subject.
  labels.set(group_label, faults::fault_of(labels).name());
  auto before = labels;
  if (!notify::relabel(relabel, labels) || labels.empty()) return false;
  if (labels.get("severity") != before.get("severity") &&
      labels.get(group_label) == before.get(group_label)) {
    before.set("severity", labels.get("severity"));
    labels.set(group_label, faults::fault_of(before).name());
  }
  return true;
}

/// What one configuration made. The tasks come last, as they use the rest.
struct Notifier::Generation {
  Generation(net::Net& net, async::TaskGroup::OnBug on_bug) : tasks(net.executor(), std::move(on_bug)) {}
  std::vector<std::unique_ptr<Alertmanager>> alertmanagers;
  std::vector<std::unique_ptr<SilenceWatch>> silences;  ///< by Alertmanager
  std::unique_ptr<PrometheusWatch> watch;
  async::TaskGroup tasks;
};

Notifier::Notifier(net::Net& net, const Clock& clock, async::TaskGroup::OnBug on_bug, BacklogChecks backlog,
                   async::WorkerPool* pool)
    : net_(net),
      clock_(clock),
      on_bug_(std::move(on_bug)),
      backlog_(std::move(backlog)),
      pool_(pool),
      started_(clock.wall()) {}

Notifier::~Notifier() = default;

void Notifier::configure(Options options) {
  auto next = std::make_unique<Generation>(net_, on_bug_);
  auto outbox = options.outbox();
  outbox.backlog = backlog_;
  const auto heartbeat = options.watchdog_alert(started_);
  for (const auto& endpoint : options.alertmanagers) {
    std::unique_ptr<HeartbeatRoute> route;
    if (heartbeat && options.is_unrouted) {
      route = std::make_unique<HeartbeatRoute>(
          net_, clock_, endpoint,
          HeartbeatRoute::Options{
              .labels = heartbeat->labels, .is_unrouted = options.is_unrouted, .pool = pool_});
    }
    next->alertmanagers.push_back(
        std::make_unique<Alertmanager>(net_, clock_, endpoint, outbox, std::move(route)));
    next->silences.push_back(std::make_unique<SilenceWatch>(net_, clock_, endpoint));
    if (!now_) continue;
    for (std::size_t i = 0; i < now_->alertmanagers.size(); ++i) {
      if (now_->alertmanagers[i]->url() != endpoint.url) continue;
      next->alertmanagers.back()->adopt(*now_->alertmanagers[i]);
      next->silences.back()->adopt(*now_->silences[i]);
    }
  }
  if (options.shadow) {
    next->watch = std::make_unique<PrometheusWatch>(net_, clock_, *options.shadow, options.alert_names,
                                                    start_time_, [made = next.get()](const Names& left) {
                                                      for (const auto& one : made->alertmanagers)
                                                        one->hold(left);
                                                    });
    const bool same = now_ && now_->watch && now_->watch->url() == next->watch->url();
    if (same) next->watch->adopt(*now_->watch);
  }
  if (now_) {
    now_->tasks.cancel();
    old_.push_back(std::move(now_));
  }
  std::erase_if(old_, [](const auto& generation) { return generation->tasks.size() == 0; });
  now_ = std::move(next);
  options_ = std::move(options);
  dressed_.clear();
  for (const auto& one : now_->alertmanagers)
    now_->tasks.spawn("alertmanager " + one->url().print(), one->run());
  for (const auto& one : now_->silences) now_->tasks.spawn("silences", one->run());
  if (now_->watch) now_->tasks.spawn("prometheus watch", now_->watch->run());
  send();
}

void Notifier::publish(const AlertsPtr& alerts) {
  alerts_ = alerts;
  send();
}

bool Notifier::is_dropped(const Labels& labels) const {
  if (options_.relabel.empty()) return false;
  auto sent = labels;
  return !options_.dress(sent);
}

bool Notifier::is_silenced(const Labels& labels) const {
  const auto any = [](const auto& one) { return !one->silenced().empty(); };
  if (!now_ || std::ranges::none_of(now_->silences, any)) return false;
  auto sent = labels;
  return options_.dress(sent) &&
         std::ranges::any_of(now_->silences, [&](const auto& one) { return one->is_silenced(sent); });
}

std::string_view Notifier::delivery_of(const Labels& labels) const {
  auto sent = labels;
  if (!now_ || !options_.dress(sent)) return "not sent";
  const auto has_accepted = [&sent](const auto& alertmanager) { return alertmanager->has_accepted(sent); };
  if (std::ranges::any_of(now_->alertmanagers, has_accepted)) return "accepted by Alertmanager";
  if (now_->watch && now_->watch->sends(sent.get("alertname"))) return "left to Prometheus";
  return now_->alertmanagers.empty() ? "not sent" : "not yet accepted by Alertmanager";
}

std::string_view Notifier::delivery_note() const {
  if (!now_ || now_->alertmanagers.empty())
    return "This daemon notifies nobody: no Alertmanager is configured.";
  if (is_failing()) return "This daemon notifies nobody: requests to all its Alertmanagers are failing.";
  if (options_.alert_names && options_.alert_names->empty())
    return "This daemon notifies nobody: no alerting rules are loaded.";
  if (std::ranges::any_of(now_->alertmanagers, &Alertmanager::rejects_alerts))
    return "An Alertmanager rejects alerts of this daemon. The daemon's log names them and the reason.";
  return silent() ? "This daemon is in shadow mode, and leaves notifications to Prometheus." : "";
}

std::string Notifier::heartbeat_note() const {
  if (!now_) return "";
  std::vector<std::string> urls;
  for (const auto& alertmanager : now_->alertmanagers) {
    if (alertmanager->withholds_heartbeat()) urls.push_back(alertmanager->url().print());
  }
  if (urls.empty()) return "";
  return fmt::format(
      "The heartbeat {} is withheld from {}, where it has no route of its own. Route it to a dead man's "
      "switch, "
      "which pages you if this daemon stops, or set alerting.watchdog to false.",
      kWatchdog, name_some(urls));
}

void Notifier::send() {
  if (!now_ || now_->alertmanagers.empty()) return;
  auto all = std::make_shared<std::vector<AlertPtr>>();
  const auto add = [&](AlertPtr alert) {
    if (alert) all->push_back(std::move(alert));
  };
  add(options_.watchdog_alert(started_));
  // Until the rules have spoken for the first time nobody knows what has ended.
  if (alerts_) {
    // Most are the same as last time.
    std::unordered_map<AlertPtr, AlertPtr> dressed;
    dressed.reserve(alerts_->size());
    for (const auto& alert : *alerts_) {
      const auto known = dressed_.find(alert);
      const auto made = known == dressed_.end() ? options_.as_sent(alert) : known->second;
      dressed.emplace(alert, made);
      add(made);
    }
    dressed_ = std::move(dressed);
  }
  for (const auto& one : now_->alertmanagers) one->update(all);
}

Task<void> Notifier::stop() {
  if (now_) old_.push_back(std::move(now_));
  for (const auto& generation : old_) generation->tasks.cancel();
  for (const auto& generation : old_) co_await generation->tasks.join();
}

std::vector<Delivery> Notifier::stats() const {
  std::vector<Delivery> out;
  if (!now_) return out;
  for (const auto& one : now_->alertmanagers) out.push_back(one->stats());
  return out;
}

bool Notifier::is_failing() const {
  return now_ && !now_->alertmanagers.empty() &&
         std::ranges::all_of(now_->alertmanagers, &Alertmanager::is_failing);
}

bool Notifier::silent() const {
  return now_ && now_->watch && now_->watch->speaks();
}

}  // namespace qw::notify
