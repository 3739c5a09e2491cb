#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"

namespace qw {

/// A regular expression in the syntax that Go and Prometheus use (RE2), compiled once and shared by its
/// copies.
class Pattern {
 public:
  /// Errors: config, saying what is wrong with it. `.` matches line breaks too, as in Prometheus 3.
  static Result<Pattern> compile(std::string_view text);

  const std::string& text() const;
  /// The number of capturing groups.
  std::size_t groups() const;
  /// The size of its program, with which the time to compile it grows.
  std::size_t instructions() const;
  /// Whether it matches the whole of `value`, as in every matcher of Prometheus.
  bool matches(std::string_view value) const;
  /// Whether it matches somewhere in `value`.
  bool found_in(std::string_view value) const;
  /// Where it matches the whole of `value`: `replacement` with $1, ${1}, $name and $$ as Go's regexp.Expand
  /// has them; unknown groups are empty. A result that is longer than `max_bytes` is incomplete.
  std::optional<std::string> expand(std::string_view value, std::string_view replacement,
                                    std::size_t max_bytes = SIZE_MAX) const;
  /// `value` with every match replaced, as Go's ReplaceAllString. `max_bytes` is as in expand().
  std::string replace_all(std::string_view value, std::string_view replacement,
                          std::size_t max_bytes = SIZE_MAX) const;

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace qw
