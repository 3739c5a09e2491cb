#pragma once
#include "daemon/alerting/health/episode.hpp"

/// People acknowledge a small page and go back to sleep. Alertmanager notifies only for new labels, and a
/// pager rings only for a new group, so worse harm gets an alert with the label `worsened`. The group
/// label differs with it.
namespace qw::health {

/// For a problem that is reported from now on: labels it if the page for a lesser harm is already open.
void note_worse_kind(Problem& problem, const Episodes& of_target);

/// Adds an alert when the number of lost shards or partitions has doubled.
void note_worse_extent(Episodes& of_target, double elapsed);

/// Labels the problems of the named subjects that need a further page (further_subjects.hpp).
void note_further_subjects(Episodes& of_target, WallTime now);

/// The values of `worsened` under which the problem's text is exported. A rule finds a text by the labels of
/// its alert, so an outage that is not reported has none while another problem raises the same alert.
std::span<const std::string> alerts_with_text(const Problem& problem, const Episodes& of_target);

}  // namespace qw::health
