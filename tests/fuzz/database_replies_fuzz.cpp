// Any bytes as GTIDs, a result of CQL or the metrics of CockroachDB: no crash, and no server is beyond
// itself.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/systems/cassandra/wire/cql.hpp"
#include "probes/systems/cockroachdb/wire/cockroachdb_vars.hpp"
#include "probes/systems/mysql/wire/mysql_gtid.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto& gtids : {qw::wire::Gtids::of_mysql(text), qw::wire::Gtids::of_mariadb(text, "0-1-5")}) {
    if (gtids && (gtids->count_beyond(*gtids, "1") != 0 || gtids->count_of(*gtids, "1") != gtids->count()))
      std::abort();
  }
  if (const auto head = qw::wire::cql::read_head(text.substr(0, qw::wire::cql::kHeadBytes)))
    static_cast<void>(qw::wire::cql::read_body(*head, text.substr(qw::wire::cql::kHeadBytes)));
  static_cast<void>(qw::wire::parse_cockroach_vars(text));
  return 0;
}
