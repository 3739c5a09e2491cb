#include "config/alertmanager_routes.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include "config/document.hpp"
#include "daemon/core/base/pattern.hpp"

namespace qw::config {
namespace {

/// Each may need a regular expression to be compiled.
constexpr std::size_t kMaxChildRoutes = 5000;

const Node* route_field(const Node* mapping, std::string_view key) {
  if (mapping == nullptr) return nullptr;
  const auto found = std::ranges::find(mapping->entries, key, &Entry::key);
  return found == mapping->entries.end() ? nullptr : found->value;
}

bool comparison_fails(std::string_view value, std::string_view operation, std::string_view operand) {
  const bool is_negated = operation.starts_with('!');
  if (!operation.ends_with('~')) return (value == operand) == is_negated;
  const auto pattern = Pattern::compile(operand);
  return pattern && pattern->matches(value) == is_negated;
}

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
bool matcher_fails(std::string_view matcher, const Labels& labels) {
  static const auto kForm = Pattern::compile(R"re((\w+)(=~|!~|!=|=)"((?:[^"\\]|\\["\\n])*)")re").value();
  if (!kForm.matches(matcher)) return false;
  const auto part = [matcher](std::string_view group) { return kForm.expand(matcher, group).value_or(""); };
  return comparison_fails(labels.get(part("$1")), part("$2"), unescape_matcher_value(part("$3")));
}

bool route_excludes(const Node& route, const Labels& labels) {
  const auto mapping_fails = [&](std::string_view key, std::string_view operation) {
    const auto* mapping = route_field(&route, key);
    return mapping != nullptr && std::ranges::any_of(mapping->entries, [&](const Entry& entry) {
             return comparison_fails(labels.get(entry.key), operation, entry.value->text);
           });
  };
  if (mapping_fails("match", "=") || mapping_fails("match_re", "=~")) return true;
  const auto* matchers = route_field(&route, "matchers");
  return matchers != nullptr && std::ranges::any_of(matchers->items, [&labels](const Node* matcher) {
           return matcher_fails(matcher->text, labels);
         });
}

}  // namespace

bool is_unrouted(std::string_view alertmanager_config, const Labels& labels) {
  Document document;
  Problems problems("alertmanager.yml");
  if (alertmanager_config.size() > kMaxText || !parse_document(alertmanager_config, document, problems))
    return false;
  const auto* top = route_field(document.root(), "route");
  if (top == nullptr || top->kind != Node::Kind::mapping) return false;
  const auto* children = route_field(top, "routes");
  if (children == nullptr) return true;
  return children->kind == Node::Kind::list && children->items.size() <= kMaxChildRoutes &&
         std::ranges::all_of(children->items,
                             [&labels](const Node* child) { return route_excludes(*child, labels); });
}

}  // namespace qw::config
