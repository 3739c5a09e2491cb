#include "daemon/alerting/rules/saved_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/rules/saved_consumers.hpp"
#include "daemon/alerting/rules/saved_lag.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

/// Later times would overflow a WallTime.
constexpr Millis kLatestStart = 1LL << 43;

WallTime stored_time(Millis time) {
  return WallTime(std::chrono::milliseconds(std::clamp<Millis>(time, 0, kLatestStart)));
}

std::string print_targets(const std::vector<TargetId>& targets) {
  std::string out;
  for (const auto& target : targets) out += fmt::format("{} {}\n", target.system, target.name);
  return out;
}

std::string print_requests(const health::Problem& problem) {
  std::string out;
  for (const auto& [member, kind] : problem.failed_requests) out += fmt::format("{}\t{}\n", member, kind);
  return out;
}

ActiveAlert pack_problem(const health::Episode& episode, const health::Problem& problem, Millis now) {
  const auto millis = [](double seconds) { return std::to_string(std::llround(seconds * 1000)); };
  ActiveAlert out;
  out.labels = problem.labels;
  out.labels.set("alertname", problem.code->name);
  out.active_at = now;
  out.value = problem.value.value_or(-1);
  out.system = problem.target.system;
  out.target = problem.target.name;
  out.annotations = {{"description", problem.text},
                     {"first_step", problem.first_step},
                     {"sides", problem.sides},
                     {"subject", problem.subject},
                     {"metric", problem.metric},
                     {"witnesses", fmt::to_string(fmt::join(problem.witnesses, "\n"))},
                     {"denied", fmt::to_string(fmt::join(problem.denied, "\n"))},
                     {"affected", print_targets(problem.affected)},
                     {"impact", std::string(name(problem.impact))},
                     {"reported", problem.is_headline                        ? "headline"
                                  : problem.stage == health::Stage::reported ? "detail"
                                                                             : ""},
                     {"since", millis(seconds(problem.since.time_since_epoch()))},
                     {"last_observed", millis(seconds(problem.last_observed.time_since_epoch()))},
                     {"lasted", millis(problem.lasted)},
                     {"pending", problem.is_firing() ? "passed" : millis(problem.pending_for)},
                     {"failing", millis(episode.failing)},
                     {"blind", millis(episode.blind)},
                     {"longest_gap", millis(episode.longest_gap)},
                     {"stay", millis(episode.stay)},
                     {"unconfirmed", millis(problem.unconfirmed)},
                     {"precision", problem.precision},
                     {"failed_requests", print_requests(problem)},
                     {"worsened", fmt::to_string(fmt::join(problem.notified.alerts, ","))},
                     {"notified_extent", millis(problem.notified.extent)},
                     {"notified_ago", millis(problem.notified.ago)},
                     {"page", health::print_page(problem.notified.page)},
                     {"backlog", problem.backlog ? fmt::format("{:.0f}", *problem.backlog) : ""}};
  return out;
}

/// What a packed problem and a real alert have in common.
health::Problem problem_from(const ActiveAlert& alert, const health::Code& code, Millis since,
                             const Labels& added) {
  health::Problem out;
  out.code = &code;
  out.target = {.system = alert.system, .name = alert.target};
  for (const auto& [name, value] : alert.labels) {
    if (name != "alertname" && name != health::kWorsenedLabel && added.get(name).empty())
      out.labels.set(name, value);
  }
  out.text = alert.annotations.get("description");
  out.first_step = alert.annotations.get("first_step");
  out.sides = alert.annotations.get("sides");
  out.impact = code.impact;
  out.wait = code.wait;
  out.since = stored_time(since);
  return out;
}

/// The alert of a peer states its page only in a label, such as worsened="page 2".
health::Notified notified_by(const ActiveAlert& alert) {
  const auto value = alert.labels.get(health::kWorsenedLabel);
  health::Notified out{.alerts = {std::string(value)},
                       .page = health::first_page(alert.active_at, alert.active_at)};
  if (const auto words = split(value, ' '); words.size() == 2)
    out.page.number = out.page.joined = out.page.count = parse_int64(words.back()).value_or(1);
  return out;
}

