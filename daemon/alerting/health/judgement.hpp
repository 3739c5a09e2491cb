#pragma once
#include "daemon/alerting/health/survey.hpp"

/// A finder adds the problems whose subjects are failing. For an open problem that a round lacks, the table
/// of codes names the function of the same finder that decides between healthy and unknown.
namespace qw::health {

/// Calls the judge of the problem's code, unless no member has responded.
Judgement judge_open_problem(const Problem& open, Survey& survey);

// Each of these is in the file of its finder.
Judgement judge_outage(const Problem& open, Survey& survey);
Judgement judge_member_requests(const Problem& open, Survey& survey);
Judgement judge_backend(const Problem& open, Survey& survey);
Judgement judge_split(const Problem& open, Survey& survey);
Judgement judge_isolated_leader(const Problem& open, Survey& survey);
Judgement judge_replica_lag(const Problem& open, Survey& survey);
Judgement judge_consumer_status(const Problem& open, Survey& survey);
Judgement judge_consumer_lag(const Problem& open, Survey& survey);
/// An empty backlog ends any problem of a consumer, even if the probe is new.
Judgement judge_by_backlog(const Problem& open, Survey& survey);
Judgement judge_clocks_apart(const Problem& open, Survey& survey);
Judgement judge_heavy_loss(const Problem& open, Survey& survey);

// The rest serves the finders that have no doubts of their own, and knows no threshold.

/// Any response of the cluster would have shown the problem.
Judgement judge_by_response(const Problem& open, Survey& survey);
/// The subject is healthy if the round has its sample, or lists everything and omits the subject.
Judgement judge_by_sample(const Problem& open, Survey& survey);
/// The same for a problem whose code names a metric. A new probe must also have warmed up.
Judgement judge_by_measurement(const Problem& open, Survey& survey);

/// judge_by_sample() without regard to the age of the probe.
State state_of_subject(const Problem& open, Survey& survey);
/// Whether the account has lost a permission since the problem was observed, which may hide its sample.
bool has_lost_permission(const Problem& open, Survey& survey);
/// Whether the signals of a new probe cannot show the problem yet, because they compare several rounds.
bool lacks_history(const Problem& open, const Survey& survey);

/// In seconds. The windows of the consumer signals and of the loss ratio are this long by default.
inline constexpr double kSignalWindow = 60;
/// Healthy, unless the probe is new and has observed the subject for fewer than `needed` seconds.
Judgement healthy_after_warm_up(const Problem& open, double needed);

}  // namespace qw::health
