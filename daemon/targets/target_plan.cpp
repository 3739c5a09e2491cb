#include "daemon/targets/target_plan.hpp"

#include <any>
#include <memory>

#include "daemon/core/base/node_name.hpp"
#include "probes/common/connections/name_lookups.hpp"
#include "probes/common/members/departed_replicas.hpp"
#include "probes/common/service/remembered_histories.hpp"
#include "probes/member_nodes.hpp"
#include "probes/mesh_round_trips.hpp"
#include "probes/pod_probe.hpp"

namespace qw {

std::span<const config::Kind> config_kinds() {
  static const std::vector<config::Kind> kKinds = [] {
    std::vector<config::Kind> kinds;
    for (const auto* kind : probes::probe_kinds()) {
      kinds.push_back(
          {.system = kind->system,
           .summary = kind->summary,
           .read = [kind](config::Fields& fields) -> std::any { return kind->read(fields); },
           .aliases = kind->aliases,
           // All daemons give this target the same name, so only the label tells their alerts apart.
           .host = kind->system == "host" ? node_name() : ""});
    }
    return kinds;
  }();
  return kKinds;
}

namespace {

Result<std::unique_ptr<probes::Probe>> make_probe(const config::TargetConfig& target,
                                                  probes::ProbeContext context,
                                                  const probes::ProbeMemory& memory) {
  context.target = id_of(target);
  context.memory = memory;
  context.secrets_fingerprint = target.secrets_fingerprint;
  const auto& make = std::any_cast<const probes::ProbeMaker&>(target.plan);
  auto probe = target.pods ? probes::make_pod_probe(make, context, target.pods) : make(context);
  if (!probe) return probe;
  probe = probes::with_member_nodes(std::move(*probe), context);
  probe = probes::with_mesh_round_trips(std::move(*probe), context);
  probe = probes::with_departed_replicas(std::move(*probe), context);
  return probes::with_name_lookups(probes::with_remembered_histories(std::move(*probe), context), context);
}

}  // namespace

TargetId id_of(const config::TargetConfig& target) {
  return {.system = target.common.system, .name = target.common.name};
}

Result<std::unique_ptr<probes::Target>> make_target(const config::TargetConfig& target,
                                                    const probes::ProbeContext& context,
                                                    const probes::EarlierAbsences& earlier) {
  const auto memory = probes::ProbeMemory::for_new_target();
  auto probe = make_probe(target, context, memory);
  if (!probe) return std::unexpected(probe.error());
  auto made = std::make_unique<probes::Target>(id_of(target), std::move(*probe), context.clock, earlier);
  made->set_memory(memory);
  made->set_tuning(target.common.tuning);
  made->detect_own_host();
  made->list_risks(context.last_round);
  made->set_pool(context.pool);
  return made;
}

Result<void> check_target(const config::TargetConfig& target, net::Net& net, const Clock& clock) {
  const auto probe = make_probe(target, {.net = net, .clock = clock}, {});
  if (!probe) return std::unexpected(probe.error());
  return {};
}

probes::PortSystems port_systems(const config::Config& config) {
  probes::PortSystems systems;
  for (const auto& target : config.targets) {
    for (const auto port : target.ports) systems.emplace(port, target.common.system);
  }
  return systems;
}

std::vector<schedule::Entry> make_entries(const config::Config& config, const probes::ProbeContext& context,
                                          const probes::EarlierAbsences& earlier) {
  std::vector<schedule::Entry> entries;
  entries.reserve(config.targets.size());
  for (const auto& target : config.targets) {
    entries.push_back(
        {.id = id_of(target),
         .fingerprint = target.fingerprint,
         .interval = target.common.interval,
         .timeout = target.common.timeout,
         .make = [target, context, earlier] { return make_target(target, context, earlier); },
         // Whoever has other members or secrets is asked by another probe, and is the same.
         .members_fingerprint = target.members_fingerprint ^ target.secrets_fingerprint,
         .make_probe = [target, context](
                           const probes::ProbeMemory& memory) { return make_probe(target, context, memory); },
         .tuning = target.common.tuning});
  }
  return entries;
}

}  // namespace qw
