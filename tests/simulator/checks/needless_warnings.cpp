#include "tests/simulator/checks/recurrence.hpp"
#include "tests/simulator/checks/waits.hpp"
#include "tests/simulator/checks/warning_reasons.hpp"

namespace qw::sim {
namespace {

/// What the sender's probes can have shown until the warning began. A probe's result stands until the next.
std::vector<Observed> history_of(const Audit& audit, const Notice& notice, const WarningReason& reason) {
  const auto cluster = cluster_of(notice);
  const int rounds = audit.allows(Exception::single_round_is_no_recovery) ? 2 : 1;
  const int reach =
      reason.window + (rounds * (cluster ? audit.interval(*cluster) : audit.longest_interval()));
  std::vector<Observed> out;
  for (int at = 0, last = -kForever; at <= notice.began; ++at) {
    if (reason.is_present(at)) last = at;
    const auto& daemon = audit.daemon(daemon_of(notice), at);
    const bool is_visible =
        daemon.is_running && (cluster ? daemon.sights[*cluster].is_complete
                                      : std::ranges::all_of(daemon.sights, &Sight::is_complete));
    out.push_back(at - last <= reach ? Observed::failing
                  : is_visible       ? Observed::healthy
                                     : Observed::unknown);
  }
  return out;
}

/// The warning about an unreachable member replaces the warning about its lag, and comes as early.
bool replaces_lag(const Audit& audit, const Notice& notice) {
  if (notice.alert() != "MemberUnanswered") return false;
  auto lag = notice;
  lag.labels.set("alertname", "QuorumwatchReplicationLag");
  const auto reason = reason_for_warning(audit, lag);
  return has_lasted(history_of(audit, lag, *reason), reason->onset + reason->wait - audit.longest_interval());
}

/// docs/limits.md: a page that ends without evidence is replaced by a warning.
bool replaces_page(const Audit& audit, const Notice& notice) {
  return std::ranges::any_of(audit.run().notices, [&](const Notice& page) {
    return page.is_page && page.saw_no_recovery && page.alert() == notice.alert() &&
           std::abs(page.ended - notice.began) <= kDelivery;
  });
}

void check_warning(Audit& audit, const Notice& notice) {
  const auto reason = reason_for_warning(audit, notice);
  if (!reason) return audit.add(5, "warns without a reason", notice, notice.began);
  const bool has_recurred = may_have_recurred(audit, notice, notice.began);
  const int memory = has_recurred ? kRuleWait : 0;
  const int recently = std::max(0, notice.began - audit.probe_delay() - memory);
  if (!audit.ever(recently - reason->window, notice.began + 1, reason->is_present))
    return audit.add(5, "warns without a reason", notice, notice.began);

  const auto history = history_of(audit, notice, *reason);
  const int wait = reason->onset + reason->wait - audit.longest_interval();
  const auto has_waited = [&](int at) {
    return has_lasted(std::span(history).first(static_cast<Index>(at) + 1), wait);
  };
  if (!audit.ever(recently, notice.began + 1, has_waited) && !replaces_lag(audit, notice) && !has_recurred)
    audit.add(5, "warns before its wait", notice, notice.began);
}

}  // namespace

void check_needless_warnings(Audit& audit) {
  for (const auto& notice : audit.run().notices) {
    const bool is_warning = notice.labels.get("severity") == "warning" && !audit.is_page_by_default(notice);
    if (is_warning && notice.notified != kNever && !replaces_page(audit, notice))
      check_warning(audit, notice);
  }
}

}  // namespace qw::sim
