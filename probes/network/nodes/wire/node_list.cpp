#include "probes/network/nodes/wire/node_list.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

constexpr std::string_view kNodeListHeader = "quorumwatch-nodes 1\n";
constexpr std::size_t kLongestAddressText = 45;

bool is_address_text(std::string_view text) {
  return !text.empty() && text.size() <= kLongestAddressText &&
         text.find_first_not_of("0123456789abcdef.:") == std::string_view::npos;
}

}  // namespace

std::string print_node_list(const NodeList& list) {
  auto out = std::string(kNodeListHeader) + list.sender + '\n';
  for (const auto& [address, node] : list.addresses) out.append(address).append("\t").append(node) += '\n';
  return out;
}

Result<NodeList> parse_node_list(std::string_view text) {
  if (!text.starts_with(kNodeListHeader) || !text.ends_with('\n'))
    return fail(ErrorKind::protocol, "the response is not a list of nodes");
  text.remove_prefix(kNodeListHeader.size());
  if (text.size() > kMaxNodeListBytes ||
      std::cmp_greater(std::ranges::count(text, '\n'), kMaxNodeAddresses + 1))
    return fail(ErrorKind::too_large, "the response lists too many nodes");
  NodeList out;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    const auto fields = split(text.substr(0, end), '\t');
    text.remove_prefix(end + 1);
    if (out.sender.empty() && !fields.empty() && is_node_name(fields[0])) {
      out.sender = fields[0];
    } else if (!out.sender.empty() && fields.size() >= 2 && is_address_text(fields[0]) &&
               is_node_name(fields[1])) {
      out.addresses.push_back({.address = std::string(fields[0]), .node = std::string(fields[1])});
    } else {
      return fail(ErrorKind::protocol, "the list of nodes has an invalid line");
    }
  }
  if (out.sender.empty()) return fail(ErrorKind::protocol, "the list of nodes does not name its sender");
  return out;
}

}  // namespace qw::wire
