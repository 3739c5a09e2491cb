#include "daemon/alerting/health/gauges.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/description.hpp"
#include "daemon/alerting/health/levels.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/health/worsening.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

constexpr MetricFamily kHealthFamily{
    .name = metric::kHealth,
    .type = MetricType::gauge,
    .help =
        "2 if the target has a confirmed problem with this impact, 1 if it has one that may still pass, and "
        "otherwise 0. impact is outage, data, blind or degraded. While the target cannot be probed, the "
        "series that would be 0 are absent. The built-in threshold alerts count if this daemon evaluates "
        "them. If an override lowers an alert to warning, its outage or data problem counts as degraded. At "
        "info, the problem does not count.",
    .labels = "impact"};
constexpr MetricFamily kProblemFamily{
    .name = metric::kProblem,
    .type = MetricType::gauge,
    .help =
        "2 while the alert of the problem fires, and 1 while it is too recent or another alert covers it. It "
        "has "
        "the labels of its alert, so a cause has no system or target. A configured label named code becomes "
        "exported_code. worsened is present if the harm is worse than that of an earlier page.",
    .labels =
        "code backend consumer_group name status topic scope member operation alarm kind reason part cause "
        "host peer slot state method direction worsened"};
constexpr MetricFamily kProblemInfoFamily{
    .name = metric::kProblemInfo,
    .type = MetricType::gauge,
    .help =
        "The texts of a problem, for annotations. severity is present while its alert is sent, and for 30 s "
        "before a warning about a member. Measurements "
        "in text are rounded down, and read \"at least\". The value is "
        "its size, such as a lag in seconds or the number of partitions, or else its age in seconds.",
    .labels =
        "code backend name status text first_step severity consumer_group topic precision scope member "
        "operation alarm kind "
        "reason part cause host peer slot state method direction worsened"};

// These texts are not further labels of quorumwatch_problem_info, because rules and dashboards join
// that series by ignoring a fixed list of labels, and a target's own labels may have any other name.
constexpr std::string_view kLabelsOfDetails =
    "code text backend consumer_group name status topic scope member operation alarm kind reason part cause "
    "host peer slot state method direction worsened";
constexpr MetricFamily kMembersFamily{
    .name = "quorumwatch_problem_members_info",
    .type = MetricType::gauge,
    .help =
        "1 for a reported problem to which the state of the members matters. text is the annotation members.",
    .labels = kLabelsOfDetails};
constexpr MetricFamily kSidesFamily{
    .name = "quorumwatch_problem_sides_info",
    .type = MetricType::gauge,
    .help = "1 for a reported split brain. text is the annotation sides, with one line for each leader.",
    .labels = kLabelsOfDetails};
constexpr MetricFamily kResolutionFamily{
    .name = "quorumwatch_problem_resolution_info",
    .type = MetricType::gauge,
    .help =
        "1 in the two minutes before an alert resolves without evidence. text is the annotation resolution.",
    .labels = kLabelsOfDetails};

constexpr MetricFamily kConsumerInUseFamily{
    .name = metric::kConsumerInUse,
    .type = MetricType::gauge,
    .help =
        "1 if the consumer is expected to run, or has made progress in two different hours. Otherwise 0, and "
        "its lost messages only raise a warning. Present only if the consumer has lost messages.",
    .labels = "consumer_group topic"};

std::vector<std::pair<const MetricFamily*, std::string>> details_of(const Problem& problem) {
  std::vector<std::pair<const MetricFamily*, std::string>> out;
  if (!problem.is_firing() || problem.code->alert.empty()) return out;
  if (!problem.members.empty()) out.emplace_back(&kMembersFamily, shorten(problem.members, kMaxProblemText));
  if (!problem.sides.empty()) out.emplace_back(&kSidesFamily, shorten_lines(problem.sides));
  if (will_end_without_evidence(problem)) out.emplace_back(&kResolutionFamily, kNoRecoverySeen);
  return out;
}

/// Only an explicit `warning` or `info` lowers a problem. A user's own severity or a template may page, and a
/// disabled alert may have been replaced by a rule that reads quorumwatch_health.
Severity severity_in_gauge(const Code& code, const Policy& policy) {
  const auto label = policy.severity_label(code);
  return label == "warning" || label == "info" ? severity_of_label(label) : code.severity;
}

}  // namespace

std::string shorten_lines(std::string_view text) {
  const auto lines = split(text, '\n');
  std::string out;
  for (const auto line : lines)
    out += (out.empty() ? "" : "\n") + shorten(line, kMaxProblemText / lines.size());
  return out;
}

