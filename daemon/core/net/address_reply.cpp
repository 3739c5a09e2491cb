#include "daemon/core/net/address_reply.hpp"

#include <arpa/inet.h>
#include <algorithm>
#include <array>
#include <utility>
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/dns_reader.hpp"

namespace qw::net {
namespace {

constexpr unsigned kTypeCname = 5, kTypeOpt = 41;
constexpr unsigned kServerFailure = 2, kNoSuchName = 3, kRefused = 5;
constexpr unsigned kIsReply = 0x8000, kIsAuthoritative = 0x400, kIsCut = 0x200, kWantsRecursion = 0x100,
                   kHasRecursion = 0x80;

void append_numbers(std::string& out, std::initializer_list<unsigned> numbers) {
  for (const auto number : numbers) out += {static_cast<char>(number >> 8U), static_cast<char>(number)};
}

Result<void> check_flags(unsigned flags, unsigned answers) {
  const auto code = flags & 0xfU;
  if (code == kRefused)
    return fail(ErrorKind::rejected,
                "REFUSED: the name server rejects queries from this host or for this name", "REFUSED");
  if (code == kServerFailure) return fail(ErrorKind::rejected, "SERVFAIL", "SERVFAIL");
  if (code != 0 && code != kNoSuchName)
    return fail(ErrorKind::rejected, "error " + std::to_string(code), "RCODE_" + std::to_string(code));
  if (answers > 0) return {};
  if ((flags & kIsCut) != 0)
    return fail(ErrorKind::too_large, "the DNS response is truncated (too large for UDP)");
  if ((flags & (kIsAuthoritative | kHasRecursion)) == 0)
    return fail(ErrorKind::rejected, "the name server returned a referral instead of an answer");
  return {};
}

void read_soa(DnsReader data, const std::string& zone, const std::string& name, AddressReply& into) {
  // After a CNAME, the record may be that of another zone.
  if (name != zone && !name.ends_with("." + zone)) return;
  const auto primary = data.name();
  data.name();  // the administrator's mailbox
  const auto serial = data.uint32();
  if (data.broken()) return;
  // Two providers of one zone have unrelated serials.
  into.zone = sanitize(zone + " " + primary, 511);
  into.serial = serial;
}

}  // namespace

std::string AddressQuestion::write() const {
  std::string out;
  append_numbers(out, {id, recursive ? kWantsRecursion : 0, 1, 0, 0, 1});
  for (const auto label : split(name, '.')) out.append(1, static_cast<char>(label.size())).append(label);
  out += '\0';
  append_numbers(out, {std::to_underlying(type), 1});
  out += '\0';
  append_numbers(out, {kTypeOpt, 1232, 0, 0, 0});  // EDNS (RFC 6891): the largest response, in bytes
  return out;
}

bool AddressQuestion::is_answered_by(std::string_view message) const {
  DnsReader reader(message);
  return reader.uint16() == id && (reader.uint16() & kIsReply) != 0;
}

bool is_truncated(std::string_view message) {
  DnsReader reader(message);
  reader.skip(2);
  return (reader.uint16() & kIsCut) != 0;
}

Result<AddressReply> read_address_reply(std::string_view message, const AddressQuestion& question) {
  DnsReader reader(message);
  reader.skip(2);
  const auto flags = reader.uint16(), questions = reader.uint16(), answers = reader.uint16();
  if (const auto good = check_flags(flags, answers); !good) return std::unexpected(good.error());
  const auto authorities = reader.uint16();
  reader.skip(2);
  if (questions != 1 || lower_case(reader.name()) != question.name)
    return fail(ErrorKind::protocol, "the DNS response does not match the query");
  reader.skip(4);

  AddressReply out;
  out.exists = (flags & 0xfU) != kNoSuchName;
  const bool ipv6 = question.type == DnsType::aaaa, soa = question.type == DnsType::soa;
  // Below the apex of a zone, its SOA record is in the authority section.
  for (unsigned i = 0; i < answers + (soa ? authorities : 0); ++i) {
    const auto owner = lower_case(reader.name());
    const auto type = reader.uint16();
    reader.skip(2);
    const auto raw_ttl = reader.uint32(), length = reader.uint16();
    auto data = reader;
    reader.skip(length);
    if (reader.broken()) return fail(ErrorKind::protocol, "malformed DNS message");

    const Nanoseconds ttl = std::chrono::seconds(raw_ttl > 0x7fffffff ? 0 : raw_ttl);  // RFC 2181 8
    const bool is_requested = type == std::to_underlying(question.type);
    if (soa) {
      if (is_requested) read_soa(data, owner, question.name, out);
      continue;
    }
    if (is_requested && length == (ipv6 ? 16 : 4)) {
      std::array<char, INET6_ADDRSTRLEN> text{};
      out.addresses.insert(
          ::inet_ntop(ipv6 ? AF_INET6 : AF_INET, &message[data.at()], text.data(), text.size()));
      out.address_ttl = std::max(ttl, out.address_ttl.value_or(ttl));
    } else if (type != kTypeCname) {
      continue;
    } else if (owner == question.name) {
      out.alias = sanitize(lower_case(data.name()), 255);
    }
    out.shortest_ttl = std::min(ttl, out.shortest_ttl.value_or(ttl));
    out.longest_ttl = std::max(ttl, out.longest_ttl.value_or(ttl));
  }
  return out;
}

}  // namespace qw::net
