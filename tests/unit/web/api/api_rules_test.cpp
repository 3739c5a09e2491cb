#include "daemon/web/api/api_rules.hpp"

#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemon/alerting/rules/scripted_source.hpp"
#include "daemon/peers/api_rules_reader.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::exporting {
namespace {

namespace json = boost::json;

/// Times differ from run to run; everything else must not.
void without_times(json::value& value) {
  if (auto* object = value.if_object()) {
    for (auto& [key, inner] : *object) {
      if (key == "activeAt" || key == "lastEvaluation" || key == "evaluationTime") {
        inner = nullptr;
      } else {
        without_times(inner);
      }
    }
  }
  if (auto* array = value.if_array()) {
    for (auto& inner : *array) without_times(inner);
  }
}

std::string read_file(std::string_view name) {
  std::ifstream in(std::filesystem::path(qw::test::source_dir()) / "tests/unit/web/metrics/golden" / name);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

/// The engine with the rules and series of which tests/unit/web/metrics/golden has Prometheus' own answers.
class ApiRules : public testing::Test {
 protected:
  ApiRules() {
    rules::GroupSettings settings;
    settings.interval = 2000;
    settings.external_labels = std::make_shared<const Labels>();
    engine_.replace(rules::read_rule_file(read_file("rules.yml"), "rules.yml").groups, settings, kStart);
    for (const auto* series : {"lag{member=\"x\"} 1x9", "lag{member=\"y\"} 2.5x9"}) {
      source_.add(*promql::parse_series(series), kStart, 1000);
    }
    for (rules::Millis at = kStart; at <= kStart + 6000; at += 2000) {
      source_.advance(at);
      engine_.group(0).evaluate(source_, at, {});
    }
  }

  /// The body with times taken out.
  static json::value comparable(const std::string& body) {
    auto value = json::parse(body);
    without_times(value);
    return value;
  }

  static constexpr rules::Millis kStart = 1'700'000'000'000;
  rules::RuleEngine engine_;
  rules::ScriptedSource source_;
};

TEST_F(ApiRules, RulesAreThoseOfPrometheus) {
  EXPECT_EQ(comparable(rules_json(rules::snapshot_of(engine_), {}, {})), comparable(read_file("rules.json")))
      << rules_json(rules::snapshot_of(engine_), {}, {});
}

TEST_F(ApiRules, AlertsAreThoseOfPrometheus) {
  // Prometheus lists those of one rule in the order of a hash.
  const auto sorted = [](json::value body) {
    std::ranges::sort(body.at("data").at("alerts").as_array(), {},
                      [](const json::value& alert) { return json::serialize(alert.at("labels")); });
    return body;
  };
  EXPECT_EQ(sorted(comparable(alerts_json(rules::snapshot_of(engine_), {}))),
            sorted(comparable(read_file("alerts.json"))));
}

TEST_F(ApiRules, MarksSilencedAlerts) {
  const auto silence = [](const Labels& labels) {
    return labels.get("alertname") == "Always" ? rules::Suppression::silenced : rules::Suppression::none;
  };
  const auto body = json::parse(alerts_json(rules::snapshot_of(engine_, silence), {}));
  std::vector<std::string> silenced;
  for (const auto& alert : body.at("data").at("alerts").as_array()) {
    if (alert.as_object().contains("silenced"))
      silenced.emplace_back(alert.at("labels").at("alertname").as_string());
  }
  EXPECT_EQ(silenced, std::vector<std::string>{"Always"});
}

TEST_F(ApiRules, FiltersAsPrometheusDoes) {
  const auto names = [&](std::string_view query) {
    const auto parsed = parse_rules_query(query);
    if (!parsed) return std::string("refused");
    std::string out;
    const auto body = json::parse(rules_json(rules::snapshot_of(engine_), *parsed, {}));
    for (const auto& group : body.at("data").at("groups").as_array()) {
      for (const auto& rule : group.at("rules").as_array())
        out += std::string(rule.at("name").as_string()) + " ";
    }
    return out;
  };
  EXPECT_EQ(names(""), "Behind Quiet Always lag:max ");
  EXPECT_EQ(names("type=alert"), "Behind Quiet Always ");
  EXPECT_EQ(names("type=record"), "lag:max ");
  EXPECT_EQ(names("type=x"), "refused");
  EXPECT_EQ(names("rule_name[]=Quiet&rule_name%5B%5D=Always"), "Quiet Always ");
  EXPECT_EQ(names("rule_group[]=other"), "");
  EXPECT_EQ(names("file[]=rules.yml"), "Behind Quiet Always lag:max ");
}

TEST_F(ApiRules, AnotherDaemonReadsTheAlertsBack) {
  const WallTime now{std::chrono::milliseconds(kStart + 6000)};
  const auto read = read_alerts_of_rules(rules_json(rules::snapshot_of(engine_), {}, {}), now);
  ASSERT_TRUE(read);
  const auto saved = engine_.save(kStart + 6000);
  ASSERT_FALSE(saved.rules.empty());
  EXPECT_EQ(*read, saved);
  EXPECT_FALSE(read_alerts_of_rules("not found", now));
}

}  // namespace
}  // namespace qw::exporting