std::span<const MetricFamily* const> families() {
  static constexpr const MetricFamily* kFamilies[] = {
      &kHealthFamily, &kProblemFamily,    &kProblemInfoFamily,  &kMembersFamily,
      &kSidesFamily,  &kResolutionFamily, &kConsumerInUseFamily};
  return kFamilies;
}

RoundPtr Gauges::make(const TargetId& target, const std::optional<Labels>& labels, const Episodes& episodes,
                      Levels levels, const Policy& policy, const Deferrals& deferrals, SteadyTime now,
                      WallTime wall) {
  auto round = std::make_shared<Round>();
  round->target = {.system = "", .name = "health of " + causes::describe(target)};
  round->number = ++rounds_;
  round->started = round->finished = now;
  round->success = round->derived = true;

  auto before = std::exchange(series_, {});
  const auto add = [&](const MetricFamily& family, const Labels& of_series, double value) {
    auto& series = before[{family.name, of_series}];
    if (!series)
      series = std::make_shared<const Series>(
          Series{.family = &family, .suffix = {}, .labels = PackedLabels(of_series)});
    if (series_.try_emplace({family.name, of_series}, series).second)
      round->samples.push_back({.series = series, .value = value});
  };

  auto texts = std::exchange(texts_, {});
  bool is_visible = true;
  for (const auto& [key, episode] : episodes) {
    for (const auto& problem : episode.problems) {
      if (problem.stage != Stage::reported && problem.state == State::healthy) continue;
      auto of_problem = problem.labels;
      if (const auto own = problem.labels.get("code"); !own.empty()) of_problem.set("exported_code", own);
      of_problem.set("code", problem.code->name);
      auto figures = problem.figures;
      const auto description = describe_problem(episode, problem, &figures);
      const auto& stable = texts_[of_problem] = stabilize(description, figures, texts[of_problem], now);
      const auto details = details_of(problem);
      if (!problem.code->alert.empty()) {
        for (const auto& worsened : problem.notified.alerts) {
          auto of_alert = of_problem;
          if (!worsened.empty()) of_alert.set(kWorsenedLabel, worsened);
          add(kProblemFamily, of_alert, problem.is_firing() ? 2 : 1);
          for (const auto& [family, text] : details) {
            of_alert.set("text", text);
            add(*family, of_alert, 1);
          }
        }
        add_level(levels, problem.impact, severity_in_gauge(*problem.code, policy),
                  /*is_confirmed=*/problem.stage != Stage::waiting && !problem.is_excused());
      }
      if ((problem.metric == metric::kProbeSuccess && !problem.code->alert.empty()) ||
          (problem.code->inferred && problem.impact == Impact::blind))
        is_visible = is_visible && problem.state == State::healthy;
      // The warnings of plain rules are folded under a warning that is about to fire, too.
      const bool is_sent = problem.stage == Stage::reported && problem.progress != Progress::absent;
      if (is_sent && !problem.code->alert.empty() && policy.covers(problem, *problem.code))
        of_problem.set("severity", policy.severity_label(*problem.code));
      if (!problem.precision.empty()) of_problem.set("precision", problem.precision);
      of_problem.set("text", stable.text);
      if (const auto step = first_step_of(problem, deferrals); !step.empty() && !problem.code->alert.empty())
        of_problem.set("first_step", shorten(step, kMaxProblemText));
      const double size = problem.value.value_or(std::max(0.0, std::floor(seconds(wall - problem.since))));
      for (const auto& worsened : alerts_with_text(problem, episodes)) {
        auto of_text = of_problem;
        if (!worsened.empty()) of_text.set(kWorsenedLabel, worsened);
        add(kProblemInfoFamily, of_text, size);
      }
    }
  }

  // An unreachable target whose alert is only `info` keeps its `outage` series. Without any series, the rules
  // would report a daemon that is too old to export quorumwatch_health.
  const bool has_no_level = levels == Levels{};
  for (std::size_t impact = 0; labels && impact < levels.size(); ++impact) {
    auto of_health = *labels;
    of_health.set("system", target.system);
    of_health.set("target", target.name);
    of_health.set("impact", name(static_cast<Impact>(impact)));
    if (is_visible || levels.at(impact) > 0 ||
        (has_no_level && static_cast<Impact>(impact) == Impact::outage))
      add(kHealthFamily, of_health, levels.at(impact));
  }

  for (const auto& [of_consumer, is_in_use] : consumers_)
    add(kConsumerInUseFamily, of_consumer, is_in_use ? 1 : 0);

  if (!layout_ || !layout_->is_of(round->samples))
    layout_ = std::make_shared<const PageLayout>(round->samples);
  round->layout = layout_;
  return round;
}

}  // namespace qw::health
