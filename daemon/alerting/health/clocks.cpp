#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/alerting/health/clock_groups.hpp"
#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/words.hpp"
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
        add_outlier(clock, "the clock of " + survey_->own_host(), clock.offset());
      } else if (&clock == &*furthest && apart > profile_->warning) {
        add_outlier(clock, "the clock of another member", std::copysign(seconds(apart), clock.offset()));
      }
    }
  }

  std::string describe_paging() const {
    return fmt::format(" At this offset, {}.", profile_->harm_of_page());
  }

  std::string describe_warning(double distance) const {
    const bool is_below_page = profile_->critical && std::abs(distance) <= seconds(profile_->paging());
    return fmt::format(
        " {}, {}.",
        is_below_page ? "Beyond " + words::duration(seconds(profile_->paging())) : "At this offset",
        profile_->harm);
  }

  static std::string figure_of(double distance) { return "about " + words::duration(distance); }

  ClockGroups find_groups() const {
    std::vector<HostClock> hosts;
    hosts.reserve(clocks_.size());
    for (const auto& clock : clocks_)
      hosts.push_back({.member = clock.member(), .offset = clock.offset(), .bound = clock.bound});
    return {*survey_, hosts, seconds(profile_->warning)};
  }

  static std::string_view direction(double offset) { return offset < 0 ? "behind" : "ahead of"; }

  Problem& add(ProblemCode code, const Sample* sample, std::string text, double offset) {
    if (!groups_) groups_ = find_groups();
    auto& problem = survey_->add(code, sample, std::move(text) + groups_->text(), {"source", "bound"});
    problem.first_step = groups_->first_step();
    problem.figures = {words::duration(offset)};
    problem.value = problem.entry.size = std::abs(offset);
    problem.precision = "about";
    problem.symptom = name(causes::Symptom::clock);
    problem.entry.kind = journal::Kind::clock;
    if (problem.code->severity == Severity::critical) problem.labels.set("state", "proved_skewed");
    return problem;
  }

  Problem& add_of_member(ProblemCode code, const MeasuredClock& clock, std::string_view reference,
                         double distance, std::string_view harm) {
    auto& problem = add(code, clock.sample,
                        fmt::format("the clock of {} is {} {} {}.{}", survey_->with_host(clock.member()),
                                    figure_of(distance), direction(distance), reference, harm),
                        distance);
    problem.entry.statement = fmt::format("{} by {} ± {}", clock.offset() < 0 ? "behind" : "ahead",
                                          spoken_duration(clock.offset()), spoken_duration(clock.bound));
    problem.entry.evidence.emplace_back(metric::kClockBoundSeconds, journal::print_number(clock.bound));
    return problem;
  }

  void add_skewed(const MeasuredClock& clock) {
    auto& entry = add_of_member(ProblemCode::member_clock_skewed, clock, "that of " + survey_->own_host(),
                                clock.offset(), describe_paging())
                      .entry;
    entry.statement += ", which exceeds the threshold of " + spoken_duration(seconds(profile_->paging()));
    entry.evidence.emplace_back(metric::kClockLimitSeconds,
                                journal::print_number(seconds(profile_->paging())));
  }

  void add_outlier(const MeasuredClock& clock, std::string_view reference, double distance) {
    auto& problem =
        add_of_member(ProblemCode::clock_outlier, clock, reference, distance, describe_warning(distance));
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
      auto& problem = add(ProblemCode::clocks_apart, sample,
                          fmt::format("the clock of {} is at least {} ahead of that of {}.{}",
                                      survey_->with_host(ahead.member()), words::duration(distance),
                                      survey_->with_host(behind.member()), describe_paging()),
                          distance);
      problem.precision = "at least";
      problem.witnesses = {std::string(ahead.member()), std::string(behind.member())};
      problem.entry.statement =
          fmt::format("the clocks of two members are at least {} apart", spoken_duration(distance));
    }
  }

  void add_own_outlier() {
    const double offset = -median_offset();
    for (const auto* sample : survey_->select(metric::kClockSkewSeconds, "bound", "lower")) {
      auto& problem = add(ProblemCode::own_clock_outlier, sample,
                          fmt::format("the clock of {} is {} {} the clocks of most members.",
                                      survey_->own_host(), figure_of(offset), direction(offset)),
                          offset);
      problem.entry.statement = "the quorumwatch host's clock disagrees with the members' clocks";
    }
  }

  Survey* survey_;
  const ClockProfile* profile_;
  std::vector<MeasuredClock> clocks_;
  std::vector<ClockInterval> intervals_;
  std::optional<ClockGroups> groups_;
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

Judgement judge_clocks_apart(const Problem& open, Survey& survey) {
  // The spread leaves out the clocks that cannot be read.
  const bool are_both_read = std::ranges::none_of(open.witnesses, [&survey](const std::string& member) {
    return survey.select(metric::kClockOffsetSeconds, "member", member).empty();
  });
  return survey.is_unknown(open.labels, are_both_read) ? Judgement{State::unknown}
                                                       : judge_by_measurement(open, survey);
}

}  // namespace qw::health
