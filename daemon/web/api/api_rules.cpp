#include "daemon/web/api/api_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>

#include "daemon/alerting/promql/printer.hpp"
#include "daemon/alerting/templates/go_format.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/utf8.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/server/form.hpp"

namespace qw::exporting {
namespace {

namespace json = boost::json;
using rules::ActiveAlert;
using rules::AlertState;
using rules::Millis;

json::value text(std::string_view value) {
  return json::string(made_valid(std::string(value)));
}

json::object object_of(const Labels& labels) {
  json::object out;
  for (const auto& [name, value] : labels) out[name] = text(value);
  return out;
}

json::object object_of(const std::vector<rules::NamedTemplate>& templates) {
  json::object out;
  for (const auto& one : templates) out[one.name] = text(one.text.text());
  return out;
}

/// Go writes a whole number of seconds without a point.
json::value number(double value) {
  if (value == static_cast<double>(static_cast<std::int64_t>(value))) return static_cast<std::int64_t>(value);
  return value;
}
json::value in_seconds(Millis duration) {
  return number(static_cast<double>(duration) / 1000);
}

class Writer {
 public:
  explicit Writer(Nanoseconds offset) : offset_(offset) {}

  json::string time(Millis at) const {
    return json::string(print_shortest(WallTime(std::chrono::milliseconds(at) + offset_)));
  }
  json::string time(const std::optional<Millis>& at) const {
    return at ? time(*at) : json::string("0001-01-01T00:00:00Z");
  }

  json::object alert(const ActiveAlert& alert, rules::Suppression suppression) const {
    json::object out;
    out["labels"] = object_of(alert.labels);
    out["annotations"] = object_of(alert.annotations);
    out["state"] = rules::name(alert.state);
    out["activeAt"] = time(alert.active_at);
    if (alert.keep_firing_since) out["keepFiringSince"] = time(*alert.keep_firing_since);
    out["value"] = rules::go_float(alert.value, 'e', -1);
    if (alert.unknown_since) {
      out["unknown"] = true;
      out["unknownSince"] = time(*alert.unknown_since);
    }
    if (suppression == rules::Suppression::silenced) out["silenced"] = true;
    if (suppression == rules::Suppression::dropped) out["dropped"] = true;
    return out;
  }

  void write_alerts(const rules::RuleSnapshot& of, JsonStream& out) const {
    for (std::size_t i = 0; i < of.suppressions.size(); ++i) {
      const auto& one = *of.states->all()[i].alert;
      if (one.state != AlertState::inactive) out.value(alert(one, of.suppressions[i]));
    }
  }

  void write_rule(const rules::RuleSnapshot& of, bool with_alerts, JsonStream& out) const {
    const auto& rule = *of.rule;
    const auto& health = of.health;
    const auto& states = of.states;
    if (states) out.key("state").value(text(health.at ? rules::name(states->state()) : "unknown"));
    out.key("name").value(text(rule.name));
    out.key("query").value(text(promql::print(*rule.expr)));
    if (states) {
      out.key("duration").value(in_seconds(rule.hold));
      out.key("keepFiringFor").value(in_seconds(rule.keep_firing));
    }
    out.key("labels").value(object_of(rule.labels));
    if (states) {
      out.key("annotations").value(object_of(rule.annotations));
      out.key("alerts").array([&] {
        if (with_alerts) write_alerts(of, out);
      });
    }
    out.key("health").value(!health.at ? "unknown" : health.error.empty() ? "ok" : "err");
    if (!health.error.empty()) out.key("lastError").value(text(health.error));
    out.key("evaluationTime").value(number(seconds(health.took)));
    out.key("lastEvaluation").value(time(health.at));
    out.key("type").value(states ? "alerting" : "recording");
  }

 private:
  Nanoseconds offset_;
};

bool wanted(const std::vector<std::string>& list, const std::string& name) {
  return list.empty() || std::ranges::find(list, name) != list.end();
}

void write_group(const rules::GroupSnapshot& group, const RulesQuery& query, const Writer& writer,
                 JsonStream& out) {
  if (!wanted(query.groups, group.name) || !wanted(query.files, group.file)) return;
  std::vector<const rules::RuleSnapshot*> shown;
  std::optional<Millis> last;
  Nanoseconds took{};
  for (const auto& one : group.rules) {
    last = std::max(last, one.health.at);
    took += one.health.took;
    const bool of_type = one.states ? query.alerting : query.recording;
    if (of_type && wanted(query.names, one.rule->name)) shown.push_back(&one);
  }
  const bool filtered = !query.names.empty() || !query.alerting || !query.recording;
  if (shown.empty() && filtered) return;
  out.object([&] {
    out.key("name").value(text(group.name));
    out.key("file").value(text(group.file));
    out.key("rules").array([&] {
      for (const auto* one : shown) out.object([&] { writer.write_rule(*one, query.alerts, out); });
    });
    out.key("interval").value(in_seconds(group.interval));
    out.key("limit").value(group.limit);
    out.key("evaluationTime").value(number(seconds(took)));
    out.key("lastEvaluation").value(writer.time(last));
  });
}

/// The data is one list, whose elements `write` writes.
std::string success(std::string_view list, const std::function<void(JsonStream&)>& write) {
  return success_json([&](JsonStream& out) { out.key(list).array([&] { write(out); }); });
}

}  // namespace

Result<RulesQuery> parse_rules_query(std::string_view query) {
  const Form form(query, "");
  const auto type = form.get("type");
  if (!type.empty() && type != "alert" && type != "record") {
    return fail(ErrorKind::config, fmt::format("not supported value \"{}\"", sanitize(type, 60)));
  }
  const auto exclude = form.get("exclude_alerts");
  return RulesQuery{.alerting = type != "record",
                    .recording = type != "alert",
                    .alerts = exclude != "true" && exclude != "1",
                    .names = form.all("rule_name[]"),
                    .groups = form.all("rule_group[]"),
                    .files = form.all("file[]")};
}

std::string rules_json(const rules::EngineSnapshot& groups, const RulesQuery& query, Nanoseconds offset) {
  return success("groups", [&](JsonStream& out) {
    for (const auto& group : groups) write_group(group, query, Writer(offset), out);
  });
}

std::string alerts_json(const rules::EngineSnapshot& groups, Nanoseconds offset) {
  return success("alerts", [&](JsonStream& out) {
    for (const auto& group : groups) {
      for (const auto& rule : group.rules) Writer(offset).write_alerts(rule, out);
    }
  });
}

}  // namespace qw::exporting
