#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/alerting/health/episode.hpp"
#include "daemon/alerting/health/judgement.hpp"
#include "daemon/core/model/clock_profiles.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/tuning.hpp"

/// Finders state and word what one round shows. They have no timers and ignore each other's alerts. Each is
/// the only judge of its subjects, so it also decides whether an open problem is healthy (judgement.hpp).
namespace qw::health {

/// What the finders remember of a target between rounds.
struct Memory {
  std::map<std::string, std::string, std::less<>> last_leaders;  ///< by scope
  std::uint64_t failed_rounds = 0;                               ///< in a row
  std::map<std::string, SteadyTime> inactive_slots;  ///< when each was last inactive, for two minutes
};

void find_outages(Survey& survey, Memory& memory);
/// Whether the problem's scope has a leader, or the write check succeeds.
bool has_working_leader(const Problem& problem, Survey& survey);
void find_data_risks(Survey& survey);
/// Replaces the texts of a split that is still reported after its end.
void describe_ended_split(Problem& problem);
/// Problems that clients survive. Call it after find_outages().
void find_member_problems(Survey& survey, Memory& memory);
/// Outages of a single queue, backend, Pacemaker clone or DNS name.
void find_unavailable_resources(Survey& survey);
/// Lag, under-replicated partitions and replication slots.
void find_replication_problems(Survey& survey, Memory& memory);
/// Blocked and slow consumers, and retention. find_late_consumers() finds the rest. Thousands of consumers
/// can fail at once, so this leaves the texts to describe_consumer_problems().
void find_consumer_problems(Survey& survey);
/// Those of the consumer that `labels` name, or else of the target.
Thresholds thresholds_of(const Survey& survey, const auto& labels) {
  const auto& tuning = survey.round().tuning;
  return tuning ? tuning->thresholds_of(labels.get("consumer_group"), labels.get("topic"),
                                        survey.round().facts->traits.consumers.window)
                : Thresholds();
}
/// The labels that name the consumer of a sample.
Labels consumer_of(const Sample* sample);
/// A queue that the latest listing lacks keeps its last status for a while, which is no observation.
bool is_status_remembered(Survey& survey, const Labels& consumer);
/// Call it after cap_problems().
void describe_consumer_problems(Survey& survey, const ConsumerHistories& histories);
void find_clock_problems(Survey& survey);
void find_packet_loss(Survey& survey);
/// Texts for the alerts whose rule reads a measurement.
void find_details(Survey& survey);

inline void find_problems(Survey& survey, Memory& memory) {
  find_outages(survey, memory);
  find_data_risks(survey);
  find_member_problems(survey, memory);
  find_unavailable_resources(survey);
  find_replication_problems(survey, memory);
  find_consumer_problems(survey);
  find_clock_problems(survey);
  find_packet_loss(survey);
  find_details(survey);
}

Labels labels_of_cause(const causes::Cause& cause);
/// The problem that reports a cause, without the labels of a target. Nothing if the cause has no alert.
std::optional<Problem> problem_of(const causes::Cause& cause, bool is_critical, const ClockProfile& clock);
/// For a host that is cut off again and again, but too briefly for this alert. Nothing for other causes.
std::optional<Problem> warning_of_recurring(const Problem& page, const causes::Cause& cause);

/// Which members cannot reach which nodes, in whole sentences. May be empty.
std::string describe_partitions(Survey& survey);
using ConsumerName = std::pair<std::string_view, std::string_view>;  ///< the group and the topic
/// The keys point into `wanted`.
std::map<ConsumerName, ConsumerRow> consumer_rows(const Survey& survey, const std::set<ConsumerName>& wanted);
/// For the requests through one member, or through any.
std::string step_for_failing_requests(Survey& survey, Operation operation, std::string_view member = {});

/// `sample` has the failures tolerated, and `rest` continues "2 of 3 voters are available".
Problem& add_quorum_problem(Survey& survey, ProblemCode code, const Sample* sample, std::string_view rest);

}  // namespace qw::health
