#include "daemon/core/net/srv_reply.hpp"

#include <algorithm>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/net/dns_reader.hpp"

namespace qw::net {
namespace {

constexpr std::size_t kHeader = 12;
constexpr unsigned kSrv = 33, kInternet = 1;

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

}  // namespace

Result<SrvReply> read_srv_reply(std::string_view message) {
  DnsReader reader(message);
  reader.skip(4);
  const unsigned questions = reader.uint16();
  const unsigned answers = reader.uint16();
  reader.skip(kHeader - 8);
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
  if (reply.services.empty()) return fail(ErrorKind::unreachable, "no such service");
  std::ranges::sort(reply.services);
  const auto again = std::ranges::unique(reply.services);
  reply.services.erase(again.begin(), again.end());
  return reply;
}

}  // namespace qw::net
