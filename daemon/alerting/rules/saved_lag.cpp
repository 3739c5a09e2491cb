#include "daemon/alerting/rules/saved_lag.hpp"

#include <fmt/format.h>

#include <cmath>

#include "daemon/core/base/text.hpp"

namespace qw::rules {
namespace {

constexpr std::string_view kLagRecord = "lag_bound";
constexpr std::string_view kConsumerLagRecord = "consumer_lag_bound";

void pack_bound(const TargetId& target, Labels labels, const health::LagBound& bound, Millis now,
                SavedRule& into) {
  std::string marks;
  for (const auto& mark : bound.marks)
    marks += fmt::format("{}:{} ", mark.position, std::llround(mark.age * 1000));
  labels.set("system", target.system);
  labels.set("target", target.name);
  auto& record = into.alerts.emplace_back();
  record.labels = std::move(labels);
  record.annotations = {
      {"lineage", bound.lineage}, {"position", std::to_string(bound.position)}, {"marks", marks}};
  record.active_at = now;
  record.system = target.system;
  record.target = target.name;
}

}  // namespace

void pack_lag(const std::map<TargetId, health::LagBounds>& bounds, Millis now, SavedRule& into) {
  for (const auto& [target, of_target] : bounds) {
    for (const auto& [key, bound] : of_target.replicas) {
      pack_bound(target,
                 {{"alertname", std::string(kLagRecord)}, {"scope", key.first}, {"member", key.second}},
                 bound, now, into);
    }
    for (const auto& [key, bound] : of_target.consumers) {
      const auto& [group, topic, partition] = key;
      pack_bound(target,
                 {{"alertname", std::string(kConsumerLagRecord)},
                  {"consumer_group", group},
                  {"topic", topic},
                  {"partition", partition}},
                 bound, now, into);
    }
  }
}

void unpack_lag(const SavedRule& saved, std::map<TargetId, health::LagBounds>& into) {
  for (const auto& record : saved.alerts) {
    const auto& labels = record.labels;
    const auto kind = labels.get("alertname");
    const auto reached = parse_uint64(record.annotations.get("position"));
    if ((kind != kLagRecord && kind != kConsumerLagRecord) || !reached) continue;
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
    auto& bounds = into[{record.system, record.target}];
    if (kind == kLagRecord) {
      const health::LagBounds::Replica key(labels.get("scope"), labels.get("member"));
      bounds.replicas[key] = std::move(bound);
    } else {
      const health::LagBounds::Consumer key(labels.get("consumer_group"), labels.get("topic"),
                                            labels.get("partition"));
      bounds.consumers[key] = std::move(bound);
    }
  }
}

}  // namespace qw::rules
