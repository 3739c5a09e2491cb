#include "tests/simulator/checker.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tests/simulator/expectations.hpp"
#include "tests/simulator/text_checks.hpp"

namespace qw::sim {
namespace {

class Checker {
 public:
  explicit Checker(const Run& run) : run_(&run) {}

  std::vector<Violation> check() {
    for (Index cluster = 0; cluster < scenario().clusters.size(); ++cluster) {
      for (int harm = 0; harm <= std::to_underlying(Harm::unseen); ++harm) {
        const Concern concern{cluster, static_cast<Harm>(harm)};
        for (Index daemon = 0; daemon < scenario().daemons.size(); ++daemon) {
          check_steady_harm(concern, daemon);
          check_intermittent_harm(concern, daemon);
        }
        for (const auto& notice : run_->notices) check_early_end(concern, notice);
      }
    }
    for (const auto& notice : run_->notices) {
      if (notice.is_page) check_reason(notice);
      if (notice.is_page) check_late_end(notice);
      check_period(notice);
      check_recovery(notice);
      if (const auto fault = find_text_fault(*run_, notice); !fault.empty())
        add(7, fault, notice, notice.notified);
    }
    for (const auto& fault : scenario().faults) {
      if (misses_lag_after_reset(*run_, fault))
        add(7, "a reset log reads as caught up", fmt::format("c{}", fault.subject), fault.at);
    }
    check_less_monitoring();
    check_views();
    return std::move(found_);
  }

 private:
  const Scenario& scenario() const { return run_->scenario; }
  bool is_harmed(Concern concern, int at) const {
    return run_->at(at).harms[concern.cluster].has(concern.harm);
  }
  bool observes(Concern concern, Index daemon, int at) const {
    const auto& state = run_->at(at).daemons[daemon];
    return is_harmed(concern, at) && state.is_running &&
           state.sights[concern.cluster].decidable.has(concern.harm);
  }
  bool delivers(Index daemon, int at) const {
    return run_->at(at).daemons[daemon].is_running && run_->at(at).daemons[daemon].can_deliver;
  }
  int longest_interval() const {
    return std::ranges::max(scenario().clusters, {}, &ClusterPlan::interval).interval;
  }

  /// The seconds of [from, to), within the run, that pass the test.
  int count(int from, int to, const auto& test) const {
    int sum = 0;
    for (int at = std::max(from, 0); at < std::min(to, run_->length()); ++at) sum += test(at) ? 1 : 0;
    return sum;
  }
  bool always(int from, int to, const auto& test) const { return count(from, to, test) == to - from; }

  /// Whether Alertmanager has a page for it, of which a person is notified.
  bool is_paged(Concern concern, int at) const {
    return std::ranges::any_of(run_->notices, [&](const Notice& notice) {
      return notice.arrived <= at && at < notice.ended && covers(*run_, notice, concern, at);
    });
  }
  bool is_ever_paged(Concern concern, int from, int to) const {
    return count(from, to, [&](int at) { return is_paged(concern, at); }) > 0;
  }

  void add(int property, std::string what, std::string where, int at) {
    if (std::ranges::count(found_, what, &Violation::what) == 0)
      found_.push_back({property, std::move(what), std::move(where), at});
  }
  void add(int property, std::string_view what, const Notice& notice, int at) {
    add(property, fmt::format("{} {}", notice.alert(), what),
        fmt::format("{} daemon {}", notice.labels.get("target"), daemon_of(notice)), at);
  }

  /// Properties 1 and 2.
  void add_missing_page(Concern concern, std::string_view manner, int at) {
    const bool has_other_page = std::ranges::any_of(run_->notices, [&](const Notice& notice) {
      return notice.is_page && cluster_of(notice) == concern.cluster && notice.arrived <= at &&
             at < notice.ended;
    });
    add(has_other_page ? 2 : 1, fmt::format("no page for {} {}", manner, name_of(concern.harm)),
        fmt::format("c{}", concern.cluster), at);
  }

