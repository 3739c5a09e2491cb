#pragma once
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

/// What the selectors found in the response of one instance.
struct InstanceState {
  using Part = ApplicationOptions::Part;

  std::vector<wire::Selection> parts = {};           ///< empty for a standby that does not listen
  std::vector<wire::SelectionStatus> statuses = {};  ///< one for each of `parts`
  /// Set by test_jobs(): the keys of the jobs that do not meet `only_if`, and a text that names them.
  std::set<std::string, std::less<>> failed_jobs = {};
  std::string job_failures = {};

  /// `selectors` begins with those of ApplicationOptions.
  static Result<InstanceState> select(std::string_view body, std::span<const wire::Selector> selectors);

  /// A value without a "*" holds for every scope.
  std::optional<std::string> value(Part part, std::string_view key = "") const;
  std::optional<std::string> scope_of(const ApplicationOptions& options, const std::string& key) const;
  /// Whether the instance, or its scope under `key`, meets `only_if`. A condition on jobs is ignored.
  bool meets_only_if(const ApplicationOptions& options, std::string_view key) const;
  /// Whether a selector from `first` to `last` found a value.
  bool has_value(Part first, Part last) const;
  bool has_role_or_measurement() const {
    return has_value(Part::leader, Part::leader) || has_value(Part::position, Part::produced);
  }
};

/// The part of `key` that the wildcards of `selector` match. A selector with fewer wildcards than `key` has
/// parts gives one value for several keys.
std::string_view key_for(const wire::Selector& selector, std::string_view key);
/// "orders/billing".
std::string print_key(std::string_view key);

bool is_among(const std::optional<std::string>& value, const std::vector<std::string>& values);

}  // namespace qw::probes
