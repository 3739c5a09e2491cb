#include "config/standard_target.hpp"

#include <algorithm>

#include "daemon/core/base/letters.hpp"

namespace qw::config {

StandardTarget::StandardTarget(const Node* typed, std::span<const Kind> kinds) : node_(typed) {
  if (typed == nullptr) return;
  const auto system = std::ranges::find(typed->entries, "system", &Entry::key);
  if (system == typed->entries.end()) return;
  const auto name = lower_case(system->value->text);
  for (const Kind& kind : kinds) {
    const auto alias = std::ranges::find(kind.aliases, name, &SystemAlias::name);
    if (alias != kind.aliases.end()) {
      rewrite(*system, kind, alias->preset);
    } else if (kind.system == name && name != system->value->text) {
      rewrite(*system, kind, "");
    }
  }
}

void StandardTarget::rewrite(const Entry& system, const Kind& kind, std::string_view preset) {
  Node& name = nodes_.emplace_back(*system.value);
  name.text = kind.system;
  Node& target = nodes_.emplace_back(*node_);
  std::ranges::find(target.entries, "system", &Entry::key)->value = &name;
  node_ = &target;
  Document defaults;
  Problems problems("");
  if (preset.empty() || !parse_document(preset, defaults, problems) || defaults.root() == nullptr) return;
  for (const Entry& entry : defaults.root()->entries) {
    if (std::ranges::find(target.entries, entry.key, &Entry::key) != target.entries.end()) continue;
    target.entries.push_back(
        {.key = entry.key, .place = system.place, .value = copy_to(system.place, *entry.value)});
  }
}

/// A problem with a key of the preset is reported at the line that selected it.
const Node* StandardTarget::copy_to(Place place, const Node& from) {
  Node& copy = nodes_.emplace_back(from);
  copy.place = place;
  for (auto& item : copy.items) item = copy_to(place, *item);
  for (auto& entry : copy.entries) {
    entry.place = place;
    entry.value = copy_to(place, *entry.value);
  }
  return &copy;
}

}  // namespace qw::config
