#include "probes/systems/dns/dns_queries.hpp"

#include <algorithm>
#include <optional>

#include "daemon/core/base/random.hpp"
#include "daemon/core/net/address_reply.hpp"
#include "daemon/core/net/udp.hpp"

namespace qw::probes {
namespace {

/// Two polls miss a record with a tenth of the weight once in 1,000 times.
constexpr int kMaxRepeats = 32;
/// Each round records the answers again.
constexpr std::size_t kMaxAddresses = 256;

using NameAnswers = std::vector<Result<NameAnswer>>;

std::string_view as_chars(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

Task<Result<net::AddressReply>> query_over_tcp(net::Net& net, net::HostPort server,
                                               net::AddressQuestion question, SteadyTime deadline) {
  const auto stream = co_await net::Stream::connect(net, std::move(server), nullptr, deadline);
  if (!stream) co_return std::unexpected(stream.error());
  auto request = question.write();
  request.insert(0, std::string{static_cast<char>(request.size() >> 8U), static_cast<char>(request.size())});
  const auto written = co_await (*stream)->write(request, deadline);
  if (!written) co_return std::unexpected(written.error());
  const auto length = co_await net::read_exactly(**stream, 2, deadline);
  if (!length) co_return std::unexpected(length.error());
  const auto size =
      std::size_t{static_cast<unsigned char>((*length)[0])} << 8U | static_cast<unsigned char>((*length)[1]);
  const auto message = co_await net::read_exactly(**stream, size, deadline);
  if (!message) co_return std::unexpected(message.error());
  co_return net::read_address_reply(*message, question);
}

Task<Result<net::AddressReply>> query_server(const ProbeContext& context, NameServer server, std::string name,
                                             net::DnsType type, SteadyTime deadline) {
  const auto addresses = co_await context.net.resolver().resolve(server.address.host, deadline);
  if (!addresses) co_return std::unexpected(addresses.error());

  const net::AddressQuestion question{static_cast<std::uint16_t>(random_number()), std::move(name), type,
                                      !server.authoritative};
  const auto text = question.write();
  const auto bytes = std::as_bytes(std::span(text));
  const net::UdpQuestion packet{.to = {addresses->front(), server.address.port},
                                .bytes = {bytes.begin(), bytes.end()},
                                .largest_answer = 1500,
                                .is_answer = [&question](std::span<const std::byte> reply) {
                                  return question.is_answered_by(as_chars(reply));
                                }};

  const auto now = context.clock.steady();
  auto answer = co_await net::ask_udp(context.net.executor(), packet, now + (deadline - now) / 2);
  if (!answer) answer = co_await net::ask_udp(context.net.executor(), packet, deadline);
  if (!answer) co_return std::unexpected(answer.error());
  auto reply = net::read_address_reply(as_chars(answer->bytes), question);
  if (!net::is_truncated(as_chars(answer->bytes))) co_return reply;

  const net::HostPort same_server{addresses->front().to_string(), server.address.port};
  auto whole = co_await query_over_tcp(context.net, same_server, question, deadline);
  if (whole) co_return whole;
  // Clients use a partial answer too.
  if (reply && !reply->addresses.empty()) co_return reply;
  co_return std::unexpected(
      whole.error().within("the UDP response is truncated, and the retry over TCP failed"));
}

bool has_record(const NameAnswer& answer, const NameRecord& record) {
  return std::ranges::any_of(answer.records, [&record](const NameRecord& candidate) {
    return candidate.type == record.type && candidate.value == record.value;
  });
}

void add_records(const net::AddressReply& reply, NameAnswer& into) {
  const auto add = [&into](NameRecord record) {
    const auto count = std::ranges::count(into.records, record.type, &NameRecord::type);
    if (static_cast<std::size_t>(count) < kMaxAddresses && !has_record(into, record))
      into.records.push_back(std::move(record));
  };
  for (const auto& address : reply.addresses) add(address_record(asio::ip::make_address(address)));
  if (!reply.alias.empty()) add({NameRecordType::alias, reply.alias});
  into.longest_ttl = std::max(into.longest_ttl, reply.longest_ttl.value_or(Nanoseconds{}));
  into.address_ttl = std::max(into.address_ttl, reply.address_ttl);
}

Task<Result<NameAnswer>> query_addresses(const ProbeContext& context, NameServer server, std::string name,
                                         SteadyTime deadline) {
  const auto sent = context.clock.steady();
  std::vector<Task<Result<net::AddressReply>>> tasks;
  for (const auto type : {net::DnsType::a, net::DnsType::aaaa})
    tasks.push_back(query_server(context, server, name, type, deadline));
  const auto replies = co_await async::all(std::move(tasks));
  const auto& four = replies[0];
  if (!four) co_return std::unexpected(four.error().within(name));
  // Some servers reject a type of which they have no record, but silence may hide the name's only address.
  if (!replies[1] && replies[1].error().kind() != ErrorKind::rejected && four->exists && !four->shortest_ttl)
    co_return std::unexpected(replies[1].error().within(name));
  const auto six = replies[1].value_or(net::AddressReply());
  NameAnswer out{.member = server.address.print(),
                 .asked = {sent, context.clock.steady()},
                 .name = std::move(name),
                 .authoritative = server.authoritative,
                 .exists = four->exists,
                 .shortest_ttl = four->shortest_ttl.value_or(six.shortest_ttl.value_or(Nanoseconds{}))};
  add_records(*four, out);
  add_records(six, out);
  co_return out;
}

/// The query that may reveal a record that another server returned, if `own` has none in common with it.
std::optional<net::DnsType> disputed_type(const NameAnswer& own, const NameAnswers& all) {
  for (const auto type : {NameRecordType::ipv4, NameRecordType::ipv6, NameRecordType::alias}) {
    const auto has_type = [type](const NameAnswer& answer) {
      return std::ranges::count(answer.records, type, &NameRecord::type) > 0;
    };
    const auto is_shared = [&](const NameRecord& record) {
      return record.type == type && has_record(own, record);
    };
    for (const auto& other : all) {
      if (other && has_type(own) && has_type(*other) && std::ranges::none_of(other->records, is_shared))
        return type == NameRecordType::ipv6 ? net::DnsType::aaaa : net::DnsType::a;
    }
  }
  return std::nullopt;
}

/// Whether another authoritative server has a record that `own` lacks, or the reverse.
bool differs_from_peer(const NameAnswer& own, const NameAnswers& all) {
  return std::ranges::any_of(all, [&own](const Result<NameAnswer>& other) {
    return other && other->authoritative &&
           (other->records.size() != own.records.size() ||
            !std::ranges::all_of(other->records,
                                 [&own](const NameRecord& record) { return has_record(own, record); }));
  });
}

/// Adds to the answer of an authoritative server. `first` are the answers of all servers so far.
Task<bool> query_further(const ProbeContext& context, NameServer server, const NameAnswers& first,
                         NameAnswer& answer, SteadyTime deadline) {
  if (differs_from_peer(answer, first)) {
    // The query for a CNAME's own SOA record would be answered for its target.
    const bool is_alias = std::ranges::count(answer.records, NameRecordType::alias, &NameRecord::type) > 0;
    const auto inside_zone = answer.name.substr(is_alias ? answer.name.find('.') + 1 : 0);
    const auto now = context.clock.steady();
    const auto soa =
        co_await query_server(context, server, inside_zone, net::DnsType::soa, now + (deadline - now) / 2);
    if (soa) {
      answer.zone = soa->zone;
      answer.serial = soa->serial;
    }
  }
  for (int repeats = 0; repeats < kMaxRepeats; ++repeats) {
    const auto type = disputed_type(answer, first);
    if (!type) break;
    const auto reply = co_await query_server(context, server, answer.name, *type, deadline);
    if (!reply) co_return false;
    add_records(*reply, answer);
  }
  co_return true;
}

}  // namespace

NameRecord address_record(const asio::ip::address& address) {
  if (!address.is_v4()) return {NameRecordType::ipv6, address.to_string()};
  const auto bytes = address.to_v4().to_bytes();
  return {NameRecordType::ipv4, address.to_string(),
          bytes[0] == 10 || (bytes[0] == 172 && bytes[1] / 16 == 1) || (bytes[0] == 192 && bytes[1] == 168)};
}

Task<NameAnswers> query_name(const ProbeContext& context, const std::vector<NameServer>& servers,
                             std::string name, bool compare, SteadyTime deadline) {
  compare = compare && std::ranges::any_of(servers, &NameServer::authoritative);
  // A server that does not respond must leave time for the further queries.
  const auto first_deadline = compare ? deadline - (deadline - context.clock.steady()) / 3 : deadline;
  std::vector<Task<Result<NameAnswer>>> tasks;
  tasks.reserve(servers.size());
  for (const auto& server : servers) tasks.push_back(query_addresses(context, server, name, first_deadline));
  const auto first = co_await async::all(std::move(tasks));
  auto out = first;
  std::vector<Task<bool>> further;
  for (std::size_t i = 0; compare && i < servers.size(); ++i) {
    auto& answer = out[i];
    if (servers[i].authoritative && answer)
      further.push_back(query_further(context, servers[i], first, *answer, deadline));
  }
  co_await async::all(std::move(further));
  co_return out;
}

}  // namespace qw::probes
