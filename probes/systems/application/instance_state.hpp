#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

/// What the selectors found in the response of one instance.
struct InstanceState {
  using Part = ApplicationOptions::Part;

  std::vector<wire::Selection> parts = {};  ///< empty for a standby that does not listen
  std::map<Part, Error> failures = {};      ///< of the selectors under `replication` and `backlog`

  /// `selectors` begins with those of ApplicationOptions.
  static Result<InstanceState> select(std::string_view body, std::span<const wire::Selector> selectors);

  /// A value without a "*" holds for every scope.
  std::optional<std::string> value(Part part, std::string_view key = "") const;
  std::optional<std::string> scope_of(const ApplicationOptions& options, const std::string& key) const;
  bool meets_only_if(const ApplicationOptions& options, std::string_view key) const;
  /// Whether a selector from `first` to `last` found a value.
  bool has_value(Part first, Part last) const;
  bool has_role_or_measurement() const {
    return has_value(Part::leader, Part::leader) || has_value(Part::position, Part::produced);
  }
};

bool is_among(const std::optional<std::string>& value, const std::vector<std::string>& values);

}  // namespace qw::probes
