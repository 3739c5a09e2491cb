#include "daemon/core/model/clock_profiles.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>

namespace qw {
namespace {

using namespace std::chrono_literals;

constexpr std::array<ClockProfile, 16> kProfiles{{
    // Our own choice: logs can be put in order, and nothing that is listed here is hurt.
    {"default", 100ms, 500ms, "events from different nodes are misordered"},
    // Amazon documents 5 minutes for most services, 15 for S3.
    {"aws_sigv4", 1min, 5min, "requests are rejected as expired"},
    // Its C++ driver warns of more than 1 s; cells carry microseconds, and the highest stamp wins.
    {"cassandra", 100ms, 1s, "the older of two writes wins"},
    // mon_clock_drift_allowed is 50 ms; checked every 300 s.
    {"ceph", 25ms, 50ms, "monitors report clock skew, then lose their leases"},
    // --max-offset is 500 ms, and a node gives up at 80 % of it against half of its peers
    // (cockroachdb/cockroach#96141).
    {"cockroachdb", 200ms, 400ms, "a node shuts down at 80% of --max-offset"},
    // Raft leases are timed by monotonic clocks; its documentation asks for round trips, not for clocks.
    {"consul", 1s, std::nullopt, "only log timestamps are affected"},
    // XDCR raises its drift alert beyond 5,000 ms.
    {"couchbase", 1s, 5s, "cross-cluster replication resolves conflicts incorrectly"},
    // It logs a warning beyond 1 s; v3 does not depend on wall clocks (etcd-io/etcd#16432).
    {"etcd", 1s, std::nullopt, "etcd logs a warning and only log timestamps are affected"},
    // hbase.master.warningclockskew and maxclockskew.
    {"hbase", 10s, 30s, "the master rejects the region server"},
    // RFC 4120 recommends 5 minutes, MIT's `clockskew` is 300 s.
    {"kerberos", 1min, 5min, "tickets are rejected with KRB_AP_ERR_SKEW"},
    // --max_clock_sync_error_usec is 10 s.
    {"kudu", 5s, 10s, "a server shuts down"},
    // Our own choice, for what shows its clock by an HTTP Date alone, which cannot prove less.
    {"queues", 5s, std::nullopt, "message ages and timers are inaccurate"},
    // Vault dates certificates back by 30 s, Teleport by 60 s, Kubernetes' controllers by 5 minutes
    // (hashicorp/vault#1035, gravitational/teleport#68051): beyond it they are not yet valid.
    {"tls", 10s, 30s, "new certificates are not yet valid"},
    // A TOTP code lives for 30 s (RFC 6238); validators of JWT grant 0 to 60 s.
    {"tokens", 5s, 30s, "one-time codes and tokens are rejected"},
    // Its documentation: below 1 ms normal, above 5 ms critical, above 25 ms degraded.
    {"ydb", 1ms, 5ms, "distributed transactions slow down, and stop at 30 s"},
    // --max_clock_skew_usec is 500,000.
    {"yugabytedb", 250ms, 500ms, "a server shuts down"},
}};

std::string print(Nanoseconds limit) {
  return limit < 1s ? fmt::format("{} ms", limit / 1ms) : fmt::format("{} s", limit / 1s);
}

}  // namespace

std::span<const ClockProfile> clock_profiles() {
  return kProfiles;
}

const ClockProfile& clock_profile(std::string_view name) {
  const auto found = std::ranges::find(kProfiles, name, &ClockProfile::name);
  return found != kProfiles.end() ? *found : kProfiles.front();
}

const std::string& describe_clock_profiles() {
  static const std::string text = [] {
    std::string out =
        "`clock_profile` selects the thresholds for clock offset. An offset beyond the warning threshold "
        "raises\n`QuorumwatchClockOutlier`, and an offset beyond the critical one pages. A profile without a "
        "critical threshold\npages from 5 minutes, where certificates and tokens fail. "
        "The gauge of the clock state uses the critical\nthreshold, or else the warning threshold.\n\n"
        "| Profile | Warning | Critical | Effect of a larger offset |\n|---|---|---|---|\n";
    for (const auto& profile : kProfiles) {
      out += fmt::format("| `{}` | {} | {} | {} |\n", profile.name, print(profile.warning),
                         profile.critical ? print(*profile.critical) : "none", profile.harm);
    }
    return out;
  }();
  return text;
}

}  // namespace qw
