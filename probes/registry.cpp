#include <array>

#include "probes/probe.hpp"

namespace qw::probes {

// One line a kind: declare it here, list it below.
extern const ProbeKind kApplication;
extern const ProbeKind kCassandra;
extern const ProbeKind kCertificates;
extern const ProbeKind kClocks;
extern const ProbeKind kCockroachdb;
extern const ProbeKind kConsul;
extern const ProbeKind kDns;
extern const ProbeKind kEtcd;
extern const ProbeKind kHaproxy;
extern const ProbeKind kHost;
extern const ProbeKind kKafka;
extern const ProbeKind kKubernetes;
extern const ProbeKind kMultipath;
extern const ProbeKind kMysql;
extern const ProbeKind kNats;
extern const ProbeKind kNodes;
extern const ProbeKind kPacemaker;
extern const ProbeKind kPostgres;
extern const ProbeKind kRabbitmq;
extern const ProbeKind kRedis;
extern const ProbeKind kTemporal;
extern const ProbeKind kZookeeper;

std::span<const ProbeKind* const> probe_kinds() {
  static constexpr std::array<const ProbeKind*, 22> kKinds{
      &kApplication, &kCassandra, &kCertificates, &kClocks,     &kCockroachdb, &kConsul,   &kDns,  &kEtcd,
      &kHaproxy,     &kHost,      &kKafka,        &kKubernetes, &kMultipath,   &kMysql,    &kNats, &kNodes,
      &kPacemaker,   &kPostgres,  &kRabbitmq,     &kRedis,      &kTemporal,    &kZookeeper};
  return kKinds;
}

}  // namespace qw::probes