  /// Only the time in which the daemon observes the harm and could report it counts.
  void check_steady_harm(Concern concern, Index daemon) {
    // A split brain must page even if it ends at once. Other pages may end before Alertmanager sends them.
    const bool is_split = concern.harm == Harm::split_brain;
    auto wait = wait_for(scenario(), concern);
    if (!wait) return;
    const auto& cluster = scenario().clusters[concern.cluster];
    if (is_split && cluster.one_node) *wait += kPostponement;
    for (int at = 0, observed = 0, streak = 0; at < run_->length(); ++at) {
      streak = observes(concern, daemon, at) && delivers(daemon, at) ? streak + 1 : 0;
      if (!is_harmed(concern, at) || is_paged(concern, at)) observed = streak = 0;
      // A shorter view may fall between the probe rounds.
      if (streak > 2 * cluster.interval) ++observed;
      if (observed <= *wait || (!is_split && observed <= *wait + kDelivery)) continue;
      const bool may_be_late =
          is_split && !always(at, at + kDelivery, [&](int t) { return delivers(daemon, t); });
      if (may_be_late || (is_split && is_ever_paged(concern, at, at + kDelivery))) continue;
      return add_missing_page(concern, "steady", at);
    }
  }

  /// A cluster that fails for a third of the time must page. Elections and glimpses do not count.
  void check_intermittent_harm(Concern concern, Index daemon) {
    constexpr int kWindow = 450;
    if (concern.harm > Harm::shards_degraded && concern.harm != Harm::unseen) return;
    if (scenario().change == Override::delayed || !wait_for(scenario(), concern)) return;
    const int shortest = std::max(10, 2 * scenario().clusters[concern.cluster].interval);
    std::vector<int> failing;
    for (int at = 0, streak = 0, since = 0; at < run_->length(); ++at) {
      streak = observes(concern, daemon, at) ? streak + 1 : 0;
      failing.push_back((at == 0 ? 0 : failing.back()) + (streak == shortest  ? shortest
                                                          : streak > shortest ? 1
                                                                              : 0));
      if (!delivers(daemon, at) || is_paged(concern, at)) since = at;
      if (at - since < kWindow || streak == 0) continue;
      // Both halves, so that one long failure is left to the check above.
      const auto half = [&](int end) {
        return failing[static_cast<Index>(end)] - failing[static_cast<Index>(end - (kWindow / 2))];
      };
      if (std::min(half(at), half(at - (kWindow / 2))) >= kWindow / 6)
        return add_missing_page(concern, "intermittent", at);
    }
  }

  /// Property 3.
  void check_early_end(Concern concern, const Notice& notice) {
    if (concern.harm == Harm::unseen || notice.has_expired || notice.ended >= run_->length() ||
        !states(*run_, notice, concern))
      return;
    const int end = notice.ended;
    const auto daemon = daemon_of(notice);
    if (!always(notice.began, end + 20, [&](int at) { return is_harmed(concern, at); })) return;
    // Otherwise the page was about the daemon's view, or the harm has been unknown for too long.
    const auto is_observed = [&](int at) { return observes(concern, daemon, at); };
    if (count(std::max(notice.began, end - kLongPeriod + 60), end - 30, is_observed) <=
        2 * longest_interval())
      return;
    // A split brain also ends if one side is no longer seen. An outage ends if only a write would show it,
    // or if a replaced primary that accepts writes returns.
    const auto can_mask = [](const Fault& fault) {
      return fault.kind == FaultKind::disk_full || fault.kind == FaultKind::promotion;
    };
    const bool needs_sight =
        concern.harm == Harm::split_brain ||
        (concern.harm == Harm::outage && std::ranges::any_of(scenario().faults, can_mask));
    if (needs_sight && !always(notice.began, end, is_observed)) return;
    if (!is_ever_paged(concern, end, end + 10)) add(3, "ended while the harm lasted", notice, end);
  }

