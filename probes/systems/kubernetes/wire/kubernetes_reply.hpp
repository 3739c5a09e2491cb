#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// The responses of the Kubernetes API server.
namespace qw::wire {

/// A Lease of coordination.k8s.io/v1. Its times are by the holder's clock.
struct KubernetesLease {
  std::string uid;
  std::string holder;            ///< empty: it was released
  std::string preferred_holder;  ///< of a coordinated election
  std::optional<Nanoseconds> duration;
  std::optional<WallTime> acquired, renewed;
  std::optional<std::uint64_t> transitions;
};
Result<KubernetesLease> parse_kubernetes_lease(std::string_view body);

/// GET /version: "v1.34.3".
Result<std::string> parse_kubernetes_version(std::string_view body);

}  // namespace qw::wire
