#include "daemon/alerting/rules/scraped_series.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/rules/fingerprint.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::rules {
namespace {

using ScrapedSources = std::map<std::string, std::string, std::less<>>;

std::string_view leading_metric_name(std::string_view text) {
  return text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_:"));
}

/// The text before the first operator whose right operand is a scraped series.
std::string_view source_of_scraped(std::string_view expression) {
  const auto operand = expression.find(kScrapedPrefix, 1);
  if (operand == std::string_view::npos) return expression;
  const auto with_operator = trim(expression.substr(0, operand));
  return trim(with_operator.substr(0, with_operator.find_last_of(" \n")));
}

std::string with_sources(std::string_view text, const ScrapedSources& sources) {
  std::string out;
  for (auto at = text.find(kScrapedPrefix); at != std::string_view::npos; at = text.find(kScrapedPrefix)) {
    const auto name = leading_metric_name(text.substr(at));
    out += text.substr(0, at);
    text.remove_prefix(at + name.size());
    const auto source = sources.find(name);
    if (source == sources.end()) {
      out += name;
    } else if (text.starts_with('{')) {
      out += leading_metric_name(source->second);
    } else if ((out.empty() && text.empty()) || (out.ends_with('(') && text.starts_with(')'))) {
      out += source->second;
    } else {
      out += "(" + source->second + ")";
    }
  }
  return out.append(text);
}

/// Null if the result is invalid.
RulePtr rule_with_sources(const Rule& rule, const ScrapedSources& sources) {
  auto out = std::make_shared<Rule>(rule);
  if (rule.text.contains(kScrapedPrefix)) {
    out->text = with_sources(rule.text, sources);
    auto parsed = promql::parse(out->text);
    if (!parsed) return nullptr;
    out->expr = std::move(*parsed);
  }
  for (auto& annotation : out->annotations) {
    if (!annotation.text.text().contains(kScrapedPrefix)) continue;
    auto parsed = Template::parse(with_sources(annotation.text.text(), sources));
    if (!parsed) return nullptr;
    annotation.text = std::move(*parsed);
  }
  return out;
}

}  // namespace

void inline_scraped_series(RuleGroup& group) {
  ScrapedSources sources;
  std::vector<RulePtr> kept;
  for (const auto& rule : group.rules) {
    if (!rule->alerting && rule->name.starts_with(kScrapedPrefix)) {
      sources.insert_or_assign(rule->name, with_sources(source_of_scraped(rule->text), sources));
      continue;
    }
    kept.push_back(sources.empty() ? rule : rule_with_sources(*rule, sources));
    // The group is still valid as it was written.
    if (!kept.back()) return;
  }
  if (sources.empty()) return;
  group.rules = std::move(kept);
  group.fingerprint = fingerprint_of(group);
}

}  // namespace qw::rules
