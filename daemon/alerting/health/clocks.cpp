#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/clock_agreement.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// A member's clock, relative to that of the quorumwatch host.
struct MeasuredClock {
  const Sample* sample;
  double bound;

  std::string_view member() const { return label(sample, "member"); }
  double offset() const { return sample->value; }
  ClockInterval interval() const {
    // Offsets of centuries must not overflow.
    static constexpr double kFar = 1e9;
    const auto exact = [](double time) {
      return Nanoseconds(std::llround(std::clamp(time, -kFar, kFar) * 1e9));
    };
    return {.from = exact(offset() - bound), .to = exact(offset() + bound)};
  }
};

class ClockSurvey {
 public:
  ClockSurvey(Survey& survey, const ClockProfile& profile) : survey_(&survey), profile_(&profile) {
    for (const auto* offset : survey.select(metric::kClockOffsetSeconds, "source", "all")) {
      for (const auto* bound : survey.select(metric::kClockBoundSeconds, "member", label(offset, "member"))) {
        if (label(bound, "source") == "all") clocks_.push_back({.sample = offset, .bound = bound->value});
      }
    }
    for (const auto& clock : clocks_) intervals_.push_back(clock.interval());
  }

  void find_pages() {
    for (const auto& clock : clocks_) {
      if (clock.interval().at_least() > profile_->paging()) add_skewed(clock);
    }
    if (const auto apart = spread(intervals_); apart && apart->at_least > profile_->paging())
      add_apart(seconds(apart->at_least));
  }

  void find_warnings() {
    const ClockCourt majority(intervals_, profile_->warning);
    const bool blames_own = clocks_.size() > 1 && majority.guilty({});
    if (blames_own) add_own_outlier();
    if (clocks_.size() > 2 && majority.agreed()) {
      for (const auto& clock : clocks_) {
        if (majority.guilty(clock.interval()))
          add_outlier(clock, "the clocks of most members", clock.offset() - median_offset());
      }
    } else if (!blames_own) {
      find_warnings_without_majority();
    }
  }

 private:
  /// The quorumwatch host's clock is then the only reference.
  void find_warnings_without_majority() {
    const auto distance = [](const MeasuredClock& clock) { return clock.interval().at_least(); };
    const auto apart = spread(intervals_).value_or(ClockSpread()).at_least;
    const auto furthest = std::ranges::max_element(clocks_, {}, distance);
    for (const auto& clock : clocks_) {
      // The page says more.
      if (std::max(distance(clock), apart) > profile_->paging()) continue;
      if (distance(clock) > profile_->warning) {
        add_outlier(clock, "the clock of the quorumwatch host", clock.offset());
      } else if (&clock == &*furthest && apart > profile_->warning) {
        add_outlier(clock, "the clock of another member", std::copysign(seconds(apart), clock.offset()));
      }
    }
  }

  std::string describe_paging() const {
    return fmt::format("by more than {}. At this offset, {}.", spoken_duration(seconds(profile_->paging())),
                       profile_->harm_of_page());
  }

  std::string describe_warning() const {
    const auto harm = profile_->critical
                          ? fmt::format("Beyond {}", spoken_duration(seconds(profile_->paging())))
                          : "At this offset";
    return fmt::format("by more than {}. {}, {}.", spoken_duration(seconds(profile_->warning)), harm,
                       profile_->harm);
  }

  static std::string_view direction(double offset) { return offset < 0 ? "behind" : "ahead of"; }

  Problem& add(ProblemCode code, const Sample* sample, std::string text, double offset) {
    auto& problem = survey_->add(code, sample, std::move(text), {"source", "bound"});
    problem.value = problem.entry.size = std::abs(offset);
    problem.precision = "about";
    problem.symptom = name(causes::Symptom::clock);
    problem.entry.kind = journal::Kind::clock;
    if (problem.code->severity == Severity::critical) problem.labels.set("state", "proved_skewed");
    return problem;
  }

