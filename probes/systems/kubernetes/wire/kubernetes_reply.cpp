#include "probes/systems/kubernetes/wire/kubernetes_reply.hpp"

#include "daemon/core/base/rfc3339.hpp"
#include "probes/wire/foreign_time.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {

Result<KubernetesLease> parse_kubernetes_lease(std::string_view body) {
  auto root = JsonReader::of(body);
  if (root.text("kind") != "Lease") root.complain("kind", "Lease");
  auto spec = root.inner("spec");
  return root.finish(KubernetesLease{
      .uid = root.inner("metadata").name("uid"),
      .holder = spec.name("holderIdentity"),
      .preferred_holder = spec.name("preferredHolder"),
      .duration = spec.maybe_plain("leaseDurationSeconds").transform(bounded_time<std::chrono::seconds>),
      .acquired = parse_timestamp(spec.text("acquireTime")),
      .renewed = parse_timestamp(spec.text("renewTime")),
      .transitions = spec.maybe_plain("leaseTransitions")});
}

Result<std::string> parse_kubernetes_version(std::string_view body) {
  auto root = JsonReader::of(body);
  if (!root.has("gitVersion")) root.complain("gitVersion", "the version of a Kubernetes API server");
  return root.finish(root.name("gitVersion"));
}

}  // namespace qw::wire