health::Episode unpack_problem(const ActiveAlert& alert) {
  const auto* const code = health::find_code(alert.labels.get("alertname"));
  if (code == nullptr) return {};
  const auto& fields = alert.annotations;
  const auto millis = [&fields](std::string_view name) { return parse_int64(fields.get(name)).value_or(0); };
  const auto duration = [&](std::string_view name) {
    return static_cast<double>(std::max<Millis>(millis(name), 0)) / 1000;
  };

  auto problem = problem_from(alert, *code, millis("since"), {});
  // Release 0.4.0 stored only when the problem was saved.
  problem.last_observed = stored_time(parse_int64(fields.get("last_observed")).value_or(alert.active_at));
  problem.subject = fields.get("subject");
  problem.metric = fields.get("metric");
  for (const auto witness : split(fields.get("witnesses"), '\n')) {
    if (!witness.empty()) problem.witnesses.emplace(witness);
  }
  for (const auto part : split(fields.get("denied"), '\n')) {
    if (!part.empty()) problem.denied.emplace(part);
  }
  for (const auto target : split(fields.get("affected"), '\n')) {
    if (const auto parts = split(target, ' '); parts.size() == 2)
      problem.affected.push_back({.system = std::string(parts[0]), .name = std::string(parts[1])});
  }
  if (alert.value >= 0) problem.value = alert.value;
  if (fields.get("impact") == name(health::Impact::blind)) problem.impact = health::Impact::blind;
  if (!fields.get("reported").empty()) problem.stage = health::Stage::reported;
  problem.is_headline = fields.get("reported") == "headline";
  problem.progress =
      parse_int64(fields.get("pending")) ? health::Progress::pending : health::Progress::firing;
  if (problem.stage != health::Stage::reported) problem.progress = health::Progress::absent;
  problem.pending_for = duration("pending");
  problem.lasted = duration("lasted");
  problem.unconfirmed = duration("unconfirmed");
  problem.precision = fields.get("precision");
  for (const auto line : split(fields.get("failed_requests"), '\n')) {
    if (const auto tab = line.find('\t'); tab != std::string_view::npos)
      problem.failed_requests.emplace(line.substr(0, tab), line.substr(tab + 1));
  }
  problem.notified = {.extent = duration("notified_extent"), .ago = duration("notified_ago")};
  if (const auto alerts = split(fields.get("worsened"), ','); !alerts.empty())
    problem.notified.alerts.assign(alerts.begin(), alerts.end());
  // Releases up to 0.7.0 stored no page. Their alerts must keep their labels.
  if (problem.stage == health::Stage::reported) {
    const auto since = problem.since.time_since_epoch() / std::chrono::milliseconds(1);
    problem.notified.page = health::parse_page(fields.get("page")).value_or(health::first_page(since, since));
  }
  if (const auto backlog = parse_int64(fields.get("backlog")))
    problem.backlog = static_cast<double>(*backlog);
  return {.problems = {std::move(problem)},
          .failing = duration("failing"),
          .blind = duration("blind"),
          .longest_gap = duration("longest_gap"),
          .stay = duration("stay")};
}

}  // namespace

SavedRule pack_problems(std::span<const std::shared_ptr<const health::Episodes>> state, Millis now) {
  SavedRule out{.group = "", .rule = std::string(kProblemsRule), .labels = "", .alerts = {}};
  for (const auto& episodes : state) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (!problem.code->alert.empty()) out.alerts.push_back(pack_problem(episode, problem, now));
      }
    }
  }
  return out;
}

void restore_problems(health::Verdict& verdict, const SavedState& state) {
  const auto packed = std::ranges::find(state.rules, kProblemsRule, &SavedRule::rule);
  if (packed == state.rules.end()) return;
  std::vector<health::Episode> episodes;
  for (const auto& record : packed->alerts) {
    auto& episode = episodes.emplace_back(unpack_problem(record));
    if (record.is_expired) health::expire(episode, verdict.policy());
  }
  unpack_lag(*packed, verdict.lag_bounds());
  unpack_consumers(*packed, verdict);
  verdict.restore(std::move(episodes));
}

ActiveAlert pack_problem_of(const ActiveAlert& alert, const health::Code& code, const Labels& added,
                            Millis now) {
  auto problem = problem_from(alert, code, alert.active_at, added);
  // The rule adds the name of the target again.
  if (const auto colon = problem.text.find(": "); !alert.target.empty() && colon != std::string::npos)
    problem.text.erase(0, colon + 2);
  problem.lasted = static_cast<double>(std::max<Millis>(now - alert.active_at, 0)) / 1000;
  problem.last_observed = stored_time(alert.unknown_since.value_or(now));
  problem.is_headline = alert.state == AlertState::firing;
  if (problem.is_headline) {
    problem.stage = health::Stage::reported;
    problem.progress = health::Progress::firing;
    problem.notified = notified_by(alert);
  }
  if (code.is_measured()) {
    problem.subject = health::journal_subject(problem.labels);
    problem.precision = "at least";
    // The value of these rules was a flag, so only the stored text has the measurement.
    const bool is_flag = code.metric == metric::kConsumerStatus || code.metric == metric::kRttLossConfirmed ||
                         code.metric.starts_with(metric::kClockPrefix);
    problem.value = is_flag ? 0 : alert.value;
  }
  auto out = pack_problem({}, problem, now);
  out.is_expired = alert.is_expired;
  return out;
}

}  // namespace qw::rules
