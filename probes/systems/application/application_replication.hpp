#pragma once
#include <set>

#include "probes/systems/application/selected_values.hpp"

namespace qw::probes {

/// Converts what `replication` selects into facts.
class ApplicationReplication {
 public:
  /// `options` must outlive this object.
  ApplicationReplication(const ProbeContext& context, const ApplicationOptions& options);

  /// `into` must have the claims. Does no I/O, so it can run on a worker.
  void add_positions(std::span<const Answer<InstanceState>* const> answers, const ProvenSelectors& proven,
                     Facts& into);

 private:
  /// The scopes that a member has measured. If their values vanish, their alerts must not resolve.
  struct MeasuredScopes {
    std::set<std::string> names;
  };

  const ApplicationOptions* options_;
  ProbeMemory::ByMember<MeasuredScopes> measured_;
};

}  // namespace qw::probes
