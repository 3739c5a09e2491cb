#pragma once
#include <optional>
#include <set>
#include <string>
#include "daemon/base/error.hpp"
#include "daemon/base/time.hpp"

/// Questions for addresses to one name server, past every cache of ours.
namespace qw::net {

struct AddressQuestion {
  std::uint16_t id = 0;
  std::string name;  ///< in lower case, without the last dot; its labels have 1 to 63 bytes
  bool ipv6 = false, recursive = true;

  std::string write() const;
  /// Whether the message is a reply with its id.
  bool is_answered_by(std::string_view message) const;
};

struct AddressReply {
  std::set<std::string> addresses;  ///< none: there is no such name, or no address of this family
  std::string alias;                ///< where the name's own CNAME points
  /// Of the records of the whole chain; nothing: there are none.
  std::optional<Nanoseconds> shortest_ttl, longest_ttl;
};
/// Errors: rejected (REFUSED, SERVFAIL, a referral), too_large (it needs TCP), protocol.
Result<AddressReply> read_address_reply(std::string_view message, const AddressQuestion& question);

}  // namespace qw::net
