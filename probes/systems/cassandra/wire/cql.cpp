#include "probes/systems/cassandra/wire/cql.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <array>
#include <utility>
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/kafka_reader.hpp"
#include "probes/wire/known_phrases.hpp"

namespace qw::wire::cql {
namespace {

/// Kafka's classic encoding has the same numbers, strings and bytes.
using BigEndian = kafka::Reader;

enum class ColumnType : std::uint8_t {
  bigint = 2,
  integer = 9,
  timestamp = 11,
  uuid = 12,
  inet = 16,
  list = 32
};
constexpr std::size_t kMaxCells = 100'000;

std::string sized(std::string_view bytes) {
  std::string out;
  for (const unsigned shift : {24U, 16U, 8U, 0U}) out += static_cast<char>(bytes.size() >> shift);
  return out.append(bytes);
}

std::string framed(Opcode opcode, std::string_view body) {
  return std::string{4, 0, 0, 0, static_cast<char>(opcode)} + sized(body);
}

std::string print_cell(ColumnType type, std::string_view bytes) {
  BigEndian in(bytes, false);
  if (type == ColumnType::bigint || type == ColumnType::timestamp) return std::to_string(in.int64());
  if (type == ColumnType::integer) return std::to_string(in.int32());
  if (type == ColumnType::uuid) return kafka::print(in.uuid());
  if (type != ColumnType::inet || (bytes.size() != 4 && bytes.size() != 16)) return std::string(bytes);
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, &bytes.front(), text.data(), text.size());
}

SqlRows read_rows(BigEndian& in) {
  constexpr std::int32_t kOneTable = 1;
  if (in.int32() != kOneTable) in.refuse("the result is paged or has no column metadata");
  std::vector<std::pair<std::string_view, ColumnType>> columns(in.array(4));
  in.skip_text();  // keyspace
  in.skip_text();  // table
  for (auto& [name, type] : columns) {
    name = in.text().substr(0, 64);
    const auto number = in.uint16();
    if (number == 0 || number >= std::to_underlying(ColumnType::list))
      in.refuse("a column has an unexpected type");
    type = static_cast<ColumnType>(number);
  }
  SqlRows rows(in.array(std::max<std::size_t>(1, 4 * columns.size())));
  for (auto& row : rows) {
    for (const auto& [name, type] : columns) {
      if (const auto bytes = in.bytes(); !bytes.empty()) row.values.emplace(name, print_cell(type, bytes));
    }
  }
  return rows;
}

/// Only the errors of the protocol, the login and the permissions cannot quote a partition key or a value.
std::string describe_cql_error(std::string_view code, std::string_view text, const Secret& password) {
  constexpr std::string_view kProtocolError = "0x000a";
  if (code == kProtocolError || code == kBadCredentials || code == kUnauthorized)
    return mask_secrets(text, password);
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"0x0000", "server error"},           {"0x1000", "too few replicas are alive"},
      {"0x1001", "the node is overloaded"}, {"0x1002", "the node is bootstrapping"},
      {"0x1100", "write timeout"},          {"0x1200", "read timeout"},
      {"0x1300", "read failure"},           {"0x1500", "write failure"},
      {"0x2000", "syntax error"},           {"0x2200", "invalid request"}};
  constexpr std::string_view kPhrases[] = {"Keyspace quorumwatch does not exist",
                                           "keyspace quorumwatch does not exist",
                                           "does not exist",
                                           "unconfigured table",
                                           "Undefined column name",
                                           "disk usage exceeds failure threshold",
                                           "Guardrail",
                                           "No space left on device"};
  const auto* const name = std::ranges::find(kNames, code, [](const auto& entry) { return entry.first; });
  return with_known_phrase(std::string(name == std::end(kNames) ? "error" : name->second), text, kPhrases);
}

}  // namespace

std::string write_startup() {
  return framed(Opcode::startup,
                std::string{0, 1} + sized("CQL_VERSION").substr(2) + sized("3.0.0").substr(2));
}

std::string write_login(std::string_view username, std::string_view password) {
  return framed(Opcode::auth_response, sized(fmt::format("{0}{1}{0}{2}", '\0', username, password)));
}

std::string write_query(std::string_view statement, Consistency consistency) {
  return framed(Opcode::query, sized(statement) + std::string{0, static_cast<char>(consistency), 0});
}

Result<Head> read_head(std::string_view head) {
  constexpr int kWarns = 8;
  if (head.size() != kHeadBytes || head[0] != '\x84')
    return fail(ErrorKind::protocol,
                "the reply is not CQL protocol version 4: check that this is the native transport port, and "
                "whether it requires 'tls'");
  const auto bytes = static_cast<std::uint32_t>(BigEndian(head.substr(5), false).int32());
  if (bytes > 1U << 20U) return fail(ErrorKind::too_large, "the reply exceeds 1 MiB");
  return Head{static_cast<Opcode>(head[4]), (head[1] & kWarns) != 0, bytes};
}

Result<SqlRows> read_body(const Head& head, std::string_view body, const Secret& password) {
  constexpr std::int32_t kRows = 2;
  BigEndian in(body, false, kMaxCells);
  for (int warnings = head.warns ? in.uint16() : 0; warnings > 0; --warnings) in.skip_text();
  if (head.opcode == Opcode::error) {
    const auto code = fmt::format("{:#06x}", in.int32());
    const auto text = in.text();
    const bool outage = (code == kBadCredentials && text.contains("Unable to perform authentication")) ||
                        (code == kUnauthorized && text.contains("Unable to perform authorization"));
    return fail(ErrorKind::rejected, fmt::format("{} ({})", describe_cql_error(code, text, password), code),
                outage ? kAuthenticationUnavailable : std::string_view(code));
  }
  if (head.opcode != Opcode::result || in.int32() != kRows) return SqlRows();
  auto rows = read_rows(in);
  if (const auto ended = in.end("rows"); !ended) return std::unexpected(ended.error());
  return rows;
}

}  // namespace qw::wire::cql
