#include "daemon/alerting/rules/saved_lag.hpp"

#include <fmt/format.h>

#include <cmath>

#include "daemon/core/base/text.hpp"

namespace qw::rules {
namespace {

constexpr std::string_view kLagRecord = "lag_bound";

}  // namespace

void pack_lag(const std::map<TargetId, health::LagBounds>& bounds, Millis now, SavedRule& into) {
  for (const auto& [target, replicas] : bounds) {
    for (const auto& [key, bound] : replicas) {
      std::string marks;
      for (const auto& mark : bound.marks)
        marks += fmt::format("{}:{} ", mark.position, std::llround(mark.age * 1000));
      auto& record = into.alerts.emplace_back();
      record.labels = {{"alertname", std::string(kLagRecord)},
                       {"system", target.system},
                       {"target", target.name},
                       {"scope", key.first},
                       {"member", key.second}};
      record.annotations = {
          {"lineage", bound.lineage}, {"position", std::to_string(bound.position)}, {"marks", marks}};
      record.active_at = now;
      record.system = target.system;
      record.target = target.name;
    }
  }
}

void unpack_lag(const SavedRule& saved, std::map<TargetId, health::LagBounds>& into) {
  for (const auto& record : saved.alerts) {
    const auto reached = parse_uint64(record.annotations.get("position"));
    if (record.labels.get("alertname") != kLagRecord || !reached) continue;
    health::LagBound bound{.lineage = std::string(record.annotations.get("lineage")),
                           .position = *reached,
                           .marks = {},
                           .is_resumed = true};
    for (const auto mark : split(record.annotations.get("marks"), ' ')) {
      const auto colon = mark.find(':');
      if (colon == std::string_view::npos || bound.marks.size() == health::LagBound::kMaxMarks) break;
      const auto position = parse_uint64(mark.substr(0, colon));
      const auto age = parse_int64(mark.substr(colon + 1));
      if (position && age)
        bound.marks.push_back({.position = *position, .age = static_cast<double>(*age) / 1000});
    }
    const health::LagBounds::key_type key(record.labels.get("scope"), record.labels.get("member"));
    into[{record.system, record.target}][key] = std::move(bound);
  }
}

}  // namespace qw::rules
