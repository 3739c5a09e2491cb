#pragma once
#include "daemon/alerting/health/blindness.hpp"

namespace qw::health {

Members members_in(Survey& survey);

/// Finds the problems that report the current causes, and decides whether earlier causes have ended.
class CauseSurvey {
 public:
  CauseSurvey(const causes::Causes& causes, const Subjects& subjects, const Blindness& blindness,
              const Policy& policy)
      : causes_(&causes), subjects_(&subjects), blindness_(&blindness), policy_(&policy) {}

  Problems find_problems() const;
  /// For a problem whose cause is no longer diagnosed.
  Judgement judge(const Problem& problem, SteadyTime now);

 private:
  /// The results for one address, which several targets may probe.
  struct Probes {
    std::size_t all = 0, down = 0, lost = 0, responding = 0;
    bool has_history = false;       ///< for one of those targets
    bool cluster_responds = false;  ///< likewise
  };

  bool needs_disk_page(const causes::Cause& cause) const;
  bool rests_on_stopped_members(const causes::Cause& cause) const;
  const ClockProfile& strictest_clock(const causes::Cause& cause) const;
  std::optional<causes::Cause> find_repeated_isolation() const;
  void index_targets(SteadyTime now);

  const causes::Causes* causes_;
  const Subjects* subjects_;
  const Blindness* blindness_;
  const Policy* policy_;
  bool is_indexed_ = false;
  std::map<std::string_view, Probes> probes_;
  std::set<Labels> still_blinding_;
};

}  // namespace qw::health