  void check_period(const Notice& notice) {
    if (notice.alert() != "DivergedWrites" || notice.has_expired || notice.ended >= run_->length()) return;
    const bool lasts = std::ranges::any_of(run_->notices, [&](const Notice& copy) {
      return copy.alert() == notice.alert() && cluster_of(copy) == cluster_of(notice) &&
             (copy.has_expired || copy.ended >= std::min(run_->length(), notice.began + kLongPeriod - 60));
    });
    if (!lasts) add(3, "ended before its period", notice, notice.ended);
  }

  /// Properties 3 and 5: a page ends after the recovery, and is not endless while its subject is unknown.
  void check_late_end(const Notice& notice) {
    const auto cluster = cluster_of(notice);
    if (!cluster || notice.alert() == "DivergedWrites") return;
    for (int at = notice.arrived, healthy = 0; at < std::min(notice.ended, run_->length() - kDelivery);
         ++at) {
      const auto& harms = run_->at(at).harms[*cluster];
      // An outage keeps its first name, and a wider harm hides whether a narrower one has ended.
      const bool may_last = has_reason(*run_, notice, at) || harms.has(Harm::outage) ||
                            harms.has(Harm::split_brain) ||
                            !run_->at(at).daemons[daemon_of(notice)].sights[*cluster].has_response;
      healthy = may_last || !delivers(daemon_of(notice), at) ? 0 : healthy + 1;
      if (healthy > kLongPeriod + kLongestCalm + kDelivery) return add(3, "is endless", notice, at);
    }
  }

  /// Property 5. An election, which takes 2 s in the model, is no reason for a page.
  void check_reason(const Notice& notice) {
    const bool is_about_data = notice.alert() == "SplitBrain" || notice.alert() == "DivergedWrites";
    const int from = notice.began - (2 * longest_interval()) - (cluster_of(notice) ? 5 : kLongestCalm);
    // A daemon that takes over a target continues the alerts of another.
    const auto is_justified = [&](int at) {
      auto copy = notice;
      for (Index daemon = 0; daemon < scenario().daemons.size(); ++daemon) {
        if (cluster_of(notice) && scenario().clusters[*cluster_of(notice)].one_node)
          copy.labels.set("daemon", std::to_string(daemon));
        if (has_reason(*run_, copy, at)) return true;
      }
      return false;
    };
    if (count(from, notice.began + 1, is_justified) == 0 ||
        (!is_about_data && count(from - 120, notice.began + 5, is_justified) < 5))
      add(5, "paged without a reason", notice, notice.began);
  }

  /// Property 5.
  void check_recovery(const Notice& notice) {
    const bool has_period = !notice.is_page || notice.alert() == "DivergedWrites";
    int limit = scenario().repaired_at() + (has_period ? kLongPeriod : 0) + kPostponement +
                (3 * longest_interval()) + 30;
    // A daemon that dies while its target moves leaves its copy to expire.
    const auto is_dead = [&](int at) { return !run_->at(at).daemons[daemon_of(notice)].is_running; };
    const auto cluster = cluster_of(notice);
    if (cluster && scenario().clusters[*cluster].one_node && scenario().daemons.size() > 1 &&
        count(notice.arrived, limit, is_dead) > 0)
      limit += 9 * 60;
    if (notice.ended > limit && limit + kDelivery < run_->length())
      add(5, "outlasted the recovery", notice, limit);
  }

