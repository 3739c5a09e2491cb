#include "daemon/core/model/member_rtts.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "daemon/core/model/metric_names.hpp"

namespace qw {

std::vector<MemberRttRow> member_rtts_of(std::span<const Sample> samples) {
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, MemberRttRow> rows;
  for (const auto& [series, value] : samples) {
    const bool is_baseline = series->family->name == metric::kMemberRttBaselineSeconds;
    if (!is_baseline && series->family->name != metric::kMemberRttSeconds) continue;
    const auto member = series->labels.get("member");
    const auto peer = series->labels.get("peer");
    const MemberRttRow empty{.member = member, .peer = peer, .source = series->labels.get("source")};
    auto& row = rows.try_emplace({member, peer, empty.source}, empty).first->second;
    (is_baseline ? row.baseline_seconds : row.seconds) = value;
  }
  std::vector<MemberRttRow> out;
  out.reserve(rows.size());
  for (const auto& [ends, row] : rows) out.push_back(row);
  std::ranges::sort(
      out, {}, [](const auto& row) { return std::tuple(-row.seconds, row.member, row.peer, row.source); });
  return out;
}

}  // namespace qw
