// Injects one or two faults into generated installations, and compares the diagnosis with the model.
// QW_DEEP=1 runs ten times as many cases. QW_SHOW_CASES=1 prints every case that is not diagnosed exactly.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "tests/unit/alerting/causes/claims.hpp"
#include "tests/unit/alerting/causes/simulated_daemon.hpp"

namespace qw::installation {
namespace {

using ResourceNames = std::set<std::string>;

struct Score {
  Index cases = 0;
  /// Every set of at most as many faults that gives the same results is on the same resources.
  Index determined = 0;
  Index exact = 0;  ///< determined, and the causes name the faulty resources and no others
  /// Determined, and each faulty resource is a suspect of a cause, and each cause has one as a suspect.
  Index suspected = 0;
  /// A cause blames a healthy resource, and no equivalent set of faults disturbs that resource.
  Index wrong = 0;
  Index misled = 0;  ///< a cause blames a healthy resource that an equivalent set of faults does disturb
  Index false_summaries = 0;  ///< a phrase is false for every equivalent set of faults
  Index overstated = 0;       ///< a phrase is false, but true for an equivalent set
  Index order_dependent = 0;
  Index compared = 0, disagreeing = 0;  ///< pairs of daemons that reach one another
};

ResourceNames faulty_resources(const Installation& site, const Faults& faults) {
  ResourceNames names{resource_of(site, faults.first), resource_of(site, faults.second)};
  names.erase("");
  return names;
}

/// A cause with several paths claims that each of them is faulty.
void add_each_path(const causes::Finding& finding, causes::Causes& into) {
  for (const auto& path : finding.suspects) {
    auto& part = into.emplace_back(finding.cause);
    part.host = path.second;
    part.peer = path.first;
    part.suspects = {describe(path)};
  }
}

causes::Causes diagnose_causes(const std::vector<const Observation*>& observations,
                               const causes::Site& site) {
  causes::Causes found;
  for (auto& finding : causes::diagnose(observations, site, {})) {
    // Which of many failures are listed may depend on their order.
    finding.cause.evidence.clear();
    if (has_several_paths(finding.cause)) {
      add_each_path(finding, found);
    } else {
      found.push_back(std::move(finding.cause));
    }
  }
  return found;
}

/// The alerts' labels. A daemon finds its resolver, its account and wrong clocks by itself.
ResourceNames common_labels(const causes::Causes& found) {
  using enum causes::Kind;
  ResourceNames labels;
  for (const auto& cause : found) {
    if (cause.kind != resolver_failing && cause.kind != login_rejected && cause.kind != clock_skewed)
      labels.insert(fmt::format("{} {} {}", name(cause.kind), cause.ends(), cause.member));
  }
  return labels;
}

/// Scores the diagnosis of one random daemon.
class Trial {
 public:
  Trial(SimulatedCase& simulated, std::uint64_t seed)
      : case_(&simulated),
        seed_(seed),
        daemon_(simulated.running.front()),
        observations_(simulated.daemons[daemon_].observations()),
        found_(diagnose_causes(observations_, simulated.daemons[daemon_].site())),
        equivalent_(equivalent_faults(simulated.site, simulated.possible, simulated.faults,
                                      simulated.questions_of(daemon_))) {}

  void add_to(Score& score) {
    ++score.cases;
    score_precision(score);
    score_claims(score);
    case_->dice.shuffle(observations_);
    if (diagnose_causes(observations_, case_->daemons[daemon_].site()) != found_)
      count(score.order_dependent, "depends on the order");
    score_agreement(score);
  }

 private:
  Claims claims_of(const causes::Cause& cause) const {
    return {case_->site, case_->site.daemons[daemon_].host, cause};
  }

  void score_precision(Score& score) const {
    const auto faulty = faulty_resources(case_->site, case_->faults);
    if (std::ranges::any_of(equivalent_, [&](const Faults& alternative) {
          return faulty_resources(case_->site, alternative) != faulty;
        }))
      return;
    ++score.determined;
    ResourceNames named, suspected;
    bool all_have_one = true;
    for (const auto& cause : found_) {
      const auto claims = claims_of(cause);
      named.insert(claims.subject());
      bool has_one = false;
      for (const auto& resource : faulty) {
        if (!claims.suspects(resource)) continue;
        suspected.insert(resource);
        has_one = true;
      }
      all_have_one = all_have_one && has_one;
    }
    const bool is_suspected = all_have_one && suspected == faulty;
    if (is_suspected) ++score.suspected;
    if (named == faulty) {
      ++score.exact;
    } else {
      show(is_suspected ? "only suspected" : "inexact");
    }
  }

  void score_claims(Score& score) const {
    const auto any_cause = [this](const auto& is_bad, bool for_all_equivalent) {
      return std::ranges::any_of(found_, [&](const causes::Cause& cause) {
        const auto holds = [&](const Faults& faults) { return is_bad(claims_of(cause), faults); };
        return for_all_equivalent ? std::ranges::all_of(equivalent_, holds) : holds(case_->faults);
      });
    };
    const auto blames = [](const Claims& claims, const Faults& alternative) {
      return claims.blames_healthy(alternative);
    };
    if (any_cause(blames, true)) {
      count(score.wrong, "wrong");
    } else if (any_cause(blames, false)) {
      count(score.misled, "misled");
    }
    const auto errs = [](const Claims& claims, const Faults& alternative) {
      return !claims.false_phrase(alternative).empty();
    };
    if (any_cause(errs, true)) {
      count(score.false_summaries, "false summary");
    } else if (any_cause(errs, false)) {
      count(score.overstated, "overstated");
    }
  }

