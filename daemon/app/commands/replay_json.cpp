#include "daemon/app/commands/replay_json.hpp"

#include <ostream>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/alert_watch.hpp"
#include "daemon/web/api/json_stream.hpp"

namespace qw {

void ReplayedAlerts::observe(const std::vector<AlertPtr>& alerts, WallTime at) {
  auto before = std::exchange(firing_, {});
  for (const auto& alert : alerts) {
    if (alert->ends_at) continue;
    if (auto known = before.extract(alert->labels)) {
      firing_.insert(std::move(known));
    } else if (firing_.try_emplace(alert->labels, periods_.size()).second) {
      periods_.push_back({.alert = alert, .end = std::nullopt});
    }
  }
  for (const auto& [labels, index] : before) periods_[index].end = at;
}

void ReplayedAlerts::print(std::ostream& out) const {
  const auto to_the_second = [](WallTime time) {
    return print_shortest(std::chrono::floor<std::chrono::seconds>(time));
  };
  const auto as_object = [](const Labels& labels) {
    return exporting::json_object([&](exporting::JsonStream& object) {
      for (const auto& [name, value] : labels) object.key(name).text(value);
    });
  };
  for (const auto& period : periods_) {
    const auto& alert = *period.alert;
    out << exporting::json_object([&](exporting::JsonStream& line) {
      line.key("alert").text(alert.labels.get("alertname"));
      line.key("subject").text(journal::alert_subject(alert.labels));
      for (const auto* name : {"system", "target", "severity"}) line.key(name).text(alert.labels.get(name));
      line.key("from").text(to_the_second(alert.starts_at));
      line.key("to").value(period.end ? boost::json::value(to_the_second(*period.end)) : nullptr);
      for (const auto* name : {"description", "first_step"}) line.key(name).text(alert.annotations.get(name));
      line.key("labels").encoded(as_object(alert.labels));
      line.key("annotations").encoded(as_object(alert.annotations));
    });
    out << '\n';
  }
}

}  // namespace qw
