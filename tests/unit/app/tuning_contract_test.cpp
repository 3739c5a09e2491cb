// Target labels and thresholds work only if the configuration, the metrics and the shipped rules agree.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "config/tuning_fields.hpp"
#include "daemon/alerting/health/problem.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/alerting/rules/selectors.hpp"
#include "daemon/app/commands/reference.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/file_series.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw {
namespace {

std::vector<rules::RulePtr> all_shipped_rules() {
  std::vector<rules::RulePtr> out;
  for (const auto& file : std::filesystem::directory_iterator(test::source_dir() + "/dashboards/alerts")) {
    if (!file.path().string().ends_with(".rules.yml")) continue;
    std::string text;
    EXPECT_TRUE(storage::read_file(file.path().string(), [&text](std::string_view block) { text += block; }));
    const auto read = rules::read_rule_file(text, file.path().string());
    for (const auto& group : read.groups) out.insert(out.end(), group.rules.begin(), group.rules.end());
  }
  return out;
}

bool lists_target(const std::vector<std::string>& labels) {
  return std::ranges::find(labels, "target") != labels.end();
}

bool drops_target_labels(const promql::Expr& expr);

bool drops_target_labels(const promql::Binary& binary) {
  const bool left = drops_target_labels(*binary.left), right = drops_target_labels(*binary.right);
  if (!binary.matching) return left || right;
  const auto& matching = *binary.matching;
  if (binary.op == promql::BinaryOp::or_) {
    // In `X and on (...) quorumwatch_target_labels or on (...) Y`, Y is only for targets without labels.
    const bool only_unlabelled =
        matching.on && std::ranges::any_of(rules::selectors_of(*binary.left), [](const auto& selector) {
          return selector.name() == "quorumwatch_target_labels";
        });
    return left || (right && !only_unlabelled);
  }
  if (promql::is_set_operator(binary.op)) return left;
  if (matching.cardinality == promql::Cardinality::many_to_one) return left;
  if (matching.cardinality == promql::Cardinality::one_to_many) return right;
  // Without `on`, a side that lost the labels no longer matches the other.
  return matching.on ? lists_target(matching.labels) : left || right;
}

/// Whether a result is about a target but lacks the target's configured labels.
bool drops_target_labels(const promql::Expr& expr) {
  if (const auto* binary = std::get_if<promql::Binary>(&expr.node)) return drops_target_labels(*binary);
  if (const auto* paren = std::get_if<promql::Paren>(&expr.node)) return drops_target_labels(*paren->expr);
  if (const auto* unary = std::get_if<promql::Unary>(&expr.node)) return drops_target_labels(*unary->expr);
  if (const auto* sub = std::get_if<promql::Subquery>(&expr.node)) return drops_target_labels(*sub->expr);
  if (const auto* call = std::get_if<promql::Call>(&expr.node))
    return std::ranges::any_of(call->arguments,
                               [](const auto& argument) { return drops_target_labels(*argument); });
  const auto* aggregate = std::get_if<promql::Aggregate>(&expr.node);
  if (aggregate == nullptr) return false;
  return aggregate->without ? drops_target_labels(*aggregate->expr) : lists_target(aggregate->grouping);
}

TEST(TuningContract, TheCheckFindsExpressionsThatDropLabels) {
  const auto drops = [](const char* text) { return drops_target_labels(**promql::parse(text)); };
  EXPECT_TRUE(drops("sum by (system, target) (increase(a[5m])) > 3"));
  EXPECT_TRUE(drops("a > on (system, target) b"));
  EXPECT_TRUE(drops("a > 1 or max by (target) (b)"));
  EXPECT_FALSE(drops("a > on (target) group_left () max by (target) (b)"));
  EXPECT_FALSE(drops("max without (instance) (a) unless on (target) max by (target) (b)"));
}

TEST(TuningContract, EveryShippedAlertOfATargetKeepsItsLabels) {
  const auto shipped = all_shipped_rules();
  ASSERT_GT(shipped.size(), 100U);
  for (const auto& rule : shipped) {
    EXPECT_FALSE(drops_target_labels(*rule->expr))
        << rule->name << " drops labels such as `team`: use `without`, or add `group_left ()`";
  }
}

TEST(TuningContract, AShippedRuleReadsEachThresholdAndFallsBackToItsDefault) {
  const auto shipped = all_shipped_rules();
  for (const auto& spec : threshold_specs()) {
    EXPECT_EQ(&spec_of(spec.threshold), &spec) << spec.key << " is out of order";
    // The verdict applies these, as ConfiguredThresholds in measured_problems_test.cpp shows.
    if (std::ranges::count(health::codes(), spec.alert, &health::Code::alert) > 0) continue;
    const auto name = spec.family.name.empty() ? spec.metric : spec.family.name;
    const auto fallback = spec.fallback ? fmt::format(" {:.0f} unless ", *spec.fallback) : "";
    const auto reads_it = [&](const rules::RulePtr& rule) {
      auto text = rule->text;
      std::ranges::replace(text, '\n', ' ');
      return text.contains(name) && text.contains(fallback);
    };
    EXPECT_TRUE(std::ranges::any_of(shipped, reads_it)) << "no rule has " << name << fallback;
  }
}

TEST(TuningContract, EveryLabelOfAMetricIsReserved) {
  // Earlier releases accept these as a target's labels, so the metric's own value wins instead.
  constexpr std::string_view kAccepted[] = {"code",     "first_step", "impact",      "operation", "precision",
                                            "resource", "severity",   "text",        "selector",  "worsened",
                                            "zone",     "client_id",  "client_host", "vhost"};
  for (const auto& family : all_families()) {
    for (const auto label : split(family.labels, ' ')) {
      EXPECT_TRUE(label.empty() || std::ranges::count(kAccepted, label) > 0 ||
                  config::is_reserved_label(label))
          << "add '" << label << "' of " << family.name << " to kMetricLabels in config/tuning_fields.cpp";
    }
  }
}

}  // namespace
}  // namespace qw
