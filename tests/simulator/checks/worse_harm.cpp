#include "tests/simulator/checks/worse_harm.hpp"

namespace qw::sim {
namespace {

/// daemon/alerting/health/README.md: a further subject pages at least a minute after the first page, and five
/// minutes after a later one.
constexpr int kAfterFirstPage = 60, kAfterLaterPage = 300;
constexpr int kFailedTogether = 60;

bool is_of_named_subject(Harm harm) {
  return harm == Harm::replica_lag || is_of_consumer(harm);
}

}  // namespace

bool WorseHarm::applies_to(const Duty& duty) {
  using enum Harm;
  const auto harm = duty.concern.harm;
  return duty.promise.is_page && (harm == outage || harm == shards_offline || harm == more_shards_offline ||
                                  harm == split_brain || is_of_named_subject(harm));
}

WorseHarm::WorseHarm(const Audit& audit, const Duty& duty) : audit_(&audit), duty_(&duty) {
  for (const auto& notice : audit.run().notices) {
    if (notice.is_page && notice.notified != kNever) add_link(notice);
  }
  for (const auto* notice : duty.covering) {
    if (!opens_incident(*notice)) continue;
    ringing_.push_back(notice);
    if (!is_muted(*notice)) unmuted_.push_back(notice);
  }
}

/// A person may click the link of any notification, and thereby mutes the harm that it reports.
void WorseHarm::add_link(const Notice& newest) {
  std::vector<Labels> firing;
  int ended = 0;
  for (const auto& notice : audit_->run().notices) {
    if (notice.incident != newest.incident || notice.notified > newest.notified ||
        notice.ended <= newest.notified)
      continue;
    if (is_known_to(notice, newest.notified)) return;
    firing.push_back(notice.labels);
    ended = std::max(ended, notice.ended);
  }
  if (!firing.empty())
    links_.push_back({.silence = Silence(firing), .sent = newest.notified, .ended = ended});
}

/// Whether the page can stand for the harm, because the harm was present between its start and that time.
bool WorseHarm::is_known_to(const Notice& page, int until) const {
  if (is_of_named_subject(duty_->concern.harm) && std::ranges::count(duty_->covering, &page) == 0)
    return has_failed_with(page);
  return audit_->ever(page.began - audit_->probe_delay(), until + audit_->probe_delay(),
                      [&](int at) { return seems_harmed(daemon_of(page), at); });
}

/// Whether the harm was present within a minute of the failure of the other subject that the page reports.
bool WorseHarm::has_failed_with(const Notice& page) const {
  return std::ranges::any_of(audit_->duties(), [&](const Duty& other) {
    if (std::ranges::count(other.covering, &page) == 0) return false;
    int onset = page.began;
    while (onset > 0 && audit_->is_harmed(other.concern, onset - 1)) --onset;
    return onset < page.began && audit_->ever(
                                     onset, onset + kFailedTogether + audit_->probe_delay(),
                                     [&](int at) { return audit_->is_harmed(duty_->concern, at); });
  });
}

bool WorseHarm::seems_harmed(Index daemon, int at) const {
  const auto concern = duty_->concern;
  if (audit_->is_harmed(concern, at)) return true;
  if (concern.harm == Harm::outage && audit_->allows(Exception::outage_joins_timeouts))
    return std::ranges::any_of(audit_->daemon(daemon, at).sights, &Sight::has_timeout);
  return concern.harm == Harm::split_brain && audit_->allows(Exception::split_brain_joins_isolation) &&
         audit_->scenario().clusters[concern.cluster].system == System::redis;
}

bool WorseHarm::opens_incident(const Notice& notice) const {
  const auto& first = *std::ranges::find(audit_->run().notices, notice.incident, &Notice::incident);
  // A consumer's page stands for each of its symptoms, and an outage stands for its offline shards.
  const bool is_implied =
      is_of_named_subject(duty_->concern.harm) || duty_->concern.harm == Harm::shards_offline;
  return (is_implied && std::ranges::count(duty_->covering, &first) > 0) || is_known_to(first, first.arrived);
}

bool WorseHarm::is_muted(const Notice& notice) const {
  return std::ranges::any_of(links_, [&](const Link& link) {
    if (link.ended <= notice.began && audit_->allows(Exception::silence_outlasts_page)) return false;
    return link.sent < notice.arrived && link.silence.mutes(notice.labels);
  });
}

int WorseHarm::extra_wait(int at) const {
  if (!is_of_named_subject(duty_->concern.harm)) return 0;
  const bool has_rung_again = std::ranges::any_of(audit_->run().notices, [&](const Notice& notice) {
    return cluster_of(notice) == duty_->concern.cluster && notice.began < at &&
           !notice.labels.get("worsened").empty();
  });
  return has_rung_again ? kAfterLaterPage : kAfterFirstPage;
}

bool WorseHarm::is_any_firing(const std::vector<const Notice*>& notices, int at) const {
  return std::ranges::any_of(
      notices, [&](const Notice* notice) { return audit_->is_covered_by(*duty_, *notice, at); });
}

bool WorseHarm::has_own_incident(int at) const {
  return is_any_firing(ringing_, at);
}

bool WorseHarm::passes_silences(int at) const {
  return is_any_firing(unmuted_, at);
}

}  // namespace qw::sim
