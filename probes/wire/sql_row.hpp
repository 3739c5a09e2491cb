#pragma once
#include <map>
#include <string>
#include <vector>

namespace qw::wire {

/// Values by the names of their columns; NULL is left out.
struct SqlRow {
  std::map<std::string, std::string, std::less<>> values;

  /// Empty where it is NULL, or the server's version has no such column.
  std::string_view operator[](std::string_view column) const {
    const auto found = values.find(column);
    return found == values.end() ? std::string_view() : found->second;
  }
};
using SqlRows = std::vector<SqlRow>;

}  // namespace qw::wire