  void score_agreement(Score& score) const {
    const Index other = case_->running.back();
    if (other == daemon_ || !case_->reaches(other, daemon_) || !case_->reaches(daemon_, other)) return;
    ++score.compared;
    auto& daemon = case_->daemons[other];
    const auto labels = common_labels(diagnose_causes(daemon.observations(), daemon.site()));
    if (labels != common_labels(found_))
      count(score.disagreeing, fmt::format("disagrees with {} {}", daemon.site().own, labels));
  }

  void count(Index& counter, std::string_view problem) const {
    ++counter;
    show(problem);
  }

  void show(std::string_view problem) const {
    if (std::getenv("QW_SHOW_CASES") == nullptr) return;
    const auto& site = case_->site;
    fmt::print("{}: seed {}, {} hosts, {} clusters, daemon {} with {} targets: {}", problem, seed_,
               site.hosts.size(), site.clusters.size(), case_->daemons[daemon_].site().own,
               site.daemons[daemon_].clusters.size(), describe(site, case_->faults));
    for (const auto& cause : found_) fmt::print(" | {} {}", cause.summary, cause.suspects);
    fmt::print("\n");
  }

  SimulatedCase* case_;
  std::uint64_t seed_;
  Index daemon_;
  std::vector<const Observation*> observations_;
  causes::Causes found_;
  std::vector<Faults> equivalent_;
};

Score run_cases(Layout layout, Index least_hosts, Index most_hosts, Index cases) {
  Score score;
  for (std::uint64_t i = 0; i < cases * (is_deep_run() ? 10 : 1); ++i) {
    const auto seed = least_hosts * 1'000'000 + i;
    SimulatedCase simulated(layout, least_hosts, most_hosts, seed);
    Trial(simulated, seed).add_to(score);
  }
  fmt::print(
      "{} cases: {} of {} determined are exact and {} suspected; {} wrong, {} misled; {} false and {} "
      "overstated summaries; "
      "{} "
      "of {} pairs of daemons disagree\n",
      score.cases, score.exact, score.determined, score.suspected, score.wrong, score.misled,
      score.false_summaries, score.overstated, score.disagreeing, score.compared);
  EXPECT_EQ(score.order_dependent, 0U);
  return score;
}

/// The measured levels, in percent. The goals are 95% exact, and none of the others.
/// The deep run has more of the rare pairs of faults that look like one fault.
struct ScoreLimits {
  double exact, wrong, false_summaries, disagreeing;
};

void expect_within(const Score& score, const ScoreLimits& limits) {
  const auto percent = [](Index part, Index whole) {
    return 100 * static_cast<double>(part) / static_cast<double>(std::max<Index>(whole, 1));
  };
  EXPECT_GE(percent(score.exact, score.determined), limits.exact);
  EXPECT_LE(percent(score.wrong, score.cases), limits.wrong);
  EXPECT_LE(percent(score.false_summaries, score.cases), limits.false_summaries);
  EXPECT_LE(percent(score.disagreeing, score.compared), limits.disagreeing);
}

TEST(GeneratedFaults, SingleDaemonWithFewHosts) {
  constexpr ScoreLimits kShort{.exact = 93, .wrong = 0.5, .false_summaries = 0.3, .disagreeing = 0};
  constexpr ScoreLimits kDeep{.exact = 92.7, .wrong = 0.92, .false_summaries = 0.32, .disagreeing = 0};
  expect_within(run_cases(Layout::single_daemon, 2, 6, 1000), is_deep_run() ? kDeep : kShort);
}

TEST(GeneratedFaults, SingleDaemonWithManyHosts) {
  expect_within(run_cases(Layout::single_daemon, 7, 50, 1000),
                {.exact = 90, .wrong = 0.5, .false_summaries = 0.3, .disagreeing = 0});
}

TEST(GeneratedFaults, DaemonsOnFewHosts) {
  constexpr ScoreLimits kShort{.exact = 95, .wrong = 0, .false_summaries = 0, .disagreeing = 0};
  constexpr ScoreLimits kDeep{.exact = 96, .wrong = 0.21, .false_summaries = 0.04, .disagreeing = 0};
  expect_within(run_cases(Layout::daemon_on_every_host, 2, 5, 300), is_deep_run() ? kDeep : kShort);
}

TEST(GeneratedFaults, DaemonsInAFullMesh) {
  expect_within(run_cases(Layout::daemon_on_every_host, 6, 17, 10),
                {.exact = 95, .wrong = 0, .false_summaries = 0, .disagreeing = 0});
}

TEST(GeneratedFaults, DaemonsInASparseMesh) {
  expect_within(run_cases(Layout::daemon_on_every_host, 18, 50, 2),
                {.exact = 95, .wrong = 0, .false_summaries = 0, .disagreeing = 0});
}

}  // namespace
}  // namespace qw::installation
