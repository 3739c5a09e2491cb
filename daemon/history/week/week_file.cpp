#include "daemon/history/week/week_file.hpp"

#include <fmt/format.h>

#include <array>
#include <iterator>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/files/records.hpp"

namespace qw::status {
namespace {

/// The year 2200, which WallTime can still hold.
constexpr std::uint64_t kLatestWeekSecond = 7'258'118'400;
constexpr std::uint64_t kLatestWeekSlot = kLatestWeekSecond / 300;

bool read_run(storage::Record fields, Week::Target& target) {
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
bool read_week_record(storage::Record fields, Week& week, Week::Target*& target) {
  const auto kind = fields.front();
  if (kind == "until") {
    const auto second = fields.size() < 2 ? std::nullopt : parse_uint64(fields[1]);
    if (!second || *second > kLatestWeekSecond) return false;
    week.until = WallTime(std::chrono::seconds(static_cast<std::int64_t>(*second)));
  } else if (kind == "target") {
    target = nullptr;
    if (fields.size() < 3 || week.targets.size() >= Week::kMaxTargets) return false;
    target = &week.targets[{.system = std::string(fields[1]), .name = std::string(fields[2])}];
  } else if (kind == "leader") {
    // Leaders precede runs, so this leader belongs to a target whose own line is lost.
    if (target != nullptr && !target->runs.empty()) target = nullptr;
    if (target == nullptr || fields.size() < 2 || target->leader_names.size() >= Week::kMaxLeaderNames)
      return false;
    target->leader_names.emplace_back(fields[1]);
  } else if (kind == "run") {
    return target != nullptr && read_run(fields.subspan(1), *target);
  }
  return storage::is_well_formed(fields);
}

}  // namespace

std::string print_week(const Week& week) {
  auto out = fmt::format("{} 1\nuntil\t{}\n", kWeekFormat.name,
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

storage::Parsed<Week> parse_week(std::string_view text) {
  Week week;
  Week::Target* target = nullptr;
  bool is_valid = true;
  auto damage = storage::read_records(text, kWeekFormat.name, '\t', [&](storage::Record fields) {
    // Runs refer to leaders by position, which is unknown after a lost line.
    if (!is_valid && fields.front() == "leader" && target != nullptr && target->runs.empty()) return false;
    is_valid = read_week_record(fields, week, target);
    return is_valid;
  });
  return {.value = std::move(week), .damage = std::move(damage)};
}

}  // namespace qw::status
