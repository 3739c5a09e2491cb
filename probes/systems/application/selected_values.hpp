#pragma once
#include <bitset>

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

/// Reads the selected values of one response as numbers. A value that is missing or invalid is nullopt, and
/// adds a gap that names its selector. Each selector adds at most one gap.
class SelectedNumbers {
 public:
  using Part = ApplicationOptions::Part;

  SelectedNumbers(const ApplicationOptions& options, const Answer<InstanceState>& answer, GapPart part,
                  Facts& into)
      : options_(&options), answer_(&answer), gap_part_(part), into_(&into) {}

  /// A selector with fewer wildcards than `key` has parts gives one value for several keys.
  std::optional<std::string_view> text(Part part, std::string_view key);
  std::optional<std::uint64_t> count(Part part, std::string_view key);
  std::optional<Nanoseconds> duration(Part part, std::string_view key, Nanoseconds unit);
  /// `problem` completes a sentence whose subject is the selector.
  void add_gap(Part part, std::string_view key, GapReason reason, std::string_view problem,
               std::string_view fix);

 private:
  std::optional<double> number(Part part, std::string_view key);

  const ApplicationOptions* options_;
  const Answer<InstanceState>* answer_;
  GapPart gap_part_;
  Facts* into_;
  std::bitset<Part::parts> has_gap_;
};

}  // namespace qw::probes
