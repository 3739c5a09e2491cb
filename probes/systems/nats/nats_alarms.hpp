#pragma once
#include "probes/systems/nats/nats_backlogs.hpp"

namespace qw::probes {

/// Reports the limits at which a server rejects new messages. `with_config`: the reply includes the streams'
/// configurations.
void add_nats_alarms(const Answer<NatsState>& answer, bool with_config, Facts& into);

}  // namespace qw::probes
