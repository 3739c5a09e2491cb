#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/cassandra/cassandra_connection.hpp"

namespace qw::probes {

/// The correction for a keyspace that fails LOCAL_QUORUM sooner than a data center of this size has to.
/// `replication` is the keyspace's row from system_schema.keyspaces, as JSON.
std::optional<std::string> find_keyspace_mistake(std::string_view replication, std::string_view data_center,
                                                 std::uint64_t nodes);

Task<CheckResult> check_cassandra_write(std::shared_ptr<CassandraConnection> coordinator,
                                        SteadyTime deadline);

}  // namespace qw::probes
