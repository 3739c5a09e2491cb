#pragma once
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// Whether a firing alert is silenced or delivered, and the links to its runbook and to a silence.
void write_alert_actions(Html& html, const AlertView& alert, const View& view);

}  // namespace qw::status
