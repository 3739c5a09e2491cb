#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "config/document.hpp"

namespace qw::config {

/// "a list"
std::string_view kind_of(const Node& node);
/// "expected a list, got 'x'"
std::string expected(std::string_view what, const Node& got);

/// The keys of one mapping. The constructor reports duplicate keys and a node that is not a mapping. finish()
/// reports the keys that were not declared.
class MappingKeys {
 public:
  /// `node`: what should be a mapping; null where nothing is written.
  MappingKeys(Problems& problems, const Node* node, std::string_view path);

  /// Null where there is no mapping.
  const Node* node() const { return node_; }
  /// Null where the key is not there.
  const Entry* find(std::string_view key) const;
  const Entry* declare(std::string_view key);
  /// The keys that were not declared.
  std::vector<const Entry*> unknown() const;
  void finish(Problems& problems, std::string_view path) const;

 private:
  std::string suggest_fix(std::string_view key) const;

  const Node* node_;
  std::vector<std::string> known_;
};

}  // namespace qw::config
