#pragma once
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/net/srv_reply.hpp"

namespace qw::members {

/// A list of EndpointSlices from the Kubernetes API.
struct SliceList {
  std::vector<std::string> names;  ///< the most recently changed slice comes last
  /// Sorted endpoints by the start of their SRV name, such as "_stamp._udp".
  std::map<std::string, std::vector<net::Service>, std::less<>> ports;

  bool has_node(std::string_view node) const;
  void add_endpoints(const SliceList& other);
};

/// Also accepts a list of only the slices' metadata.
Result<SliceList> parse_slice_list(std::string_view body);

}  // namespace qw::members
