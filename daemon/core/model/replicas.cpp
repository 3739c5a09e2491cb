#include "daemon/core/model/replicas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

using Field = std::optional<double> ReplicaRow::*;
constexpr std::pair<std::string_view, Field> kOfReplica[] = {
    {metric::kReplicationLagSeconds, &ReplicaRow::seconds},
    {metric::kReplicationLagBytes, &ReplicaRow::bytes},
    {metric::kReplicationLagEntries, &ReplicaRow::entries},
    {metric::kReplicationLinkUp, &ReplicaRow::link_up},
    {metric::kReplicationLagIsLowerBound, &ReplicaRow::lower_bound},
};
/// A replica that applies what comes is behind by the time on the way and by the time between two looks.
constexpr double kBehind = 1;

bool is_cut_off(const ReplicaRow& row) {
  return row.link_up == 0.0;
}

std::string distance(const ReplicaRow& row) {
  if (row.bytes) return fmt::format(" ({})", print_bytes(*row.bytes));
  return row.entries ? fmt::format(" ({:.0f} {})", *row.entries, *row.entries == 1 ? "entry" : "entries")
                     : "";
}

}  // namespace

std::string name_in_scope(std::string_view member, std::string_view scope) {
  return fmt::format("{}{}{}", member, member.empty() || scope.empty() ? "" : " in ", scope);
}

std::vector<ReplicaRow> replicas_of(std::span<const Sample> samples) {
  std::map<std::pair<std::string_view, std::string_view>, ReplicaRow> rows;
  for (const auto& [series, value] : samples) {
    const auto known =
        std::ranges::find(kOfReplica, series->family->name, &std::pair<std::string_view, Field>::first);
    if (known != std::end(kOfReplica))
      rows[{series->labels.get("member"), series->labels.get("scope")}].*known->second = value;
  }
  std::vector<ReplicaRow> out;
  out.reserve(rows.size());
  for (auto& [name, row] : rows) {
    std::tie(row.member, row.scope) = name;
    out.push_back(std::move(row));
  }
  std::ranges::sort(out, {}, [](const ReplicaRow& row) {
    return std::tuple(!is_cut_off(row), -row.seconds.value_or(0), std::string_view(row.member));
  });
  return out;
}

std::string describe(const ReplicaRow& row) {
  const bool behind = row.seconds.value_or(0) >= kBehind;
  const auto how_far = behind
                           ? fmt::format("{}{} behind{}", row.lower_bound.value_or(0) == 1 ? "at least " : "",
                                         spoken_duration(*row.seconds), distance(row))
                           : "";
  if (!is_cut_off(row)) return row.seconds || row.link_up ? how_far : "replication lag is unknown";
  return "the replication link is down" + (behind ? "; " + how_far : "");
}

}  // namespace qw
