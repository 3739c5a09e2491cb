#pragma once
#include <bitset>
#include <set>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/application/instance_state.hpp"

namespace qw::probes {

inline constexpr MetricFamily kSelectedValues{
    "quorumwatch_application_selected_values", MetricType::gauge,
    "Number of values that a selector found in the member's response. Present only for targets with "
    "`replication` or `backlog`.",
    "member selector"};

/// Adds a reading for each selector. Its detail has the values, which `once` and the status page show.
void add_selected_values(const ApplicationOptions& options, const Answer<InstanceState>& answer, Facts& into);

/// The selectors that have found a value on any member since the daemon started. If one of them finds
/// nothing, the service is the likely cause, and not the configuration.
struct ProvenSelectors {
  std::bitset<ApplicationOptions::parts> parts;

  void observe(const InstanceState& state);
};

/// Reads the selected values of one response as numbers. A value that is missing or invalid is nullopt, and
/// adds a gap that names its selector. Each selector adds at most one gap for each reason.
class SelectedNumbers {
 public:
  using Part = ApplicationOptions::Part;
  /// The keys of one queue or scope. There are several if entries of a JSON list have the same name.
  using Keys = std::span<const std::string_view>;

  SelectedNumbers(const ApplicationOptions& options, const Answer<InstanceState>& answer,
                  const ProvenSelectors& proven, GapPart part, Facts& into)
      : options_(&options), answer_(&answer), proven_(&proven), gap_part_(part), into_(&into) {}

  /// The combined value of `keys`, or an empty text. Adds no gap.
  std::string find(Part part, Keys keys) const;
  std::optional<std::string> text(Part part, Keys keys);
  std::optional<std::uint64_t> count(Part part, Keys keys);
  std::optional<Nanoseconds> duration(Part part, Keys keys, Nanoseconds unit);

  /// Adds a gap for each of these selectors that may have missed keys. Returns true if there is none.
  bool check_selectors(std::initializer_list<Part> parts);
  /// For a member whose selector lists nothing. `only_if` then decides whether the listing is complete.
  bool is_confirmed_empty(Part listing);
  /// While this is set, an unknown value has the reason `unavailable`, which keeps the member's alerts.
  void set_was_measured(bool was_measured) { was_measured_ = was_measured; }
  void add_missing_value(Part part, std::string_view key);
  /// `problem` completes a sentence whose subject is the selector.
  void add_gap(Part part, std::string_view key, GapReason reason, std::string_view problem,
               std::string_view fix);

 private:
  std::optional<double> number(Part part, Keys keys);
  /// Returns false if the selector has no problem.
  bool add_selector_problem(Part part);
  GapReason reason_for_unknown() const {
    return was_measured_ ? GapReason::unavailable : GapReason::unreadable;
  }

  const ApplicationOptions* options_;
  const Answer<InstanceState>* answer_;
  const ProvenSelectors* proven_;
  GapPart gap_part_;
  Facts* into_;
  bool was_measured_ = false;
  std::set<std::pair<Part, GapReason>> gaps_;
};

}  // namespace qw::probes
