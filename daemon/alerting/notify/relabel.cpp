#include "daemon/alerting/notify/relabel.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/digest.hpp"

namespace qw::notify {
namespace {

using Action = RelabelRule::Action;

std::string joined(const RelabelRule& rule, const Labels& labels) {
  std::string out;
  for (const auto& name : rule.source_labels) {
    if (&name != &rule.source_labels.front()) out += rule.separator;
    out += labels.get(name);
  }
  return out;
}

template <class Keep>
void keep_if(Labels& labels, Keep keep) {
  std::vector<Labels::Pair> kept;
  for (const auto& pair : labels) {
    if (keep(pair)) kept.push_back(pair);
  }
  labels = Labels(std::move(kept));
}

/// As Prometheus: an expansion that is no label name changes nothing, one that is empty deletes the label.
void replace(const RelabelRule& rule, Labels& labels) {
  const auto value = joined(rule, labels);
  const auto target = rule.regex.expand(value, rule.target_label);
  if (!target || !is_label_name(*target)) return;
  labels.set(*target, *rule.regex.expand(value, rule.replacement));
}

void map_labels(const RelabelRule& rule, Labels& labels) {
  const Labels before = labels;
  for (const auto& [name, value] : before) {
    if (const auto to = rule.regex.expand(name, rule.replacement)) labels.set(*to, value);
  }
}

bool apply(const RelabelRule& rule, Labels& labels) {
  switch (rule.action) {
    case Action::keep:
      return rule.regex.matches(joined(rule, labels));
    case Action::drop:
      return !rule.regex.matches(joined(rule, labels));
    case Action::keepequal:
      return joined(rule, labels) == labels.get(rule.target_label);
    case Action::dropequal:
      return joined(rule, labels) != labels.get(rule.target_label);
    case Action::replace:
      replace(rule, labels);
      break;
    case Action::hashmod:
      labels.set(rule.target_label, std::to_string(net::md5_number(joined(rule, labels)) % rule.modulus));
      break;
    case Action::labeldrop:
      keep_if(labels, [&](const Labels::Pair& pair) { return !rule.regex.matches(pair.first); });
      break;
    case Action::labelkeep:
      keep_if(labels, [&](const Labels::Pair& pair) { return rule.regex.matches(pair.first); });
      break;
    case Action::labelmap:
      map_labels(rule, labels);
      break;
    case Action::lowercase:
      labels.set(rule.target_label, lower_case(joined(rule, labels)));
      break;
    case Action::uppercase:
      labels.set(rule.target_label, upper_case(joined(rule, labels)));
      break;
  }
  return true;
}

}  // namespace

std::optional<Action> relabel_action(std::string_view word) {
  static constexpr std::array<std::pair<std::string_view, Action>, 11> kActions{{
      {"replace", Action::replace},
      {"keep", Action::keep},
      {"drop", Action::drop},
      {"keepequal", Action::keepequal},
      {"dropequal", Action::dropequal},
      {"hashmod", Action::hashmod},
      {"labeldrop", Action::labeldrop},
      {"labelkeep", Action::labelkeep},
      {"labelmap", Action::labelmap},
      {"lowercase", Action::lowercase},
      {"uppercase", Action::uppercase},
  }};
  const auto found = std::ranges::find(kActions, word, &std::pair<std::string_view, Action>::first);
  if (found == kActions.end()) return std::nullopt;
  return found->second;
}

bool relabel(const std::vector<RelabelRule>& rules, Labels& labels) {
  for (const auto& rule : rules) {
    if (!apply(rule, labels)) return false;
  }
  keep_if(labels, [](const Labels::Pair& pair) { return !pair.second.empty(); });
  return true;
}

}  // namespace qw::notify
