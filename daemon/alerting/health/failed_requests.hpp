#pragma once

#include "daemon/alerting/health/survey.hpp"

/// Clients give up when their requests fail, and the symptom disappears with them. A problem therefore
/// remembers which requests showed it, and ends only when those are served.
namespace qw::health {

/// For a problem with the label `operation`, which may be about one member.
void note_failed_requests(Problem& problem, const Survey& survey);
void note_hanging_commits(Problem& problem, const Survey& survey);

/// Replaces a healthy judgement if the round shows nothing about the requests that failed.
Judgement unless_idle(Judgement judgement, const Problem& open, Survey& survey);

}  // namespace qw::health
