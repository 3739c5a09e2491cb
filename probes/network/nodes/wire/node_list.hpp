#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

/// The text in which daemons exchange the names of their nodes. docs/http-api.md describes it.
namespace qw::wire {

inline constexpr std::size_t kMaxNodeAddresses = 2048;
inline constexpr std::size_t kMaxNodeListBytes = 1U << 20U;

struct NodeAddress {
  std::string address;
  std::string node;
  bool operator==(const NodeAddress&) const = default;
};

struct NodeList {
  std::string sender;                  ///< the node of the daemon that wrote the list
  std::vector<NodeAddress> addresses;  ///< of the daemons that the sender knows, including its own
  bool operator==(const NodeList&) const = default;
};

std::string print_node_list(const NodeList& list);
Result<NodeList> parse_node_list(std::string_view text);

}  // namespace qw::wire
