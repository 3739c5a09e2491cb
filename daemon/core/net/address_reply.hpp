#pragma once
#include <optional>
#include <set>
#include <string>
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// Questions for addresses to one name server, past every cache of ours.
namespace qw::net {

enum class DnsType : std::uint8_t { a = 1, soa = 6, aaaa = 28 };

struct AddressQuestion {
  std::uint16_t id = 0;
  std::string name;  ///< in lower case, without the last dot; its labels have 1 to 63 bytes
  DnsType type = DnsType::a;
  bool recursive = true;

  std::string write() const;
  /// Whether the message is a reply with its id.
  bool is_answered_by(std::string_view message) const;
};

struct AddressReply {
  std::set<std::string> addresses;  ///< none: there is no such name, or no address of this family
  std::string alias;                ///< where the name's own CNAME points
  /// Of the records of the whole chain; nothing: there are none.
  std::optional<Nanoseconds> shortest_ttl, longest_ttl;
  std::optional<Nanoseconds> address_ttl;
  bool exists = true;  ///< false: NXDOMAIN
  /// The reply to an SOA query: the zone that contains the name with its primary server, and the serial.
  std::string zone;
  std::optional<std::uint32_t> serial;
};
/// Whether the query has to be repeated over TCP.
bool is_truncated(std::string_view message);
/// Errors: rejected (REFUSED, SERVFAIL, a referral), too_large (it needs TCP), protocol.
Result<AddressReply> read_address_reply(std::string_view message, const AddressQuestion& question);

}  // namespace qw::net
