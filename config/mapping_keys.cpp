#include "config/mapping_keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <unordered_map>

#include "config/unicode_space.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/typed_text.hpp"

namespace qw::config {

std::string_view kind_of(const Node& node) {
  switch (node.kind) {
    case Node::Kind::nothing:
      return "nothing";
    case Node::Kind::list:
      return "a list";
    case Node::Kind::mapping:
      return "a mapping";
    case Node::Kind::scalar:
      return node.text.empty() ? "an empty string" : "a string";
  }
  return "nothing";
}

std::string expected(std::string_view what, const Node& got) {
  if (got.kind != Node::Kind::scalar) return fmt::format("expected {}, got {}", what, kind_of(got));
  // The user may have written an address with a password where a list belongs.
  const auto text = got.text.contains('@') ? quote_typed(got.text) : quote(got.text);
  const auto colon = got.text.find(':');
  const bool glued = what == "a mapping" && colon != std::string::npos && colon + 1 < got.text.size() &&
                     got.text[colon + 1] != '/';
  if (find_unicode_space(got.text) != std::string_view::npos)
    return fmt::format("expected {}, got {}, which contains a {}", what, text, kUnicodeSpace);
  return fmt::format("expected {}, got {}{}{}", what, text, got.quoted ? " in quotes" : "",
                     glued ? "; a space is missing after the colon" : "");
}

MappingKeys::MappingKeys(Problems& problems, const Node* node, std::string_view path) : node_(node) {
  if (!node_) return;
  if (node_->kind != Node::Kind::mapping) {
    problems.add(node_->place, path, expected("a mapping", *node_));
    node_ = nullptr;
    return;
  }
  std::unordered_map<std::string_view, std::size_t> lines;
  for (const Entry& entry : node_->entries) {
    const auto [first, is_new] = lines.emplace(entry.key, entry.place.line);
    if (is_new) continue;
    problems.add(entry.place, path,
                 fmt::format("duplicate key {}; first defined on line {}", quote(entry.key), first->second));
  }
}

const Entry* MappingKeys::find(std::string_view key) const {
  if (!node_) return nullptr;
  const auto found = std::ranges::find(node_->entries, key, &Entry::key);
  return found == node_->entries.end() ? nullptr : &*found;
}

const Entry* MappingKeys::declare(std::string_view key) {
  if (std::ranges::find(known_, key) == known_.end()) known_.emplace_back(key);
  return find(key);
}

std::vector<const Entry*> MappingKeys::unknown() const {
  std::vector<const Entry*> out;
  if (!node_) return out;
  for (const Entry& entry : node_->entries) {
    if (std::ranges::find(known_, entry.key) == known_.end()) out.push_back(&entry);
  }
  return out;
}

void MappingKeys::finish(Problems& problems, std::string_view path) const {
  for (const Entry* entry : unknown()) {
    if (problems.full()) return;
    if (find_unicode_space(entry->key) != std::string_view::npos) {
      problems.add(entry->place, path, kUnicodeSpace);
      continue;
    }
    // In braces "password:secret" is one key.
    if (const auto colon = entry->key.find(':'); colon != std::string::npos) {
      problems.add(entry->place, path,
                   fmt::format("a space is missing after {}", quote(entry->key.substr(0, colon + 1))));
      continue;
    }
    const auto fix = entry->key == "failover_time" && path.ends_with(".write_check")
                         ? "move it out of 'write_check', to the target itself"
                         : suggest_fix(entry->key);
    problems.add(entry->place, path, fmt::format("unknown key {}; {}", quote(entry->key), fix));
  }
}

std::string MappingKeys::suggest_fix(std::string_view key) const {
  if (key == "read_check" && std::ranges::count(known_, "system") > 0)
    return "this system has no read check, so remove the key";
  const auto of_file = std::string(key) + "_file";
  if (std::ranges::find(known_, of_file) != known_.end())
    return fmt::format("'{}' takes the path of a file that contains the value", of_file);
  const std::vector<std::string_view> known(known_.begin(), known_.end());
  const auto meant = nearest(key, known);
  return meant ? fmt::format("did you mean '{}'?", *meant)
               : fmt::format("valid keys: {}", fmt::join(known, ", "));
}

}  // namespace qw::config
