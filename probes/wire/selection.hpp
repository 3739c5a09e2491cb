#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/name_filter.hpp"

/// Selects configured values from a JSON document or a page of Prometheus metrics.
namespace qw::wire {

/// What a selector makes of several values with the same key, such as the partitions of one queue.
enum class Combine : std::uint8_t {
  never,    ///< they are an error
  sum,      ///< unknown if any of them is not a number of 0 or more
  highest,  ///< of those that are numbers of 0 or more, because an idle partition often has none
  worst,    ///< the first one that is not in Selector::accepted, if there is one
};

/// The location of a value. Up to two segments of the pointer, or label values, may be the wildcard "*".
struct Selector {
  std::string pointer = {};  ///< RFC 6901
  std::string metric = {};   ///< in place of a pointer
  std::map<std::string, std::string> labels = {};
  /// The label whose "*" gives the second part of a key. In a pointer, the second "*" does.
  std::string second_label = {};
  /// An object that matches a "*" but lacks the value is selected too, with an empty text.
  bool keeps_keys = false;
  Combine combine = Combine::never;
  std::vector<std::string> accepted = {};
  /// Values with other names are skipped, and do not count towards kMaxSelected. A value without a name is
  /// never skipped.
  NameFilter names = {};
  /// Points to a value's name, with the wildcards of `pointer`. By default, the name is the key's first part.
  std::string name_pointer = {};

  bool empty() const { return pointer.empty() && metric.empty(); }
  std::size_t stars() const;
};

/// Separates the two parts of a key, which contain no control characters themselves.
inline constexpr char kKeySeparator = '\n';
inline constexpr std::size_t kMaxSelected = 4096;

/// The values that a selector found, as text, by the key or label that matched its "*", or by "" if it has
/// none. Objects, lists and nulls are left out.
using Selection = std::map<std::string, std::string, std::less<>>;

/// How far a Selection can be trusted.
struct SelectionStatus {
  /// The selector matched something, even if `names` skipped it, or its "*" found an empty container: an
  /// empty object or list, or a metric that has a TYPE line but no series.
  bool has_listing = false;
  /// Keys may be missing, because of kMaxSelected or a series whose labels cannot be read.
  bool is_partial = false;
  /// too_large, protocol, or config where a metric is ambiguous. An affected key has an empty text.
  std::optional<Error> problem = std::nullopt;
};

struct Selected {
  Selection values = {};
  SelectionStatus status = {};
};

/// One result for each selector. The first selector that is set decides whether `body` is JSON, and the call
/// fails only for invalid JSON.
Result<std::vector<Selected>> select_each(std::string_view body, std::span<const Selector> selectors);
/// As select_each(), but fails if any selector has a problem.
Result<std::vector<Selection>> select_values(std::string_view body, std::span<const Selector> selectors);

/// Combines two values of one key. An empty text is a missing value, which is the result for Combine::never.
std::string combine_values(const Selector& selector, std::string_view first, std::string_view second);
/// Nullopt unless the whole text is a finite number of 0 or more.
std::optional<double> parse_amount(std::string_view text);

}  // namespace qw::wire
