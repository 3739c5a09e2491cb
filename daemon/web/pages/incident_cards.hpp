#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/incident_state.hpp"

namespace qw::status {

struct IncidentCard {
  const journal::IncidentRecord* incident = nullptr;
  IncidentState state = {};
  std::vector<const causes::Cause*> causes = {};

  bool has_split_brain() const;
  /// A split brain keeps the title, because what its repair stops would be taken for its cause.
  bool is_titled_by_cause() const { return !causes.empty() && !has_split_brain(); }
  /// Empty for problems that have no incident.
  std::string title() const;
};

/// A card for each open incident, and for the causes and problems that have none. The most severe is first.
std::vector<IncidentCard> find_cards(const View& view);

/// A card shows a title, one sentence and the first step, and folds the rest. It omits a title that equals
/// `headline`.
void write_incident_cards(const View& view, const std::vector<IncidentCard>& cards, std::string_view headline,
                          Html& html);

}  // namespace qw::status
