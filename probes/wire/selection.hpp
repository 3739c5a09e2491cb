#pragma once
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/base/error.hpp"

/// Values that a configuration picks out of somebody's JSON or out of a page of Prometheus metrics.
namespace qw::wire {

/// Where a value stands. One step of the pointer, or the value of one label, may be "*" for all.
struct Selector {
  std::string pointer = {};  ///< RFC 6901
  std::string metric = {};   ///< in place of a pointer
  std::map<std::string, std::string> labels = {};

  bool empty() const { return pointer.empty() && metric.empty(); }
  std::size_t stars() const;
};

/// What a selector found, as text, by the key or label that stood for its "*"; by "" where it has none.
/// Objects, lists and nulls are no values.
using Selection = std::map<std::string, std::string, std::less<>>;

/// One for each selector, of which the first decides whether `body` is JSON. Errors: protocol, too_large;
/// config, where a metric is ambiguous.
Result<std::vector<Selection>> select_values(std::string_view body, std::span<const Selector> selectors);

}  // namespace qw::wire
