#pragma once
#include <string>

namespace qw {

/// "a, b, c and 2 more", for a detail or a warning.
template <class Names>
std::string name_some(const Names& names, std::size_t most = 5) {
  std::string out;
  std::size_t named = 0;
  for (const auto& name : names) {
    if (named++ == most) return out + " and " + std::to_string(names.size() - most) + " more";
    out.append(out.empty() ? "" : ", ").append(name);
  }
  return out;
}

}  // namespace qw
