#pragma once
#include <boost/asio/ip/address.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::net {

/// One SRV record (RFC 2782): where a service is to be had.
struct Service {
  std::string host;  ///< lower case, without the last dot
  std::uint16_t port = 0;
  std::uint16_t priority = 0;
  std::uint16_t weight = 0;
  std::string node = {};                                 ///< known only to a source other than DNS
  std::vector<boost::asio::ip::address> addresses = {};  ///< of `host`, if the reply includes them
  bool operator==(const Service&) const = default;
};

struct SrvReply {
  std::vector<Service> services;  ///< sorted
  Nanoseconds ttl{};              ///< the least of all
};
/// More than fit into a DNS message.
inline constexpr std::size_t kMaxServices = 4096;

/// The SRV records of a DNS message (RFC 1035 4.1); other records, such as the CNAME before them, are passed
/// over. Errors: unreachable when it has none (a target "." says that there is no such service), too_large
/// when the list is truncated, protocol.
Result<SrvReply> read_srv_reply(std::string_view message);

}  // namespace qw::net