  /// Property 4: what one daemon reports about the first cluster alone, the whole installation reports too.
  void check_less_monitoring() {
    if (scenario().clusters.size() + scenario().daemons.size() == 2 && !scenario().explain) return;
    std::optional<Run> alone;
    for (int harm = 0; harm < std::to_underlying(Harm::unseen); ++harm) {
      const Concern concern{0, static_cast<Harm>(harm)};
      if (count(0, run_->length(), [&](int at) { return is_harmed(concern, at) && !is_paged(concern, at); }) <
          60)
        continue;
      if (!alone) {
        auto smaller = scenario();
        smaller.clusters.resize(1);
        smaller.daemons.resize(1);
        smaller.explain = false;
        smaller.tail = 1;
        alone = simulate(smaller);
      }
      for (const auto& notice : alone->notices) {
        int limit = notice.arrived + kPostponement + kDelivery;
        // Clusters that vanish together look like the daemon's isolation. That has a wait of its own, of
        // 60 s, which takes three minutes to add up if they fail for a third of the time.
        const auto is_all_unseen = [&](int at) {
          return std::ranges::all_of(run_->at(at).harms,
                                     [](const auto& harms) { return harms.has(Harm::unseen); });
        };
        if (scenario().clusters.size() > 1 && count(notice.began, limit, is_all_unseen) >= 30) limit += 180;
        if (!states(*alone, notice, concern) || notice.ended < limit) continue;
        const auto is_observed = [&](int at) { return observes(concern, 0, at); };
        const bool is_real =
            count(notice.arrived, limit, is_observed) >= 60 && count(limit - 30, limit, is_observed) > 0;
        if (is_real && always(notice.arrived, limit, [&](int at) { return delivers(0, at); }) &&
            !is_ever_paged(concern, notice.began, limit))
          add(4, fmt::format("more monitoring silenced {}", name_of(concern.harm)), "c0", notice.arrived);
      }
    }
  }

  /// Property 6. Rules follow a round within seconds, so a difference must show in successive samples.
  void check_views() {
    std::map<std::tuple<Index, std::string, std::string_view>, int> streaks;
    for (const auto& shown : run_->views) {
      const auto expect = [&](bool agrees, std::string_view what, int samples = 3) {
        auto& streak = streaks[{shown.daemon, shown.target, what}];
        streak = agrees ? 0 : streak + 1;
        if (streak >= samples)
          add(6, std::string(what), fmt::format("{} daemon {}", shown.target, shown.daemon), shown.at);
      };
      const auto cluster = static_cast<Index>(shown.target.back() - '0');
      const auto& sight = run_->at(shown.at).daemons[shown.daemon].sights[cluster];
      const bool is_confirmed =
          std::ranges::any_of(shown.health, [](const auto& entry) { return entry.second == 2; });
      const bool is_blind = shown.health.contains("blind") && shown.health.at("blind") > 0;
      expect(shown.status >= shown.firing, "the status is milder than an alert");
      expect(shown.firing < 2 || is_confirmed, "quorumwatch_health lacks a page");
      expect(!shown.responds || is_blind || shown.health.size() == 4, "quorumwatch_health is absent");
      // The status may be ahead of a page that is waiting, or show a symptom of a cause that has paged.
      const bool has_cause_page =
          scenario().explain && std::ranges::any_of(run_->notices, [&shown](const Notice& notice) {
            return notice.is_page && !cluster_of(notice) && daemon_of(notice) == shown.daemon &&
                   notice.began <= shown.at && shown.at < notice.ended;
          });
      const bool may_differ = sight.misses_member || has_cause_page || scenario().change == Override::delayed;
      expect(shown.status < 2 || shown.firing == 2 || may_differ, "the status is critical without a page",
             20);
    }
  }

  const Run* run_;
  std::vector<Violation> found_;
};

}  // namespace

std::vector<Violation> check_run(const Run& run) {
  return Checker(run).check();
}

Scenario shrink(Scenario scenario, const Violation& violation) {
  const auto try_without = [&](auto list, Index position) {
    auto smaller = scenario;
    (smaller.*list).erase((smaller.*list).begin() + static_cast<std::ptrdiff_t>(position));
    const bool still_fails =
        std::ranges::count(check_run(simulate(smaller)), violation.what, &Violation::what) > 0;
    if (still_fails) scenario = std::move(smaller);
    return still_fails;
  };
  for (bool is_smaller = true; std::exchange(is_smaller, false);) {
    while (scenario.clusters.size() > 1 && try_without(&Scenario::clusters, scenario.clusters.size() - 1))
      is_smaller = true;
    while (scenario.daemons.size() > 1 && try_without(&Scenario::daemons, scenario.daemons.size() - 1))
      is_smaller = true;
    for (auto i = scenario.faults.size(); i-- > 0;) is_smaller |= try_without(&Scenario::faults, i);
  }
  return scenario;
}

}  // namespace qw::sim
