#pragma once
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

namespace qw {

/// Which names are wanted: those that an `include` pattern matches (all, where there is none) and no
/// `exclude` pattern does. Patterns are RE2 and match the whole name.
class NameFilter {
 public:
  NameFilter() = default;
  /// Errors: config, naming the pattern and what is wrong with it.
  static Result<NameFilter> make(const std::vector<std::string>& include,
                                 const std::vector<std::string>& exclude);

  bool wants(std::string_view name) const;

  /// The `include` patterns that spell out one wanted name, such as `orders.new`.
  std::vector<std::string> plain_names() const;
  /// Whether there are `include` patterns, and all of them are plain names.
  bool has_only_plain_names() const;
  /// The plain names that match none of `names`.
  std::vector<std::string> missing_from(std::vector<std::string> names) const;
  /// Every wanted name starts with one of these, which may be empty. They consist of ASCII letters, digits
  /// and `-_.:/`.
  std::vector<std::string> prefixes() const;

 private:
  struct Patterns;
  std::shared_ptr<const Patterns> patterns_;  // null: everything is wanted
};

}  // namespace qw
