#pragma once
#include <string>
#include <string_view>

#include "daemon/alerting/causes/cause.hpp"
#include "tests/unit/alerting/causes/installation_model.hpp"

namespace qw::installation {

/// Checks what a cause of the daemon on host `daemon` claims against the model.
class Claims {
 public:
  Claims(const Installation& site, Index daemon, const causes::Cause& cause);

  /// The resource that the kind and the labels of the cause name, in the words of resource_of().
  std::string subject() const;
  /// Whether the resource is the subject or one of the suspects.
  bool suspects(const std::string& resource) const;
  /// Whether the subject works perfectly, or else all suspects do. A resource that a larger fault disturbs is
  /// not healthy: a process on a dead host, or a path with a blocked port.
  bool blames_healthy(const Faults& faults) const;
  /// A phrase of the summary that is false under these faults. Empty if there is none.
  std::string_view false_phrase(const Faults& faults) const;

 private:
  Index find_host(std::string_view name) const;
  Index find_member(std::string_view name) const;
  bool is_on_working_path(const Physics& physics) const;
  bool is_impaired(std::string_view resource, const Faults& faults) const;
  bool is_path_impaired(Index first, Index other, const Physics& physics) const;
  bool is_member_impaired(Index member, const Physics& physics) const;

  const Installation* site_;
  Index daemon_;
  const causes::Cause* cause_;
};

}  // namespace qw::installation
