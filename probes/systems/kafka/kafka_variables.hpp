#pragma once
#include "probes/common/runbook_variables.hpp"

namespace qw::probes {

/// Defines the shell variables that the runbooks use with Kafka's tools.
void add_kafka_variables(RunbookVariables& variables);

}  // namespace qw::probes
