#include "daemon/core/model/leaders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>

#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/row_words.hpp"

namespace qw {
namespace {

using Field = std::optional<double> LeadershipRow::*;

struct Source {
  std::string_view family;
  std::string_view label, value;  ///< further label, where the family has one
  Field field;
};
constexpr Source kSources[] = {
    {metric::kLeaders, "", "", &LeadershipRow::leaders},
    {metric::kLeaderViews, "", "", &LeadershipRow::views},
    {metric::kLeaderEpoch, "", "", &LeadershipRow::epoch},
    {metric::kLeaderAbsentSeconds, "", "", &LeadershipRow::absent_seconds},
    {metric::kLeaderAbsentLimitSeconds, "", "", &LeadershipRow::absent_limit_seconds},
    {metric::kLockHeld, "", "", &LeadershipRow::held},
    {metric::kLockInUse, "", "", &LeadershipRow::in_use},
    {metric::kLockDelayed, "", "", &LeadershipRow::delayed},
    {metric::kQuorumMembers, "", "", &LeadershipRow::voters},
    {metric::kQuorumNeededMembers, "", "", &LeadershipRow::needed},
    {metric::kQuorumFailuresTolerated, "", "", &LeadershipRow::failures_tolerated},
    {metric::kLeaderElectionsTotal, "cause", "planned", &LeadershipRow::planned},
    {metric::kLeaderElectionsTotal, "cause", "unplanned", &LeadershipRow::unplanned},
    {metric::kLeaderElectionsTotal, "cause", "unknown", &LeadershipRow::unknown_cause},
    {metric::kLeaderElectionsTotal, "cause", "failed", &LeadershipRow::failed},
    {metric::kLeaderEpochRegressionsTotal, "", "", &LeadershipRow::epoch_regressions},
    {metric::kSplitBrain, "kind", "fenced", &LeadershipRow::fenced},
    {metric::kSplitBrain, "kind", "unfenced", &LeadershipRow::unfenced},
    {metric::kSplitBrain, "kind", "identity", &LeadershipRow::identity},
    {metric::kMembersOfAnotherCluster, "", "", &LeadershipRow::left_behind},
    {metric::kSplitBrainOverlapSeconds, "bound", "lower", &LeadershipRow::overlap_lower_seconds},
    {metric::kSplitBrainOverlapSeconds, "bound", "upper", &LeadershipRow::overlap_upper_seconds},
    {metric::kSplitBrainDivergedBytes, "", "", &LeadershipRow::diverged_bytes},
};

/// Most of a round's samples are about something else.
bool concerns_leading(std::string_view family) {
  return family.starts_with(metric::kLeaderPrefix) || family.starts_with(metric::kSplitBrainPrefix) ||
         family.starts_with(metric::kQuorumPrefix) || family == metric::kMembersOfAnotherCluster ||
         family.starts_with(metric::kLockPrefix);
}

void add_words(std::string& out, std::string_view words) {
  if (words.empty()) return;
  if (!out.empty()) out += "; ";
  out += words;
}

/// The row comes from the members' views alone. A cluster with a leader also counts elections.
bool has_no_leader_role(const LeadershipRow& row) {
  return (row.voters || row.unfenced || !row.unchecked.empty()) && !row.leaders && !row.planned &&
         !row.absent_seconds && row.claims.empty();
}

std::string split_brain(const LeadershipRow& row) {
  if (is_set(row.unfenced) && has_no_leader_role(row)) return "separate partitions can accept writes";
  const auto how_many = row.leaders.value_or(0) > 2 ? fmt::format("{:.0f}", *row.leaders) : "two";
  if (is_set(row.unfenced)) {
    return fmt::format("{} leaders at once, {} accepting writes{}", how_many,
                       how_many == "two" ? "both" : "all",
                       row.diverged_bytes.value_or(0) > 0
                           ? fmt::format(": {} have diverged", print_bytes(*row.diverged_bytes))
                           : "");
  }
  if (is_set(row.fenced)) {
    return fmt::format(
        "{} leaders at once; the stale leader has not noticed that it was replaced, and cannot commit",
        how_many);
  }
  return row.leaders.value_or(0) > 1 ? fmt::format("{} leaders at the same instant", how_many) : "";
}

std::string quorum(const LeadershipRow& row) {
  if (!row.failures_tolerated) return {};
  if (*row.failures_tolerated < 0) {
    return fmt::format("quorum is lost: {:.0f} more of the {:.0f} voters needed", -*row.failures_tolerated,
                       row.voters.value_or(0));
  }
  // A single voter never tolerates a failure, and two never do: that is how they were set up.
  if (*row.failures_tolerated > 0 || row.voters.value_or(0) < 3) return {};
  return "one more voter failure would lose quorum";
}

}  // namespace

std::vector<LeadershipRow> leaderships_of(std::span<const Sample> samples) {
  std::map<std::string_view, LeadershipRow> rows;
  for (const auto& [series, value] : samples) {
    const auto family = series->family->name;
    if (!concerns_leading(family)) continue;
    const auto& labels = series->labels;
    const bool holder = family == metric::kLockHolder;
    if (holder || family == metric::kLeaderClaim) {
      rows[labels.get("scope")].claims.push_back(
          {std::string(labels.get(holder ? "holder" : "member")), value == 1});
      continue;
    }
    if (family == metric::kLeaderIsolated || family == metric::kSplitBrainUnchecked) {
      auto& row = rows[labels.get("scope")];
      (family == metric::kLeaderIsolated ? row.isolated : row.unchecked).emplace_back(labels.get("member"));
      continue;
    }
    for (const auto& source : kSources) {
      if (source.family != family) continue;
      if (source.label.empty() || labels.get(source.label) == source.value)
        rows[labels.get("scope")].*source.field = value;
    }
  }
  std::vector<LeadershipRow> out;
  out.reserve(rows.size());
  for (auto& [scope, row] : rows) {
    row.scope = scope;
    std::ranges::sort(row.claims, {}, &LeadershipRow::Claim::member);
    out.push_back(std::move(row));
  }
  return out;
}

std::string name_leaders(const LeadershipRow& row) {
  if (has_no_leader_role(row)) return "not applicable";
  constexpr std::size_t kMost = 3;
  std::vector<std::string_view> leaders;
  for (const auto& claim : row.claims) {
    if (claim.leads) leaders.push_back(claim.member);
  }
  if (leaders.empty()) return row.claims.empty() && !row.held ? "unknown" : "none";
  return name_some(leaders, kMost);
}

std::string_view describe_well(const LeadershipRow& row) {
  if (row.in_use == 0.0) return "not in use";
  if (is_set(row.delayed)) return "in its lock delay";
  if (has_no_leader_role(row)) return "one cluster";
  return row.held ? "held" : "one leader";
}

std::string describe_unchecked(const LeadershipRow& row) {
  if (row.unchecked.empty()) return "";
  return fmt::format("split brain cannot be ruled out: {} {} not respond", name_some(row.unchecked),
                     row.unchecked.size() == 1 ? "does" : "do");
}

std::string describe(const LeadershipRow& row) {
  std::string out = split_brain(row);
  if (!row.isolated.empty())
    add_words(out, name_some(row.isolated) + " accepts writes while cut off from the majority");
  if (is_set(row.identity)) add_words(out, "members belong to different clusters");
  const bool absent = row.absent_seconds.value_or(0) > 0;
  if (absent || (row.leaders == 0.0 && !is_set(row.delayed))) {
    add_words(out,
              absent ? fmt::format("no leader for {}", spoken_duration(*row.absent_seconds)) : "no leader");
  }
  add_words(out, quorum(row));
  if (row.views.value_or(0) > 1) {
    add_words(out, fmt::format("members report {:.0f} different leaders", *row.views));
  }
  if (row.left_behind.value_or(0) > 0) {
    add_words(out, fmt::format("the leader's cluster ID differs from that of {:.0f} of the members",
                               *row.left_behind));
  }
  return out;
}

}  // namespace qw
