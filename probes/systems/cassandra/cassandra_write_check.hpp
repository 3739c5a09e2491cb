#pragma once
#include <memory>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/cassandra/cassandra_connection.hpp"

namespace qw::probes {

Task<CheckResult> check_cassandra_write(std::shared_ptr<CassandraConnection> coordinator,
                                        SteadyTime deadline);

}  // namespace qw::probes
