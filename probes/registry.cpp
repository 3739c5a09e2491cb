#include <array>

#include "probes/probe.hpp"

namespace qw::probes {

// One line a kind: declare it here, list it below.
extern const ProbeKind kApplication;
extern const ProbeKind kClocks;
extern const ProbeKind kConsul;
extern const ProbeKind kEtcd;
extern const ProbeKind kHost;
extern const ProbeKind kKafka;
extern const ProbeKind kKubernetes;
extern const ProbeKind kNodes;
extern const ProbeKind kPostgres;
extern const ProbeKind kRedis;
extern const ProbeKind kZookeeper;

std::span<const ProbeKind* const> probe_kinds() {
  static constexpr std::array<const ProbeKind*, 11> kKinds{&kApplication, &kClocks, &kConsul,     &kEtcd,
                                                           &kHost,        &kKafka,  &kKubernetes, &kNodes,
                                                           &kPostgres,    &kRedis,  &kZookeeper};
  return kKinds;
}

}  // namespace qw::probes
