#include "daemon/core/base/node_name.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/log.hpp"

namespace qw {

bool is_node_name(std::string_view text) {
  constexpr std::size_t kLongestNodeName = 253;
  return !text.empty() && text.size() <= kLongestNodeName && std::ranges::all_of(text, [](char c) {
    return is_alphanumeric(c) || c == '.' || c == '-' || c == '_';
  });
}

const std::string& node_name() {
  static const std::string kName = [] {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the daemon never changes its environment
    const char* const set = std::getenv("QUORUMWATCH_NODE");
    const std::string_view value = set != nullptr ? set : "";
    if (value.empty() || is_node_name(value)) return std::string(value);
    log::warning("QUORUMWATCH_NODE is ignored, because it is not a host name");
    return std::string();
  }();
  return kName;
}

std::string machine_name() {
  if (!node_name().empty()) return node_name();
  std::array<char, 256> buffer{};
  if (gethostname(buffer.data(), buffer.size() - 1) != 0) return "";
  const std::string_view name = buffer.data();
  return is_node_name(name) && name != "localhost" ? std::string(name) : "";
}

}  // namespace qw
