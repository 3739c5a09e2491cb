// Any text as a lock reply of etcd or Kubernetes: no crash, and no negative time.
#include <cstdint>
#include <cstdlib>

#include "probes/systems/etcd/wire/etcd_keys.hpp"
#include "probes/systems/kubernetes/wire/kubernetes_reply.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(qw::wire::parse_etcd_range(text));
  static_cast<void>(qw::wire::parse_kubernetes_version(text));
  if (const auto lease = qw::wire::parse_etcd_lease(text); lease && lease->left > lease->granted)
    std::abort();
  const auto lease = qw::wire::parse_kubernetes_lease(text);
  if (lease && lease->duration && lease->duration->count() < 0) std::abort();
  return 0;
}
