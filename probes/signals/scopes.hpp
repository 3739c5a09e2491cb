#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "probes/signals/leadership/leadership.hpp"
#include "probes/signals/locks/lock.hpp"
#include "probes/signals/replication/replication.hpp"

namespace qw::signals {

/// Gives each scope of a target its own facts and its own signals, and chooses which are exported.
class Scopes {
 public:
  /// Unhealthy scopes are exported first. The cluster's own leadership does not count.
  static constexpr std::size_t kMaxExported = 200;
  /// Names also come from the network. Further groups are only counted, unless they have no leader.
  static constexpr std::size_t kMaxEvaluated = 4096;
  /// Additional room for groups without a leader.
  static constexpr std::size_t kMaxLeaderless = 1024;

  void begin();
  void observe(const Facts& facts);
  /// As Judgement::resume_absence().
  void resume_absence(std::string_view scope, SteadyTime since);
  /// Forgets all other members.
  void keep_only(const MemberNames& members);
  /// As Judgement::ask_again(), for the first scope that needs a confirmation.
  std::vector<std::string> ask_again() const;
  /// `of_views`: results for the whole cluster from the membership signal.
  void report(SteadyTime now, const ScopeSamples& of_views, Samples& out);
  /// As Judgement::add_gaps().
  void add_gaps(std::vector<Warning>& into) const;

  static std::span<const MetricFamily* const> families();

 private:
  /// The members that share one leader.
  struct Group {
    Leadership leadership;
    Replication replication;
    MemberNames members;
    bool observed = false;    ///< a member reported it in this round
    bool over_limit = false;  ///< admitted beyond kMaxEvaluated, and kept only while it is unhealthy
    SteadyTime last_observed;
    std::vector<std::size_t> claims, memberships, positions;  ///< indices of its facts in the current poll

    void begin();
    void take_share(const Facts& all, Facts& part);
    void observe(const Facts& facts);
    void keep_only(MemberNames those);
    ScopeSamples report(std::string_view name, SteadyTime now, const ScopeSamples& of_views);
  };
  /// Assigns the facts to their groups, and creates new groups.
  void share_out(const Facts& facts);
  void admit_leaderless(const Facts& facts);
  void observe_groups(const Facts& facts);

  Group whole_;  ///< the facts without a scope
  std::map<std::string, Group, std::less<>> groups_;
  std::map<std::string, Lock, std::less<>> locks_;  ///< the configuration bounds them
  std::vector<std::string> recovered_;  ///< groups over the limit, to be dropped before the next round
  bool first_poll_ = true;
  std::size_t unevaluated_ = 0;
  std::size_t omitted_ = 0;  ///< by the probe
  std::size_t failing_left_out_ = 0;
};

}  // namespace qw::signals
