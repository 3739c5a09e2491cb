#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace qw::net {

/// Reads on from a place in a DNS message. The first thing that is wrong ends it: from then on every read
/// gives zero or nothing.
class DnsReader {
 public:
  explicit DnsReader(std::string_view message) : message_(message) {}

  std::size_t at() const { return at_; }
  bool broken() const { return broken_; }
  void skip(std::size_t count) {
    if (count > message_.size() - at_) broken_ = true;
    at_ = broken_ ? message_.size() : at_ + count;
  }
  unsigned uint16() {
    const auto from = at_;
    skip(2);
    return broken_ ? 0 : static_cast<unsigned>(byte(from) << 8 | byte(from + 1));
  }
  std::uint32_t uint32() {
    const std::uint32_t high = uint16();
    return high << 16 | uint16();
  }
  /// Without the last dot; "" is the root.
  std::string name();

 private:
  unsigned byte(std::size_t at) const { return static_cast<unsigned char>(message_[at]); }
  std::string_view message_;
  std::size_t at_ = 0;
  bool broken_ = false;
};

}  // namespace qw::net
