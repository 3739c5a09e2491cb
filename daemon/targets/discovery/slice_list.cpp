#include "daemon/targets/discovery/slice_list.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <set>
#include <utility>

#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/core/base/letters.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::members {
namespace {

/// Each port multiplies the number of records.
constexpr std::size_t kMaxSlicePorts = 8;

void read_slice_endpoints(wire::JsonReader& slice, SliceList& into) {
  auto ports = slice.list("ports");
  if (ports.size() > kMaxSlicePorts) return slice.complain("ports", "at most 8 ports");
  for (auto& port : ports) {
    const auto number = port.plain("port");
    if (!std::in_range<std::uint16_t>(number)) return port.complain("port", "a port number");
    auto& services = into.ports[lower_case(fmt::format("_{}._{}", port.name("name"), port.name("protocol")))];
    for (auto& endpoint : slice.list("endpoints")) {
      const auto addresses = endpoint.names("addresses");
      boost::system::error_code invalid;
      const auto address = boost::asio::ip::make_address(addresses.empty() ? "" : addresses.front(), invalid);
      if (invalid) return endpoint.complain("addresses", "an IP address");
      services.push_back({.host = address.to_string(),
                          .port = static_cast<std::uint16_t>(number),
                          .node = endpoint.name("nodeName")});
    }
  }
}

/// An endpoint can be in two slices while it moves.
void sort_endpoints(SliceList& list) {
  for (auto& [port, services] : list.ports) {
    std::ranges::sort(services, {}, &net::Service::host);
    services.erase(std::ranges::unique(services).begin(), services.end());
  }
}

}  // namespace

bool SliceList::has_node(std::string_view node) const {
  return std::ranges::any_of(ports, [node](const auto& port) {
    return std::ranges::find(port.second, node, &net::Service::node) != port.second.end();
  });
}

void SliceList::add_endpoints(const SliceList& other) {
  for (const auto& [port, services] : other.ports)
    std::ranges::copy(services, std::back_inserter(ports[port]));
  sort_endpoints(*this);
}

Result<SliceList> parse_slice_list(std::string_view body) {
  auto reply = wire::JsonReader::of(body, wire::kMaxJsonListBytes);
  const auto kind = reply.text("kind");
  if (kind != "EndpointSliceList" && kind != "PartialObjectMetadataList")
    reply.complain("kind", "EndpointSliceList");

  SliceList list;
  std::set<std::pair<std::uint64_t, std::string>> by_version;
  for (auto& slice : reply.list("items")) {
    auto metadata = slice.inner("metadata");
    const auto name = metadata.text("name");
    if (!kubernetes::is_object_name(name)) metadata.complain("name", "the name of an EndpointSlice");
    by_version.emplace(parse_uint64(metadata.text("resourceVersion")).value_or(0), name);
    read_slice_endpoints(slice, list);
  }
  for (const auto& [version, name] : by_version) list.names.push_back(name);
  sort_endpoints(list);
  return reply.finish(std::move(list));
}

}  // namespace qw::members
