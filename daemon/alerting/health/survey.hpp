#pragma once
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/problem.hpp"
#include "daemon/core/model/coverage.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::health {

inline std::string_view label(const Sample* sample, std::string_view name) {
  return sample->series->labels.get(name);
}
inline bool is_zero(double value) {
  return value == 0;
}
inline bool is_positive(double value) {
  return value > 0;
}

/// The subject of a sample's condition in the journal. `member` may be empty for a problem of several
/// members.
std::string journal_subject(const Sample& sample, std::string_view member);
std::string journal_subject(const Reading& reading);

/// Looks up the samples of one round, and collects the problems that the finders see in them.
class Survey {
 public:
  using Selection = std::vector<const Sample*>;
  using Test = bool (*)(double);

  /// `machine` is the name of the daemon's machine, if it is known. It must outlive the survey.
  explicit Survey(const Round& round, std::string_view machine = {}, bool has_history = true)
      : round_(&round),
        profile_(&system_profile(round.target.system)),
        machine_(machine),
        has_history_(has_history) {}

  const Round& round() const { return *round_; }
  const SystemProfile& profile() const { return *profile_; }
  /// The metric by which this system shows the problem. If it is empty, select() finds nothing.
  std::string_view metric_of(ProblemCode code) const { return profile_->problem(code).metric; }

  /// The samples of a metric whose value passes the test, if there is one.
  Selection select(std::string_view metric, Test test = nullptr) const;
  /// The same for one label value. It uses an index, so it may be called for each member or scope.
  Selection select(std::string_view metric, std::string_view name, std::string_view value,
                   Test test = nullptr);
  /// The first sample of a metric that has the member, scope, consumer or slot of `subject`. May be null.
  const Sample* find(std::string_view metric, const Labels& subject);
  const Coverage& coverage();
  /// Whether the round says nothing about a subject for which it has, or lacks, the finder's sample.
  bool is_unknown(const Labels& subject, bool is_measured) {
    return coverage().is_unknown(subject, [is_measured] { return is_measured; });
  }
  /// Whether the cluster has responded for long enough that the signals would have found a lasting fault.
  bool has_history() const { return has_history_; }
  const LeadershipRow& leadership(std::string_view scope);
  /// Whether the daemon's own "read" or "write" succeeded.
  bool has_completed(std::string_view operation);
  /// Whether every failed probe was refused.
  bool is_refused() const;

  /// "db-1 (10.0.0.1:5432)", or only the member if its host has no other name.
  std::string with_host(std::string_view member) const;
  /// The members of the samples, as with_host() prints them.
  std::vector<std::string> names(const Selection& samples) const;
  /// "the quorumwatch host db-1", with the name if it is known.
  std::string own_host() const;
  /// " Note: TEXT." for each of the member's first hints, which give a reason and its remedy. May be empty.
  std::string hints(std::string_view member);
  /// Whether the target probes this address.
  bool is_member(std::string_view address);
  /// The members and brokers that refuse connections or do not respond.
  struct Down {
    std::vector<std::string> names;  ///< as with_host() prints them, in order
    std::vector<std::string> refusing;
    std::vector<std::string> unreachable;
  };
  const Down& down();
  /// " INTRO REASON." from the quorumwatch_fault_info of a metric, for one member or any. May be empty.
  std::string reason(std::string_view intro, std::string_view metric, std::string_view member = {});
  /// ": DETAIL" if the probe reported a text with the sample, such as the server's error message.
  std::string detail(const Sample& sample);

  /// Adds a problem with the labels of the sample, except those in `without`. Of several problems with the
  /// same code and labels, the first counts. Its statement is the fault text of the metric if `text` quotes
  /// that, and otherwise `text`, so append further sentences afterwards. Its first step is that of the
  /// system's profile. The reference is valid until the next call.
  Problem& add(ProblemCode code, const Sample* sample, std::string text,
               std::initializer_list<std::string_view> without = {});
  Problems& found() { return found_; }

 private:
  const Round* round_;
  const SystemProfile* profile_;
  std::string_view machine_;
  bool has_history_;
  Problems found_;
  std::map<std::pair<std::string, std::string>, std::map<std::string_view, Selection>> indexes_;
  std::optional<std::vector<LeadershipRow>> rows_;
  std::optional<Coverage> coverage_;
  std::map<std::string_view, std::map<std::array<std::string_view, 6>, const Sample*>> by_subject_;
  std::optional<Down> down_;
  std::optional<std::map<std::string_view, std::vector<std::string_view>>> hints_;  ///< by member
  std::optional<std::map<std::pair<const MetricFamily*, std::string>, std::string_view>> details_;
};

/// " a ONE." or " a and b SEVERAL." Empty without names.
std::string sentence(std::vector<std::string> names, std::string_view one, std::string_view several);
/// " ONE a." or " SEVERAL a and b." Empty without names.
std::string sentence(std::string_view one, std::string_view several, std::vector<std::string> names);
/// "the quorumwatch host db-1". `name` may be empty.
std::string name_own_host(std::string_view name);
/// Sets the general first step, unless the system has its own.
void advise(Problem& problem, std::string first_step);

}  // namespace qw::health
