#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/pattern.hpp"

/// What the text of a regular expression shows without any name to try it on.
namespace qw::settings {

/// If a pattern looks like a glob, the regular expression that was probably meant: "nightly-.*" for
/// "nightly-*". Otherwise nothing.
std::optional<std::string> regex_for_glob(std::string_view text);

/// A pattern that is compared with other patterns.
class NamePattern {
 public:
  explicit NamePattern(Pattern pattern);

  /// True only if this pattern certainly matches every name that `other` matches. Names are never empty.
  bool covers(const NamePattern& other) const;

 private:
  Pattern pattern_;
  /// The alternatives as ASCII characters and the two wildcards. Empty if the pattern has any other syntax.
  std::vector<std::string> alternatives_;
};

}  // namespace qw::settings
