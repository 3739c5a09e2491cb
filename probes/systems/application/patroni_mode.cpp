#include "probes/systems/application/patroni_mode.hpp"

namespace qw::probes {

void read_patroni_mode(config::Fields& fields, ApplicationOptions& options) {
  using Part = ApplicationOptions::Part;
  std::string mode;
  fields.optional("mode", config::Choice{&mode, {"generic", "patroni"}},
                  "With `patroni`, the probe also reads the status and the settings that `ok-to-stop` needs. "
                  "If it is not set, a target whose `leader` has the pointer `/role` is treated as Patroni.");
  if (mode == "generic") return;

  const auto& leader = options.selectors[Part::leader];
  // Configurations from before `mode` existed are recognised by their pointers.
  const bool is_patroni = mode == "patroni" || leader.pointer == "/role";
  // Citus has one leader for each group, and its requirements are not modelled.
  const bool has_one_leader = leader.stars() == 0 && options.selectors[Part::scope].empty();
  options.reads_patroni_status = is_patroni && !leader.pointer.empty() && has_one_leader;
  options.follower_streams_wal = options.selectors[Part::follower].pointer == "/replication_state";
}

}  // namespace qw::probes
