#include "daemon/core/net/dns_reader.hpp"

#include <optional>

namespace qw::net {
namespace {

/// A name has at most 255 bytes (RFC 1035 2.3.4), so more jumps than labels are a loop.
constexpr std::size_t kMaxName = 255;
constexpr int kMaxJumps = 127;

}  // namespace

std::string DnsReader::name() {
  std::string out;
  auto at = at_;
  std::optional<std::size_t> after;  // where it goes on after the first jump
  for (int jumps = 0; !broken_;) {
    if (at >= message_.size()) break;
    const unsigned length = byte(at);
    if (length == 0) {
      at_ = after.value_or(at + 1);
      return out;
    }
    if (length >= 0xc0) {  // a pointer (RFC 1035 4.1.4)
      if (at + 1 >= message_.size() || ++jumps > kMaxJumps) break;
      if (!after) after = at + 2;
      at = (length & 0x3f) << 8 | byte(at + 1);
      continue;
    }
    if (length > 63 || length > message_.size() - at - 1 || out.size() + length + 1 > kMaxName) break;
    if (!out.empty()) out += '.';
    out += message_.substr(at + 1, length);
    at += length + 1;
  }
  broken_ = true;
  return {};
}

}  // namespace qw::net
