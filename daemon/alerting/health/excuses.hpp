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

/// The series of the causes, as quorumwatch_cause_symptom_seconds relates them to members and targets.
class Symptoms {
 public:
  /// The target, the member and the kind.
  using Key = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;

  void update(RoundPtr series);
  const std::vector<const Sample*>& of(const Problem& problem);

 private:
  RoundPtr series_;
  std::optional<std::map<Key, std::vector<const Sample*>>> index_;  ///< made when a problem needs it
};

struct Diagnosis {
  Symptoms* symptoms;
  const causes::Causes* causes;
  const Episodes* episodes;  ///< of the causes
  Survey* survey;            ///< of the problem's round
};

/// `own` are the episodes of the problem's target.
std::optional<Excuse> find_excuse(const Problem& problem, const Episodes& own, const Diagnosis& diagnosis,
                                  const Policy& policy);

/// In seconds: the `for` of the warning's rule, which begins at the evaluation after a probe round.
inline constexpr double kLeadOfMemberWarning = kHoldOfWarnings + 5;
/// Makes the warning about an unreachable member due in time to replace the alert about its lag.
void hasten_member_warning(const Problem& lag, Episodes& own, WallTime now, const Policy& policy);

}  // namespace qw::health
