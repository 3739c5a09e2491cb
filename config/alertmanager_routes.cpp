#include "config/alertmanager_routes.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "config/document.hpp"
#include "daemon/core/base/pattern.hpp"

namespace qw::config {
namespace {

/// Each may need a regular expression to be compiled.
constexpr std::size_t kMaxRoutes = 5000;

const Node* route_field(const Node* mapping, std::string_view key) {
  if (mapping == nullptr) return nullptr;
  const auto found = std::ranges::find(mapping->entries, key, &Entry::key);
  return found == mapping->entries.end() ? nullptr : found->value;
}

/// A matcher that cannot be read matches no alert.
class RouteMatcher {
 public:
  RouteMatcher() = default;
  RouteMatcher(std::string label, std::string_view operation, std::string operand)
      : label_(std::move(label)), is_negated_(operation.starts_with('!')) {
    if (!operation.ends_with('~')) {
      value_ = std::move(operand);
    } else if (auto pattern = Pattern::compile(operand)) {
      pattern_ = std::move(*pattern);
    }
  }

  bool matches(const Labels& alert) const {
    if (pattern_) return pattern_->matches(alert.get(label_)) != is_negated_;
    return value_ && (alert.get(label_) == *value_) != is_negated_;
  }

 private:
  std::string label_;
  bool is_negated_ = false;
  std::optional<std::string> value_;
  std::optional<Pattern> pattern_;
};

std::string unescape_matcher_value(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escaped = text[i] == '\\';
    if (is_escaped) ++i;
    out += is_escaped && text[i] == 'n' ? '\n' : text[i];
  }
  return out;
}

/// Alertmanager prints each matcher in one form, such as `team=~"a|b"`, however it was written.
RouteMatcher read_route_matcher(std::string_view matcher) {
  static const auto kForm = Pattern::compile(R"re((\w+)(=~|!~|!=|=)"((?:[^"\\]|\\["\\n])*)")re").value();
  if (!kForm.matches(matcher)) return {};
  const auto part = [matcher](std::string_view group) { return kForm.expand(matcher, group).value_or(""); };
  return {part("$1"), part("$2"), unescape_matcher_value(part("$3"))};
}

std::vector<RouteMatcher> matchers_of_route(const Node& route) {
  std::vector<RouteMatcher> matchers;
  for (const auto& [key, operation] : {std::pair("match", "="), std::pair("match_re", "=~")}) {
    if (const auto* mapping = route_field(&route, key)) {
      for (const auto& entry : mapping->entries)
        matchers.emplace_back(entry.key, operation, entry.value->text);
    }
  }
  if (const auto* list = route_field(&route, "matchers")) {
    for (const auto* item : list->items) matchers.push_back(read_route_matcher(item->text));
  }
  return matchers;
}

/// Follows the alert down from `parent` as Alertmanager does. `others` are the other alerts that match
/// `parent`. Each route uses up one of `routes_left`, and without one left, the answer is yes.
bool may_reach_own_route(const Node& parent, const Labels& alert, std::span<const Labels> others,
                         std::size_t& routes_left) {
  const auto* children = route_field(&parent, "routes");
  if (children == nullptr) return false;
  if (children->kind != Node::Kind::list) return true;
  for (const auto* child : children->items) {
    if (routes_left-- == 0) return true;
    const auto matchers = matchers_of_route(*child);
    const auto matches = [&matchers](const Labels& labels) {
      return std::ranges::all_of(matchers,
                                 [&labels](const auto& matcher) { return matcher.matches(labels); });
    };
    if (!matches(alert)) continue;
    std::vector<Labels> remaining;
    std::ranges::copy_if(others, std::back_inserter(remaining), matches);
    if (remaining.empty() || may_reach_own_route(*child, alert, remaining, routes_left)) return true;
    const auto* continues = route_field(child, "continue");
    if (continues == nullptr || continues->text != "true") break;
  }
  return false;
}

}  // namespace

bool lacks_own_route(std::string_view alertmanager_config, const Labels& alert,
                     std::span<const Labels> others) {
  Document document;
  Problems problems("alertmanager.yml");
  if (alertmanager_config.size() > kMaxText || !parse_document(alertmanager_config, document, problems))
    return false;
  const auto* top = route_field(document.root(), "route");
  if (top == nullptr || top->kind != Node::Kind::mapping) return false;
  std::size_t routes_left = kMaxRoutes;
  return !may_reach_own_route(*top, alert, others, routes_left);
}

}  // namespace qw::config
