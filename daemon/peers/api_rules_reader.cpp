#include "daemon/peers/api_rules_reader.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include "daemon/alerting/health/problem.hpp"
#include "daemon/core/base/bounded_json.hpp"
#include "daemon/core/base/rfc3339.hpp"

namespace qw::exporting {
namespace {

using JsonValue = boost::json::value;

/// Null if the value is no object or lacks the key.
const JsonValue* member_of(const JsonValue* value, const char* key) {
  return value != nullptr && value->is_object() ? value->get_object().if_contains(key) : nullptr;
}

std::string_view text_in(const JsonValue& value, const char* key) {
  const auto* const found = member_of(&value, key);
  return found != nullptr && found->is_string() ? std::string_view(found->get_string()) : "";
}

std::span<const JsonValue> list_in(const JsonValue* value, const char* key) {
  const auto* const found = member_of(value, key);
  if (found == nullptr || !found->is_array()) return {};
  return {found->get_array().data(), found->get_array().size()};
}

/// In the order of the text.
std::vector<Labels::Pair> pairs_in(const JsonValue& value, const char* key) {
  std::vector<Labels::Pair> out;
  const auto* const found = member_of(&value, key);
  if (found == nullptr || !found->is_object()) return out;
  for (const auto& pair : found->get_object()) {
    if (pair.value().is_string())
      out.emplace_back(std::string(pair.key()), std::string(pair.value().get_string()));
  }
  return out;
}

rules::Millis unix_millis(WallTime time) {
  return std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

std::optional<rules::ActiveAlert> read_active_alert(const JsonValue& value, rules::Millis hold,
                                                    rules::Millis now) {
  const auto state = text_in(value, "state");
  const auto since = parse_timestamp(text_in(value, "activeAt"));
  if (!since || (state != "pending" && state != "firing")) return std::nullopt;
  rules::ActiveAlert alert;
  alert.labels = Labels(pairs_in(value, "labels"));
  // The state file could not be read again.
  if (alert.labels.get("alertname").empty()) return std::nullopt;
  alert.annotations = Labels(pairs_in(value, "annotations"));
  const auto number = text_in(value, "value");
  std::from_chars(number.begin(), number.end(), alert.value);
  alert.active_at = std::min(unix_millis(*since), now);
  alert.system = alert.labels.get("system");
  alert.target = alert.labels.get("target");
  if (state == "firing") {
    alert.state = rules::AlertState::firing;
    alert.fired_at = std::min(alert.active_at + hold, now);
  }
  return alert;
}

rules::Millis hold_of(const JsonValue& rule) {
  constexpr std::int64_t kLongestHoldSeconds = 1'000'000'000;
  const auto* const seconds = member_of(&rule, "duration");
  if (seconds == nullptr || !seconds->is_int64()) return 0;
  return std::clamp<std::int64_t>(seconds->get_int64(), 0, kLongestHoldSeconds) * 1000;
}

/// A saved problem has its code in place of the name of its alert, and no severity.
Labels as_problem(Labels labels) {
  if (const auto* code = health::find_code(labels.get("alertname"))) labels.set("alertname", code->alert);
  labels.set("severity", "");
  return labels;
}

}  // namespace

Result<rules::SavedState> read_alerts_of_rules(std::string_view body, WallTime now) {
  const auto parsed = parse_bounded_json(body);
  if (!parsed) return std::unexpected(parsed.error().within("the response is not a list of rules"));
  const auto& root = *parsed;
  if (text_in(root, "status") != "success")
    return fail(ErrorKind::protocol, "the response is not a list of rules");
  rules::SavedState out;
  out.at = unix_millis(now);
  for (const auto& group : list_in(member_of(&root, "data"), "groups")) {
    for (const auto& rule : list_in(&group, "rules")) {
      rules::SavedRule saved;
      for (const auto& value : list_in(&rule, "alerts")) {
        if (auto alert = read_active_alert(value, hold_of(rule), out.at))
          saved.alerts.push_back(std::move(*alert));
      }
      if (saved.alerts.empty()) continue;
      // Bounded, because each rule repeats the name of its group.
      saved.group = text_in(group, "name").substr(0, 1024);
      saved.rule = text_in(rule, "name");
      for (const auto& [name, text] : pairs_in(rule, "labels"))
        saved.labels.append(saved.labels.empty() ? "" : ",").append(name).append("=").append(text);
      out.rules.push_back(std::move(saved));
    }
  }
  return out;
}

rules::SavedState only_older_than(const rules::SavedState& own, rules::SavedState others) {
  std::map<Labels, rules::Millis> active_at;
  for (const auto& rule : own.rules) {
    for (const auto& alert : rule.alerts) {
      if (alert.state == rules::AlertState::inactive) continue;
      active_at.emplace(rule.group.empty() ? as_problem(alert.labels) : alert.labels, alert.active_at);
    }
  }
  for (auto& rule : others.rules) {
    std::erase_if(rule.alerts, [&active_at](const auto& alert) {
      auto found = active_at.find(alert.labels);
      if (found == active_at.end()) found = active_at.find(as_problem(alert.labels));
      return found == active_at.end() || found->second <= alert.active_at;
    });
  }
  return others;
}

}  // namespace qw::exporting
