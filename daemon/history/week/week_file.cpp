#include "daemon/history/week/week_file.hpp"

#include <fmt/format.h>

#include <array>
#include <iterator>
#include <span>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::status {
namespace {

constexpr std::string_view kWeekHeader = "quorumwatch-history 1\n";
/// The year 2200, which WallTime can still hold.
constexpr std::uint64_t kLatestWeekSecond = 7'258'118'400;
constexpr std::uint64_t kLatestWeekSlot = kLatestWeekSecond / 300;

bool read_run(std::span<const std::string_view> fields, Week::Target& target) {
  constexpr std::array<std::uint64_t, 6> kLargest{kLatestWeekSlot, Week::kSlots + 8, 3, 3, 255, 255};
  std::array<std::uint32_t, kLargest.size()> values{};
  if (fields.size() < values.size()) return false;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto value = parse_uint64(fields[i]);
    if (!value || *value > kLargest.at(i)) return false;
    values.at(i) = static_cast<std::uint32_t>(*value);
  }
  const auto [first, length, service, leaders, name, lag] = values;
  const History::Leader leader{.count = static_cast<History::Leaders>(leaders),
                               .name = static_cast<std::uint8_t>(name)};
  const bool is_in_order =
      target.runs.empty() || target.runs.back().first + target.runs.back().length <= first;
  if (length == 0 || !is_in_order ||
      (leader.count == History::Leaders::one && name >= target.leader_names.size()))
    return false;
  target.runs.push_back({.first = first,
                         .length = length,
                         .state = {.service = static_cast<History::Reach>(service),
                                   .leader = leader,
                                   .lag = static_cast<std::uint8_t>(lag)}});
  return true;
}

/// `target` is the one that the previous lines were about. Records of later releases are skipped.
bool read_week_record(std::span<const std::string_view> fields, Week& week, Week::Target*& target) {
  const auto kind = fields.empty() ? "" : fields.front();
  if (kind == "until") {
    const auto second = fields.size() < 2 ? std::nullopt : parse_uint64(fields[1]);
    if (!second || *second > kLatestWeekSecond) return false;
    week.until = WallTime(std::chrono::seconds(static_cast<std::int64_t>(*second)));
  } else if (kind == "target") {
    if (fields.size() < 3 || week.targets.size() >= Week::kMaxTargets) return false;
    target = &week.targets[{.system = std::string(fields[1]), .name = std::string(fields[2])}];
  } else if (kind == "leader") {
    if (target == nullptr || fields.size() < 2 || target->leader_names.size() >= Week::kMaxLeaderNames)
      return false;
    target->leader_names.emplace_back(fields[1]);
  } else if (kind == "run") {
    return target != nullptr && read_run(fields.subspan(1), *target);
  }
  return true;
}

}  // namespace

std::string print_week(const Week& week) {
  auto out = fmt::format("{}until\t{}\n", kWeekHeader,
                         std::chrono::floor<std::chrono::seconds>(week.until).time_since_epoch().count());
  for (const auto& [id, target] : week.targets) {
    fmt::format_to(std::back_inserter(out), "target\t{}\t{}\n", id.system, id.name);
    for (const auto& name : target.leader_names)
      fmt::format_to(std::back_inserter(out), "leader\t{}\n", name);
    for (const auto& [first, length, state] : target.runs) {
      fmt::format_to(std::back_inserter(out), "run\t{}\t{}\t{}\t{}\t{}\t{}\n", first, length,
                     std::to_underlying(state.service), std::to_underlying(state.leader.count),
                     state.leader.name, state.lag);
    }
  }
  return out;
}

Result<Week> parse_week(std::string_view text) {
  if (!text.starts_with(kWeekHeader))
    return fail(ErrorKind::protocol, "line 1: expected quorumwatch-history 1");
  text.remove_prefix(kWeekHeader.size());
  Week week;
  Week::Target* target = nullptr;
  for (std::size_t line = 2; !text.empty(); ++line) {
    const auto end = text.find('\n');
    if (end == std::string_view::npos || !read_week_record(split(text.substr(0, end), '\t'), week, target))
      return fail(ErrorKind::protocol, fmt::format("line {}: the record is invalid", line));
    text.remove_prefix(end + 1);
  }
  return week;
}

}  // namespace qw::status
