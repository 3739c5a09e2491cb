#include "daemon/core/net/srv_reply.hpp"

#include <algorithm>
#include <tuple>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/net/dns_reader.hpp"

namespace qw::net {
namespace {

constexpr unsigned kIpv4Record = 1, kIpv6Record = 28, kSrv = 33, kInternet = 1;
constexpr unsigned kTruncatedFlag = 0x200;

/// A name as an administrator writes it. Others could not be looked up, nor shown as a label.
bool is_host(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_';
  });
}

/// The record's data, of which the header was read.
void read_service(DnsReader& reader, std::vector<Service>& out) {
  Service service;
  service.priority = static_cast<std::uint16_t>(reader.uint16());
  service.weight = static_cast<std::uint16_t>(reader.uint16());
  service.port = static_cast<std::uint16_t>(reader.uint16());
  service.host = lower_case(reader.name());
  if (reader.broken() || !is_host(service.host) || out.size() == kMaxServices) return;
  out.push_back(std::move(service));
}

/// Reads the records after the answers, and returns whether any was an address of the sorted `services`.
bool read_addresses(DnsReader& reader, unsigned records, std::string_view message,
                    std::vector<Service>& services) {
  bool found = false;
  for (unsigned i = 0; i < records && !reader.broken(); ++i) {
    const auto host = lower_case(reader.name());
    const unsigned type = reader.uint16();
    reader.skip(6);
    const unsigned length = reader.uint16();
    DnsReader data = reader;
    reader.skip(length);
    const bool is_v6 = type == kIpv6Record && length == 16;
    if (reader.broken() || !(is_v6 || (type == kIpv4Record && length == 4))) continue;

    boost::asio::ip::address_v6::bytes_type bytes{};
    std::ranges::copy(message.substr(data.at(), length), bytes.begin());
    boost::asio::ip::address address = boost::asio::ip::address_v6(bytes);
    if (!is_v6) address = boost::asio::ip::address_v4(data.uint32());
    const auto service = std::ranges::lower_bound(services, host, {}, &Service::host);
    if (service == services.end() || service->host != host) continue;
    service->addresses.push_back(address);
    found = true;
  }
  return found;
}

}  // namespace

Result<SrvReply> read_srv_reply(std::string_view message) {
  DnsReader reader(message);
  reader.skip(2);
  const unsigned flags = reader.uint16();
  const unsigned questions = reader.uint16();
  const unsigned answers = reader.uint16();
  const unsigned other_records = reader.uint16() + reader.uint16();
  for (unsigned i = 0; i < questions && !reader.broken(); ++i) {
    (void)reader.name();
    reader.skip(4);
  }
  SrvReply reply{.services = {}, .ttl = std::chrono::hours(24)};
  for (unsigned i = 0; i < answers && !reader.broken(); ++i) {
    (void)reader.name();
    const unsigned type = reader.uint16();
    const unsigned net_class = reader.uint16();
    const auto ttl = reader.uint32();
    const unsigned length = reader.uint16();
    DnsReader data = reader;
    reader.skip(length);
    if (reader.broken() || type != kSrv || net_class != kInternet) continue;
    read_service(data, reply.services);
    if (data.broken() || data.at() != reader.at()) return fail(ErrorKind::protocol, "malformed SRV record");
    // The highest bit says zero (RFC 2181 8).
    reply.ttl = std::min<Nanoseconds>(reply.ttl, std::chrono::seconds(ttl > 0x7fffffff ? 0 : ttl));
  }
  if (reader.broken()) return fail(ErrorKind::protocol, "malformed DNS message");
  std::ranges::sort(reply.services, {}, [](const Service& one) {
    return std::tie(one.host, one.port, one.priority, one.weight);
  });
  const auto again = std::ranges::unique(reply.services);
  reply.services.erase(again.begin(), again.end());
  // CoreDNS also sets the flag if it has only omitted some of the addresses after a complete list.
  const bool has_addresses = read_addresses(reader, other_records, message, reply.services);
  if ((flags & kTruncatedFlag) != 0 && !has_addresses)
    return fail(ErrorKind::too_large,
                "the SRV records do not fit into a DNS message: split the list, or use "
                "--peers.kubernetes-service (Helm: mesh.discovery=api)");
  if (reply.services.empty()) return fail(ErrorKind::unreachable, "no such service");
  return reply;
}

}  // namespace qw::net
