#pragma once
#include <map>
#include <optional>
#include <string_view>
#include <tuple>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/health/episode.hpp"
#include "daemon/alerting/health/survey.hpp"
#include "daemon/alerting/health/waits.hpp"

/// Which other fault explains a problem of lag, consumers, clocks or packet loss. Its wait is paused for as
/// long as that lasts, but never reset. Only an alert that is sent, or a member that is down, hides a problem
/// for more than a bounded time.
namespace qw::health {

/// How long a warning waits in total for the alert of its cause, or for the cluster to recover from it.
inline constexpr double kWaitForCause = 330;

/// The series of the causes, which relate them to targets and members.
class Symptoms {
 public:
  void update(RoundPtr series);
  /// The samples of one metric about a target. `place` is the member of a symptom, or else the host of a
  /// cause.
  Survey::Selection select(std::string_view metric, const TargetId& target,
                           std::optional<std::string_view> place = std::nullopt);
  /// The samples of quorumwatch_cause_symptom_seconds that may explain the problem.
  Survey::Selection of(const Problem& problem);

 private:
  /// The metric, the system, the target and the place.
  using Key = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;

  RoundPtr series_;
  std::multimap<Key, const Sample*> index_;  ///< made when a problem needs it
};

struct Diagnosis {
  Symptoms* symptoms;
  const causes::Causes* causes;
  const Episodes* episodes;  ///< of the causes
  Survey* survey;            ///< of the problem's round
};

/// Whether the alert of a symptom's cause is sent, and is at least as urgent as that of `code`.
bool has_alert_of_cause(const Sample* symptom, const Code& code, const Diagnosis& diagnosis,
                        const Policy& policy);
/// Whether the member of a symptom, or its host, does not respond at all.
bool is_caused_by_downtime(const Sample* symptom);

/// `own` are the episodes of the problem's target.
std::optional<Excuse> find_excuse(const Problem& problem, const Episodes& own, const Diagnosis& diagnosis,
                                  const Policy& policy);

/// In seconds: the hold of the warning, and one probe round.
inline constexpr double kLeadOfMemberWarning = kHoldOfWarnings + 5;
/// Makes the warning about an unreachable member due in time to replace the alert about its lag.
void hasten_member_warning(const Problem& lag, Episodes& own, WallTime now, const Policy& policy);

}  // namespace qw::health
