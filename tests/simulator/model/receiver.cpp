#include "tests/simulator/model/receiver.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <stdexcept>

#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/core/base/pattern.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::sim {

struct Route {
  struct Condition {
    std::string label;
    Pattern pattern;
    bool is_negated;
  };
  std::string receiver;
  std::vector<std::string> group_by;
  int group_wait = 30, group_interval = 300;
  std::vector<Condition> matchers;
  std::vector<Route> children;
};

namespace {

Route::Condition read_matcher(const std::string& text) {
  const auto sign = text.find_first_of("!="), quote = text.find('"');
  const auto value = text.substr(quote + 1, text.size() - quote - 2);
  return {text.substr(0, sign),
          Pattern::compile(text[quote - 1] == '~' ? value : "\\Q" + value + "\\E").value(),
          text[sign] == '!'};
}

Route read_route(const YAML::Node& node, Route route) {
  route.matchers.clear();
  route.children.clear();
  for (const auto& entry : node) {
    const auto key = entry.first.Scalar(), text = entry.second.Scalar();
    if (key == "receiver") {
      route.receiver = text;
    } else if (key == "group_by") {
      route.group_by = entry.second.as<std::vector<std::string>>();
    } else if (key == "group_wait" || key == "group_interval") {
      (key == "group_wait" ? route.group_wait : route.group_interval) =
          std::stoi(text) * (text.back() == 'm' ? 60 : 1);
    } else if (key == "matchers") {
      for (const auto& matcher : entry.second) route.matchers.push_back(read_matcher(matcher.Scalar()));
    } else if (key != "routes" && key != "repeat_interval") {
      throw std::invalid_argument("the model of Alertmanager does not support " + key);
    }
  }
  for (const auto& child : node["routes"]) route.children.push_back(read_route(child, route));
  return route;
}

const Route* find_route(const Route& route, const Labels& labels) {
  const auto matches = [&labels](const Route::Condition& matcher) {
    return matcher.pattern.matches(labels.get(matcher.label)) != matcher.is_negated;
  };
  for (const auto& child : route.children) {
    if (std::ranges::all_of(child.matchers, matches)) return find_route(child, labels);
  }
  return &route;
}

}  // namespace

void Receiver::receive(int now, const Alert& alert) {
  static const auto kRoot =
      read_route(YAML::LoadFile(test::source_dir() + "/deploy/alertmanager.yml")["route"], {});
  const auto* const route = find_route(kRoot, alert.labels);
  if (route->receiver.ends_with("dead-mans-switch")) return;
  Labels key;
  for (const auto& label : route->group_by) key.set(label, alert.labels.get(label));
  const auto [entry, is_new] = groups_.try_emplace({route, key}, Group{.due = now + route->group_wait});
  auto& group = entry->second;
  if (is_new) group.incident = ++incidents_;
  if (!group.has_flushed && second_of(alert.starts_at) + route->group_wait < now) group.due = now;
  if (alert.ends_at && !group.alerts.contains(alert.labels)) return;

  const auto [found, is_first] =
      group.alerts.try_emplace(alert.labels, Held{.alert = alert, .ends = now, .notice = notices_.size()});
  if (is_first) {
    notices_.push_back({.labels = alert.labels,
                        .annotations = alert.annotations,
                        .began = second_of(alert.starts_at),
                        .arrived = now,
                        .incident = group.incident,
                        .is_page = route->receiver == "pager"});
  }
  auto& held = found->second;
  if (!alert.ends_at && alert.starts_at > held.alert.starts_at) notices_[held.notice].has_returned = true;
  held.alert = alert;
  held.ends = alert.ends_at ? std::min(held.ends, now) : second_of(wall_at(now) + kAlertLifetime);
}

void Receiver::flush(int now) {
  for (auto& [key, group] : groups_) {
    if (group.due > now) continue;
    for (auto& [labels, held] : group.alerts) {
      auto& notice = notices_[held.notice];
      if (held.ends <= now) {
        notice.ended = held.ends;
        notice.has_expired = !held.alert.ends_at;
        notice.saw_no_recovery = held.alert.annotations.get("resolution") == "no recovery seen";
      } else if (notice.notified == kNever) {
        notice.notified = now;
        notice.annotations = held.alert.annotations;
      }
    }
    std::erase_if(group.alerts, [now](const auto& entry) { return entry.second.ends <= now; });
    group.due = now + key.first->group_interval;
    group.has_flushed = true;
  }
  std::erase_if(groups_, [](const auto& entry) { return entry.second.alerts.empty(); });
}

}  // namespace qw::sim
