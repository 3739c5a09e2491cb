#include "daemon/alerting/rules/saved_consumers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <span>

#include "daemon/core/base/text.hpp"

namespace qw::rules {
namespace {

/// After these fields follow the peak of the current lag, and the length and age of each cleared lag. Release
/// 0.7.0 wrote none of those.
constexpr std::size_t kHistoryFields = 11;

enum HistoryFlag : std::uint8_t {
  kSteadyFlag = 1,
  kRegularFlag = 2,
  kRecurredFlag = 4,
  kWorkedFlag = 8,
  kLeftFlag = 16,
  kActiveFlag = 32,
  kKnownFlag = 64,
  kWithoutMembersFlag = 128,
};

void pack_history(const health::ConsumerHistory& history, std::string& into) {
  const auto flag = [](bool is_set, HistoryFlag value) { return is_set ? unsigned{value} : 0U; };
  const auto flags = flag(history.is_steady, kSteadyFlag) | flag(history.is_regular, kRegularFlag) |
                     flag(history.has_recurred, kRecurredFlag) | flag(history.has_worked, kWorkedFlag) |
                     flag(history.has_left, kLeftFlag) | flag(history.active.has_value(), kActiveFlag) |
                     flag(history.known.has_value(), kKnownFlag) |
                     flag(history.works_without_members, kWithoutMembersFlag);
  fmt::format_to(std::back_inserter(into), "{} {} {}", history.key, flags, history.position);
  const auto add = [&into](double time) {
    fmt::format_to(std::back_inserter(into), " {}", std::llround(time));
  };
  for (const double time :
       {history.pause, history.deserted, history.connected, history.absent, history.idle,
        history.active.value_or(0), history.known.value_or(0), history.starved, history.cleared.peak})
    add(time);
  for (const auto& lag : history.cleared.kept) {
    add(lag.length);
    add(lag.age);
  }
  into += '\n';
}

double stored_seconds(std::uint64_t whole) {
  return std::min(static_cast<double>(whole), health::ConsumerHistory::kLongAgo);
}

health::ClearedLags unpack_cleared(std::span<const std::string_view> fields) {
  const auto time = [&fields](std::size_t index) {
    return stored_seconds(parse_uint64(fields[index]).value_or(0));
  };
  health::ClearedLags out;
  if (!fields.empty()) out.peak = time(0);
  for (std::size_t i = 1; i + 1 < fields.size() && out.kept.size() < health::ClearedLags::kMaxKept; i += 2)
    out.kept.push_back({.length = time(i), .age = time(i + 1)});
  return out;
}

std::optional<health::ConsumerHistory> unpack_history(std::string_view line) {
  std::array<std::uint64_t, kHistoryFields> numbers{};
  const auto fields = split(line, ' ');
  if (fields.size() < numbers.size()) return std::nullopt;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const auto number = parse_uint64(fields[i]);
    if (!number) return std::nullopt;
    numbers.at(i) = *number;
  }
  const auto [key, flags, position, pause, deserted, connected, absent, idle, active, known, starved] =
      numbers;
  const auto has = [&numbers](HistoryFlag flag) { return (numbers[1] & flag) != 0; };
  return health::ConsumerHistory{
      .key = key,
      .is_steady = has(kSteadyFlag),
      .is_regular = has(kRegularFlag),
      .has_recurred = has(kRecurredFlag),
      .connected = stored_seconds(connected),
      .has_worked = has(kWorkedFlag),
      .absent = stored_seconds(absent),
      .active = has(kActiveFlag) ? std::optional(stored_seconds(active)) : std::nullopt,
      .known = has(kKnownFlag) ? std::optional(stored_seconds(known)) : std::nullopt,
      .idle = stored_seconds(idle),
      .pause = stored_seconds(pause),
      .position = position,
      .deserted = stored_seconds(deserted),
      .starved = stored_seconds(starved),
      .has_left = has(kLeftFlag),
      .works_without_members = has(kWithoutMembersFlag),
      .cleared = unpack_cleared(std::span(fields).subspan(kHistoryFields))};
}

}  // namespace

void pack_consumers(const std::map<TargetId, health::ConsumerHistories>& histories, Millis now,
                    SavedRule& into) {
  for (const auto& [target, of_target] : histories) {
    std::string lines;
    for (const auto& history : *of_target) pack_history(history, lines);
    auto& record = into.alerts.emplace_back();
    record.labels = {
        {"alertname", std::string(kHistoryRecord)}, {"system", target.system}, {"target", target.name}};
    record.annotations = {{"consumers", std::move(lines)}};
    record.active_at = now;
    record.system = target.system;
    record.target = target.name;
  }
}

void unpack_consumers(const SavedRule& saved, health::Verdict& into) {
  for (const auto& record : saved.alerts) {
    if (record.labels.get("alertname") != kHistoryRecord || record.target.empty()) continue;
    std::vector<health::ConsumerHistory> histories;
    for (const auto line : split(record.annotations.get("consumers"), '\n')) {
      if (const auto history = unpack_history(line)) histories.push_back(*history);
    }
    into.restore_consumers({record.system, record.target}, std::move(histories));
  }
}

}  // namespace qw::rules
