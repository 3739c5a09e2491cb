#include "tests/simulator/checks/recurrence.hpp"

#include "tests/simulator/checks/warning_reasons.hpp"
#include "tests/simulator/model/environment.hpp"

namespace qw::sim {

bool may_have_recurred(const Audit& audit, const Notice& notice, int at) {
  const auto reason = audit.is_page_by_default(notice) ? std::nullopt : reason_for_warning(audit, notice);
  if (!reason || !reason->is_of_verdict || consumer_of(notice)) return false;
  const int shortest =
      std::max(1, reason->onset + kShortestOccurrence - reason->window - audit.longest_interval());
  const int from = std::min(at, notice.began) - kRecurrencePeriod - kRuleWait - audit.probe_delay();
  const auto recurs = [&](const auto& is_present) {
    int occurrences = 0;
    for (int second = 0, length = 0, gap = 0; second <= std::min(at, audit.run().length() - 1); ++second) {
      if (!is_present(second)) {
        // Shorter failures in quick succession count together.
        if (++gap > kLongestCalm || length >= shortest) length = 0;
        continue;
      }
      gap = 0;
      ++length;
      if (second >= from && (length == shortest || (second == from && length > shortest))) ++occurrences;
    }
    return occurrences >= kOccurrences;
  };
  // Another fault, such as packet loss, must not conceal that a member on this host fails again and again.
  const auto& clusters = audit.scenario().clusters;
  for (Index cluster = 0;
       cluster < clusters.size() && is_one_of(notice, {"MemberUnanswered", "HostUnreachable"}); ++cluster) {
    for (Index member = 0; member < clusters[cluster].hosts.size(); ++member) {
      const auto is_down = [&](int second) {
        return audit.is_harmed({cluster, Harm::member_down, member}, second);
      };
      if (cluster_of(notice).value_or(cluster) == cluster &&
          Environment::address_of(clusters[cluster].hosts[member]) == notice.labels.get("host") &&
          recurs(is_down))
        return true;
    }
  }
  const auto is_cut_off = [&](int second) { return audit.daemon(daemon_of(notice), second).is_isolated; };
  return recurs(reason->is_present) || (notice.alert() == "MemberUnanswered" && recurs(is_cut_off));
}

bool may_be_held(const Audit& audit, const Notice& notice) {
  const auto precedes = [&](const Notice& earlier) {
    // An outage may return under the name of another symptom.
    const bool is_same = earlier.alert() == notice.alert() ||
                         (notice.is_page && earlier.labels.get("fault") == notice.labels.get("fault"));
    // Alertmanager may learn of the end only after the return.
    return is_same && cluster_of(earlier) == cluster_of(notice) && earlier.began < notice.began &&
           earlier.ended <= notice.arrived + kDelivery &&
           earlier.ended >= notice.began - kRecurrencePeriod - kRuleWait - audit.probe_delay();
  };
  // Alertmanager may never learn of an alert that began while its daemon could not deliver it.
  const auto duties = audit.duties_of(notice);
  const auto daemon = daemon_of(notice);
  bool was_undelivered = false;
  for (int at = std::max(0, notice.began - kRecurrencePeriod); at < notice.began; ++at) {
    const bool has_reason = audit.has_reason(notice, duties, daemon, at);
    if (was_undelivered && !has_reason) return true;
    was_undelivered = was_undelivered || (has_reason && audit.daemon(daemon, at).loses_requests);
  }
  return notice.has_returned || std::ranges::any_of(audit.run().notices, precedes) ||
         may_have_recurred(audit, notice, notice.ended);
}

}  // namespace qw::sim
