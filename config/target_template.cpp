#include "config/target_template.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <set>
#include <utility>

#include "config/pod_source.hpp"
#include "config/problems.hpp"
#include "daemon/core/base/kubernetes_names.hpp"

namespace qw::config {
namespace {

/// Stands in for the label value while a template is checked.
constexpr std::string_view kSampleGroup = "GROUP";

/// Null if `mapping` is null or has no such key.
const Node* child(const Node* mapping, std::string_view key) {
  if (mapping == nullptr) return nullptr;
  const auto found = std::ranges::find(mapping->entries, key, &Entry::key);
  return found == mapping->entries.end() ? nullptr : found->value;
}

std::string with_group(std::string_view text, std::string_view value) {
  std::string out;
  for (auto at = text.find(kGroupPlaceholder); at != std::string_view::npos;
       at = text.find(kGroupPlaceholder)) {
    out.append(text.substr(0, at)).append(value);
    text.remove_prefix(at + kGroupPlaceholder.size());
  }
  return out.append(text);
}

/// The name of the template's targets, with the placeholder.
std::string_view name_pattern(const Node* entry) {
  const Node* name = child(entry, "name");
  return name != nullptr && name->text.contains(kGroupPlaceholder) ? name->text : kGroupPlaceholder;
}

/// Replaces the placeholder in parsed values, so that a label value can never add a key. Nodes without a
/// placeholder are shared with the template.
class Substitution {
 public:
  explicit Substitution(std::string_view value) : value_(value) {}

  const Node* apply(const Node* node) {
    Node copy = *node;
    bool changed = node->text.contains(kGroupPlaceholder);
    if (changed) copy.text = with_group(node->text, value_);
    const auto descend = [&](const Node*& inner) {
      const Node* before = std::exchange(inner, apply(inner));
      changed = changed || inner != before;
    };
    for (auto& item : copy.items) descend(item);
    for (auto& entry : copy.entries) {
      // The Pods are selected before any group is known.
      if (entry.key != "kubernetes") descend(entry.value);
    }
    return changed ? &nodes->emplace_back(std::move(copy)) : node;
  }

  const Node* renamed(const Node* entry, const std::string& name) {
    Node& copy = nodes->emplace_back(*entry);
    for (auto& child : copy.entries) {
      if (child.key != "name") continue;
      Node& scalar = nodes->emplace_back(*child.value);
      scalar.text = name;
      child.value = &scalar;
    }
    return &copy;
  }

  std::shared_ptr<std::deque<Node>> nodes = std::make_shared<std::deque<Node>>();

 private:
  std::string_view value_;
};

void check_all_grouped(Reading& reading, const TargetConfig& target, const TargetDefinition& definition) {
  for (const auto& sources : target.sources) {
    if (!sources.kubernetes) continue;
    const Node* mapping = child(child(definition.node, sources.key), "kubernetes");
    if (mapping == nullptr || child(mapping, "group_by") != nullptr) continue;
    reading.problems.add(mapping->place, join_path(definition.path, sources.key + ".kubernetes"),
                         "needs 'group_by', because another list of this target has it");
  }
}

}  // namespace

bool is_template(const Node& entry) {
  return std::ranges::any_of(entry.entries, [](const Entry& field) {
    const Node* label = child(child(field.value, "kubernetes"), "group_by");
    return label != nullptr && !label->text.empty();
  });
}

std::optional<TargetConfig> read_template(Reading& reading, TargetDefinition definition) {
  Substitution substitution(kSampleGroup);
  auto sample = definition;
  sample.node = substitution.apply(definition.node);
  sample.substituted = substitution.nodes;
  for (const Node& node : *substitution.nodes) reading.per_group.insert(&node);
  auto target = read_target(reading, std::move(sample));
  reading.per_group.clear();
  definition.files_per_group = std::exchange(reading.skipped_file, false);
  if (!target) return target;
  check_all_grouped(reading, *target, definition);
  if (const Node* name = child(definition.node, "name")) target->common.name = with_group(name->text, "*");
  std::erase_if(target->common.labels, [labels = child(definition.node, "labels")](const auto& label) {
    const Node* value = child(labels, label.first);
    return value != nullptr && value->text.contains(kGroupPlaceholder);
  });
  target->read_with = nullptr;
  target->definition = std::make_shared<const TargetDefinition>(std::move(definition));
  return target;
}

bool has_files_per_group(const TargetConfig& entry) {
  return entry.definition->files_per_group;
}

GroupTarget read_group(const TargetConfig& from, const std::string& value) {
  GroupTarget out;
  if (!kubernetes::is_label_value(value)) {
    out.problem = fmt::format("{} is not a valid label value", quote(value));
    return out;
  }
  auto definition = *from.definition;
  Substitution substitution(value);
  definition.node = substitution.renamed(substitution.apply(definition.node),
                                         with_group(name_pattern(definition.node), value));
  definition.substituted = substitution.nodes;
  Reading reading(definition.file);
  reading.paths_are_public = true;
  out.target = read_target(reading, std::move(definition));
  if (out.target) out.target->group = value;
  out.files = std::move(reading.files);
  for (const auto& problem : reading.problems.take())
    out.problem += (out.problem.empty() ? "" : "; ") + problem.print();
  return out;
}

std::optional<std::string> group_named(const TargetConfig& from, std::string_view name) {
  const auto pattern = name_pattern(from.definition->node);
  const auto start = pattern.find(kGroupPlaceholder);
  for (std::size_t size = 1; start + size <= name.size(); ++size) {
    const auto value = name.substr(start, size);
    if (kubernetes::is_label_value(value) && with_group(pattern, value) == name) return std::string(value);
  }
  return std::nullopt;
}

}  // namespace qw::config
