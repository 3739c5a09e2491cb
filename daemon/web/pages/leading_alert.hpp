#pragma once
#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// The firing alert that the headline of an open incident names, or else its worst one. Views quote its
/// description, so that they agree with the notification. May be null.
const AlertView* leading_alert_of(const journal::IncidentRecord& incident, const View& view);

}  // namespace qw::status