  Problem& add_of_member(ProblemCode code, const MeasuredClock& clock, std::string_view rest) {
    auto& problem =
        add(code, clock.sample, fmt::format("the clock of {} {}", survey_->with_host(clock.member()), rest),
            clock.offset());
    problem.entry.statement = fmt::format("{} by {} ± {}", clock.offset() < 0 ? "behind" : "ahead",
                                          spoken_duration(clock.offset()), spoken_duration(clock.bound));
    problem.entry.evidence.emplace_back(metric::kClockBoundSeconds, journal::print_number(clock.bound));
    problem.first_step = fmt::format(
        "Check the time service on the host of {} and on the quorumwatch host, for example with `chronyc "
        "tracking`. Do not step the clock under a running database.",
        clock.member());
    return problem;
  }

  void add_skewed(const MeasuredClock& clock) {
    auto& entry = add_of_member(ProblemCode::member_clock_skewed, clock,
                                fmt::format("is {} that of the quorumwatch host {}",
                                            direction(clock.offset()), describe_paging()))
                      .entry;
    entry.statement += ", which exceeds the threshold of " + spoken_duration(seconds(profile_->paging()));
    entry.evidence.emplace_back(metric::kClockLimitSeconds,
                                journal::print_number(seconds(profile_->paging())));
  }

  void add_outlier(const MeasuredClock& clock, std::string_view reference, double distance) {
    auto& problem =
        add_of_member(ProblemCode::clock_outlier, clock,
                      fmt::format("is {} {} {}", direction(distance), reference, describe_warning()));
    problem.value = problem.entry.size = std::abs(distance);
    problem.entry.statement = fmt::format("clock differs from {}", reference);
  }

  double median_offset() const {
    auto sorted = clocks_;
    std::ranges::sort(sorted, {}, &MeasuredClock::offset);
    return sorted[sorted.size() / 2].offset();
  }

  void add_apart(double distance) {
    const auto [behind, ahead] = std::ranges::minmax(clocks_, {}, &MeasuredClock::offset);
    for (const auto* sample : survey_->select(metric::kClockSkewSeconds, "bound", "lower")) {
      auto& problem =
          add(ProblemCode::clocks_apart, sample,
              fmt::format("the clock of {} is ahead of that of {} {}", survey_->with_host(ahead.member()),
                          survey_->with_host(behind.member()), describe_paging()),
              distance);
      problem.precision = "at least";
      problem.witnesses = {std::string(ahead.member()), std::string(behind.member())};
      problem.entry.statement =
          fmt::format("the clocks of two members are at least {} apart", spoken_duration(distance));
      problem.first_step =
          "Compare the time sources of the members, for example with `chronyc sources`. Do not step the "
          "clock "
          "under a running database.";
    }
  }

  void add_own_outlier() {
    const double offset = -median_offset();
    for (const auto* sample : survey_->select(metric::kClockSkewSeconds, "bound", "lower")) {
      auto& problem = add(
          ProblemCode::own_clock_outlier, sample,
          fmt::format("the clock of the quorumwatch host is {} the clocks of most members by more than {}.",
                      direction(offset), spoken_duration(seconds(profile_->warning))),
          offset);
      problem.entry.statement = "the quorumwatch host's clock disagrees with the members' clocks";
      problem.first_step =
          "Check the time service on the quorumwatch host, for example with `chronyc tracking`. Do not "
          "change "
          "the clocks of the members.";
    }
  }

  Survey* survey_;
  const ClockProfile* profile_;
  std::vector<MeasuredClock> clocks_;
  std::vector<ClockInterval> intervals_;
};

}  // namespace

void find_clock_problems(Survey& survey) {
  const auto limits = survey.select(metric::kClockLimitSeconds);
  if (limits.empty()) return;
  const auto& profile = clock_profile(label(limits.front(), "profile"));
  // Clocks this close to the reference are within the threshold of each other, too.
  const auto is_close = [&profile](const Sample* offset) {
    return std::abs(offset->value) <= seconds(profile.warning) / 2;
  };
  if (std::ranges::all_of(survey.select(metric::kClockOffsetSeconds), is_close)) return;
  ClockSurvey clocks(survey, profile);
  clocks.find_pages();
  clocks.find_warnings();
}

}  // namespace qw::health
