// Any bytes as GTIDs, Galera's options, a result of CQL, a MongoDB reply or the metrics of CockroachDB: no
// crash, no GTID set has transactions beyond itself, and Galera's failover time is bounded.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/signals/writers/transactions.hpp"
#include "probes/systems/cassandra/wire/cql.hpp"
#include "probes/systems/cockroachdb/wire/cockroachdb_vars.hpp"
#include "probes/systems/mongodb/wire/mongodb_message.hpp"
#include "probes/systems/mongodb/wire/mongodb_replies.hpp"
#include "probes/systems/mysql/galera_options.hpp"
#include "probes/systems/mysql/wire/mysql_gtid.hpp"

namespace {

void read_as_mongodb(std::string_view text) {
  namespace mongodb = qw::wire::mongodb;
  if (mongodb::read_header(text.substr(0, mongodb::kHeaderBytes), 1).value_or(0) > mongodb::kMaxReplyBytes)
    std::abort();
  const auto reply = mongodb::read_body(text);
  if (!reply) return;
  static_cast<void>(reply->binary("payload"));
  static_cast<void>(mongodb::read_error(*reply));
  static_cast<void>(mongodb::read_hello(*reply));
  static_cast<void>(mongodb::read_status(*reply));
  static_cast<void>(mongodb::read_config(*reply));
  static_cast<void>(mongodb::read_oplog(*reply));
  static_cast<void>(mongodb::read_write_error(*reply));
  static_cast<void>(mongodb::read_shard_map(*reply));
}

void read_as_galera_options(std::string_view text) {
  std::vector<qw::probes::MysqlAnswer> answers(1);
  answers.front().state.values.values["wsrep_provider_options"] = text;
  const auto time = qw::probes::galera_failover_time(answers);
  if (time && (*time <= qw::Nanoseconds{} || *time > std::chrono::minutes(2))) std::abort();
  qw::Facts facts;
  qw::probes::add_risky_galera_options(answers, facts);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(qw::wire::parse_log_position(text, text, qw::kLogFileSpan));
  for (const auto& gtids :
       {qw::wire::parse_mysql_gtids(text), qw::wire::parse_mariadb_gtids(text, "0-1-5")}) {
    if (!gtids) continue;
    std::vector<qw::TransactionRange> ranges;
    for (const auto& gtid : *gtids)
      ranges.push_back({gtid.origin, gtid.stream, gtid.first, gtid.last, gtid.applied});
    const qw::signals::Transactions set(ranges);
    if (set.count_beyond(set, "1") != 0 || set.count_holes(set) != 0 || set.count_of(set, "1") != set.count())
      std::abort();
  }
  if (qw::wire::count_owned_gtids(text, "1") > size) std::abort();
  if (const auto head = qw::wire::cql::read_head(text.substr(0, qw::wire::cql::kHeadBytes)))
    static_cast<void>(qw::wire::cql::read_body(*head, text.substr(qw::wire::cql::kHeadBytes)));
  static_cast<void>(qw::wire::parse_cockroach_vars(text));
  read_as_mongodb(text);
  read_as_galera_options(text);
  return 0;
}
