#include "config/written.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "config/document.hpp"
#include "config/files.hpp"
#include "config/standard_target.hpp"
#include "config/target_reader.hpp"
#include "daemon/core/base/letters.hpp"

namespace qw::config {
namespace {

void add_written_key(WrittenTarget& into, const std::string& key, const Node& value) {
  auto& texts = into.keys[key];
  if (value.kind == Node::Kind::scalar) texts.push_back(value.text);
  for (const Node* item : value.items) {
    if (item->kind == Node::Kind::scalar) texts.push_back(item->text);
  }
}

void resolve_written_paths(WrittenTarget& target, const std::string& file) {
  for (auto& [key, texts] : target.keys) {
    if (!key.ends_with("_file") || texts.empty()) continue;
    const auto path =
        key.starts_with("tls.") ? resolve_path(texts.front(), file) : secret_path(texts.front(), file);
    std::error_code error;
    const auto absolute = std::filesystem::absolute(path, error);
    if (!path.empty() && !error) texts.front() = absolute.string();
  }
}

WrittenTarget written(const Node& typed, const std::string& file, std::span<const Kind> kinds) {
  WrittenTarget out;
  const StandardTarget standard(&typed, kinds);
  for (const Entry& entry : standard.node()->entries) {
    if (entry.key == "tls" && lower_case(entry.value->text) == "false") continue;
    add_written_key(out, entry.key, *entry.value);
    for (const Entry& inner : entry.value->entries)
      add_written_key(out, entry.key + "." + inner.key, *inner.value);
  }
  resolve_written_paths(out, file);
  const auto first = [&out](std::string_view key) {
    const auto found = out.keys.find(key);
    return found == out.keys.end() || found->second.empty() ? "" : found->second.front();
  };
  out.system = first("system");
  out.name = first("name");
  return out;
}

}  // namespace

std::vector<WrittenTarget> written_targets(std::string_view text, const std::string& file,
                                           std::span<const Kind> kinds) {
  std::vector<WrittenTarget> out;
  Document document;
  Problems problems("");
  if (!parse_document(text, document, problems) || document.root() == nullptr) return out;
  const auto& entries = document.root()->entries;
  const auto targets = std::ranges::find(entries, "targets", &Entry::key);
  if (targets == entries.end()) return out;
  for (const Node* target : targets->value->items) out.push_back(written(*target, file, kinds));
  return out;
}

WrittenTarget written_target(const TargetDefinition& discovered) {
  return written(*discovered.node, discovered.file, discovered.defaults->kinds);
}

}  // namespace qw::config
