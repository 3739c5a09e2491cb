#include <fmt/format.h>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

Finding finding_of(const Sample& sample, Kind kind, Severity severity, std::string_view what,
                   std::string text) {
  const auto& labels = sample.series->labels;
  return {.kind = kind,
          .severity = severity,
          .what = std::string(what),
          .subject = subject_of(name_in_scope(labels.get("member"), labels.get("scope"))),
          .text = std::move(text),
          .evidence = {{std::string(sample.series->family->name), print_number(sample.value)}}};
}

std::string_view true_holder(const Picked& samples) {
  for (const auto& sample : samples.leadership) {
    if (sample.series->family->name == metric::kLeaderLockHolder) return sample.series->labels.get("holder");
  }
  return "no instance";
}

std::string describe_missing_lock(const Picked& samples) {
  for (const auto& sample : samples.leadership) {
    if (sample.series->family->name == metric::kLockRisk && sample.value == 1 &&
        sample.series->labels.get("reason") == "lapses")
      return "instance acts as leader, but its lock keeps expiring between renewals";
  }
  return fmt::format("instance acts as leader, but {} holds the lock", true_holder(samples));
}

std::string risk_of(std::string_view reason) {
  if (reason == "lapses")
    return "the lock keeps expiring, and the same holder acquires it again; check that the TTL is longer "
           "than the renewal interval";
  if (reason == "no_delay")
    return "the lock is released as soon as its session ends, before the holder can notice; set a lock delay "
           "on the session";
  return "the lock's TTL is shorter than 3 round trips plus the clock error, so one slow renewal loses the "
         "lock; increase the TTL";
}

}  // namespace

void find_locks(const Picked& samples, Findings& out) {
  for (const auto& sample : samples.leadership) {
    const auto family = sample.series->family->name;
    if (family == metric::kLeaderWithoutLock && sample.value == 1) {
      auto finding = finding_of(sample, Kind::split_brain, Severity::critical, "without_lock",
                                describe_missing_lock(samples));
      finding.alert = "QuorumwatchLeaderWithoutLock";
      out.notes.push_back(std::move(finding));
    } else if (family == metric::kLockRisk && sample.value == 1) {
      const auto reason = sample.series->labels.get("reason");
      out.notes.push_back(finding_of(sample, Kind::target, Severity::info, reason, risk_of(reason)));
    } else if (family == metric::kLeaderStalledSeconds &&
               sample.value > threshold_of(samples.tuning, Threshold::leader_stalled)) {
      auto finding = finding_of(sample, Kind::election, Severity::critical, "leader_stalled",
                                "leader has made no progress for " + spoken_duration(sample.value));
      finding.size = sample.value;
      finding.alert = "QuorumwatchLeaderStalled";
      out.notes.push_back(std::move(finding));
    }
  }
}

}  // namespace qw::journal
