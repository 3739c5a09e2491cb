#include "daemon/alerting/health/alerts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/replicas.hpp"

namespace qw::health {

std::span<const AlertKind> alert_kinds() {
  using enum Impact;
  static constexpr AlertKind kAlerts[] = {
      {"QuorumwatchSplitBrain", data, Topic::split_brain},
      {"QuorumwatchSplitBrainAcrossDaemons", data, Topic::split_brain},
      {"QuorumwatchClockSkewed", data, Topic::clock},
      {"QuorumwatchClocksApart", data, Topic::clock},
      {"QuorumwatchHostClockSkewed", data, Topic::clock},
      {"QuorumwatchClockNearMaxOffset", degraded, Topic::clock},
      {"QuorumwatchClockOutlier", degraded, Topic::clock},
      {"QuorumwatchClockStepped", degraded, Topic::clock},
      {"QuorumwatchClockUnproved", degraded, Topic::clock},
      {"QuorumwatchClockUnsynchronised", degraded, Topic::clock},
      {"QuorumwatchOwnClockOutlier", degraded, Topic::clock},
      {"QuorumwatchWallClockJumped", degraded, Topic::clock},
      {"QuorumwatchRoundTripSlow", degraded, Topic::latency},
      {"QuorumwatchCanaryLost", data},
      {"QuorumwatchElectionStorm", data},
      {"QuorumwatchEpochRegression", data},
      {"QuorumwatchLeaderWithoutLock", data},
      {"QuorumwatchMessagesLost", data},
      {"QuorumwatchTopicTruncated", data},
      {"QuorumwatchUnfencedTakeover", data},
      {"QuorumwatchCertificateInvalid", outage},
      {"QuorumwatchCertificateRefused", outage},
      {"QuorumwatchDnsBehind", outage},
      {"QuorumwatchLeaderStalled", outage},
      {"QuorumwatchPathsLost", outage},
      {"QuorumwatchCertificateExpires", degraded},
      {"QuorumwatchNodeUnclean", degraded},
      {"QuorumwatchNotificationsFail", degraded},
  };
  return kAlerts;
}

Impact impact_of(std::string_view alert, Severity severity) {
  if (severity != Severity::critical || alert.empty()) return Impact::degraded;
  if (const auto code = std::ranges::find(codes(), alert, &Code::alert); code != codes().end())
    return code->impact;
  const auto kind = std::ranges::find(alert_kinds(), alert, &AlertKind::alert);
  return kind == alert_kinds().end() ? Impact::degraded : kind->impact;
}

std::string journal_subject(const Labels& labels) {
  const auto member = labels.get("member");
  if (const auto topic = labels.get("topic"); !topic.empty())
    return name_consumer(labels.get("consumer_group"), topic);
  if (const auto slot = labels.get("slot"); !slot.empty()) return fmt::format("{} {}", member, slot);
  if (const auto method = labels.get("method"); !method.empty())
    return fmt::format("{} by {}", member, method);
  return name_in_scope(member, labels.get("scope"));
}

bool reports_lost_data(std::string_view alert) {
  constexpr std::string_view kReports[] = {"QuorumwatchCanaryLost",     "QuorumwatchClusterReset",
                                           "QuorumwatchDivergedWrites", "QuorumwatchEpochRegression",
                                           "QuorumwatchMessagesLost",   "QuorumwatchTopicTruncated"};
  return std::ranges::count(kReports, alert) > 0;
}

Topic topic_of_alert(std::string_view alert) {
  const auto kind = std::ranges::find(alert_kinds(), alert, &AlertKind::alert);
  return kind == alert_kinds().end() ? Topic::other : kind->topic;
}

}  // namespace qw::health
