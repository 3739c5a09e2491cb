#include "daemon/alerting/health/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::journal {

std::string print_number(double value) {
  if (std::trunc(value) == value && std::abs(value) < 1e15)
    return fmt::to_string(static_cast<std::int64_t>(value));
  return fmt::format("{:.6g}", value);
}

std::string series_name(std::string_view family, std::string_view label, std::string_view value) {
  return fmt::format("{}{{{}=\"{}\"}}", family, label, value);
}

void add_evidence(Evidence& evidence, std::string_view name, const std::optional<double>& value) {
  if (value) evidence.emplace_back(name, print_number(*value));
}

Evidence evidence_of_leaders(const LeadershipRow& row) {
  Evidence out;
  if (!row.scope.empty()) out.emplace_back("scope", row.scope);
  add_evidence(out, metric::kLeaders, row.leaders);
  add_evidence(out, metric::kLeaderEpoch, row.epoch);
  return out;
}

Evidence evidence_of_replica(const ReplicaRow& row) {
  Evidence out;
  add_evidence(out, metric::kReplicationLinkUp, row.link_up);
  add_evidence(out, metric::kReplicationLagSeconds, row.seconds);
  add_evidence(out, metric::kReplicationLagBytes, row.bytes);
  add_evidence(out, metric::kReplicationLagEntries, row.entries);
  return out;
}

Evidence evidence_of_split(const LeadershipRow& row) {
  auto out = evidence_of_leaders(row);
  for (const auto& claim : row.claims) {
    if (claim.leads) out.emplace_back(metric::kLeaderClaim, claim.member);
  }
  add_evidence(out, series_name(metric::kSplitBrainOverlapSeconds, "bound", "lower"),
               row.overlap_lower_seconds);
  add_evidence(out, series_name(metric::kSplitBrainOverlapSeconds, "bound", "upper"),
               row.overlap_upper_seconds);
  add_evidence(out, metric::kSplitBrainDivergedBytes, row.diverged_bytes);
  return out;
}

std::string describe_length_of_overlap(const LeadershipRow& row) {
  if (!row.overlap_lower_seconds || !row.overlap_upper_seconds) return "";
  const double lower = *row.overlap_lower_seconds, upper = *row.overlap_upper_seconds;
  // An overlap that a single probe confirmed has no length yet.
  if (lower <= 0) return "for at most " + words::duration(upper);
  return fmt::format("for {} {}", upper < 1.2 * lower ? "about" : "at least", words::duration(lower));
}

std::string describe_overlap(const LeadershipRow& row) {
  if (!row.overlap_lower_seconds) return "";
  // Without its start, the signal knows only the time since the daemon started, and the problem may be older.
  auto length = ", " + (row.overlap_upper_seconds ? describe_length_of_overlap(row) : "start not observed");
  if (row.diverged_bytes.value_or(0) <= 0) return length;
  return fmt::format("{}; {} of the replication stream went to only one of them", length,
                     words::bytes(row.diverged_bytes.value_or(0)));
}

std::string join_names(std::vector<std::string> names) {
  std::ranges::sort(names, NumericLess());
  constexpr std::size_t kMaxJoined = 4;
  std::string out;
  for (std::size_t i = 0; i < names.size() && i < kMaxJoined; ++i)
    out += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  if (names.size() > kMaxJoined) out += fmt::format(" and {} more", names.size() - kMaxJoined);
  return out;
}

}  // namespace qw::journal
