#pragma once
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

/// Selects configured values from a JSON document or a page of Prometheus metrics.
namespace qw::wire {

/// The location of a value. One segment of the pointer, or the value of one label, may be the wildcard "*".
struct Selector {
  std::string pointer = {};  ///< RFC 6901
  std::string metric = {};   ///< in place of a pointer
  std::map<std::string, std::string> labels = {};

  bool empty() const { return pointer.empty() && metric.empty(); }
  std::size_t stars() const;
};

/// The values that a selector found, as text, by the key or label that matched its "*", or by "" if it has
/// none. Objects, lists and nulls are left out.
using Selection = std::map<std::string, std::string, std::less<>>;

/// One for each selector, of which the first decides whether `body` is JSON. Errors: protocol, too_large;
/// config, where a metric is ambiguous.
Result<std::vector<Selection>> select_values(std::string_view body, std::span<const Selector> selectors);

}  // namespace qw::wire
