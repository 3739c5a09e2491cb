#pragma once
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

/// Selects configured values from a JSON document or a page of Prometheus metrics.
namespace qw::wire {

/// The location of a value. Up to two segments of the pointer, or label values, may be the wildcard "*".
struct Selector {
  std::string pointer = {};  ///< RFC 6901
  std::string metric = {};   ///< in place of a pointer
  std::map<std::string, std::string> labels = {};
  /// The label whose "*" gives the second part of a key. In a pointer, the second "*" does.
  std::string second_label = {};
  /// An object that matches a "*" but lacks the value is selected too, with an empty text.
  bool keeps_keys = false;

  bool empty() const { return pointer.empty() && metric.empty(); }
  std::size_t stars() const;
};

/// Separates the two parts of a key, which contain no control characters themselves.
inline constexpr char kKeySeparator = '\n';
inline constexpr std::size_t kMaxSelected = 4096;

/// The values that a selector found, as text, by the key or label that matched its "*", or by "" if it has
/// none. Objects, lists and nulls are left out.
using Selection = std::map<std::string, std::string, std::less<>>;

/// One result for each selector. The first selector that is set decides whether `body` is JSON, and the call
/// fails only for invalid JSON. Errors: protocol, too_large; config, where a metric is ambiguous.
Result<std::vector<Result<Selection>>> select_each(std::string_view body,
                                                   std::span<const Selector> selectors);
/// As select_each(), but fails if any selector does.
Result<std::vector<Selection>> select_values(std::string_view body, std::span<const Selector> selectors);

}  // namespace qw::wire
