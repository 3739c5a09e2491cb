#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"

namespace qw::causes {

/// The kinds of symptom that a cause can explain. Each symptom alert names its kind in its rule.
enum class Symptom : std::uint8_t {
  reachability,  ///< probes of a member fail, or its packets are lost
  latency,       ///< round trips to a member are slow
  redundancy,    ///< a member is out of step with its cluster, or the cluster has lost a spare member
  clock,
  visibility,  ///< a cluster appears to be down, but the daemon cannot see it
};
/// The value of the `kind` label.
std::string_view name(Symptom symptom);

struct Explained {
  Symptom symptom;
  std::string_view member;  ///< empty: the whole target
};

/// The symptoms that the cause can produce in one target. It points into `affected`.
std::vector<Explained> symptoms_of(const Cause& cause, const Affected& affected);

}  // namespace qw::causes
