#pragma once
#include <cstddef>
#include <string>
#include <vector>

namespace qw::discover {

/// Puts together what shares a key, directly or through others: lists of indexes, in the order of their
/// first.
std::vector<std::vector<std::size_t>> group(const std::vector<std::vector<std::string>>& keys);

/// The same as the servers themselves, whose keys these are. They must stay where they are.
template <class Server>
std::vector<std::vector<const Server*>> group(const std::vector<Server>& servers,
                                              const std::vector<std::vector<std::string>>& keys) {
  std::vector<std::vector<const Server*>> out;
  for (const auto& indexes : group(keys)) {
    auto& members = out.emplace_back();
    for (const auto i : indexes) members.push_back(&servers[i]);
  }
  return out;
}

}  // namespace qw::discover
