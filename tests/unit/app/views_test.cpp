// Replays recordings, and compares severity, cause, start and end across the alerts, the API, the pages,
// the report, `once` and the queries of Grafana's overview. tests/deep/views passes all recordings in
// QW_VIEW_RECORDINGS.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/figures.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/app/commands/once.hpp"
#include "daemon/app/commands/status.hpp"
#include "daemon/app/inputs.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/recording/files.hpp"
#include "daemon/history/replay/families.hpp"
#include "daemon/history/replay/rule_player.hpp"
#include "daemon/history/replay/signal_player.hpp"
#include "daemon/web/api/api_health.hpp"
#include "daemon/web/api/api_incidents.hpp"
#include "daemon/web/pages/incident_page.hpp"
#include "daemon/web/pages/lists.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/sections.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using testing::HasSubstr;

/// The query of a panel of Grafana's overview, with all systems and targets selected.
promql::ExprPtr overview_query(std::string_view title) {
  std::ifstream file(fmt::format("{}/dashboards/grafana/overview.json", test::source_dir()));
  const auto dashboard = boost::json::parse(std::string(std::istreambuf_iterator<char>(file), {}));
  std::string query;
  const auto search = [&](const boost::json::value& panels) {
    for (const auto& panel : panels.as_array()) {
      if (panel.at("title").as_string() == title) query = panel.at("targets").at(0).at("expr").as_string();
    }
  };
  search(dashboard.at("panels"));
  for (const auto& row : dashboard.at("panels").as_array()) {
    if (const auto* collapsed = row.as_object().if_contains("panels")) search(*collapsed);
  }
  for (const std::string_view variable : {"$cluster", "$job", "$system", "$target"}) {
    while (query.contains(variable)) query.replace(query.find(variable), variable.size(), ".*");
  }
  return promql::parse(query).value();
}

/// Connects the parts as the daemon does.
class ViewsOfRecording {
 public:
  explicit ViewsOfRecording(const Inputs& inputs)
      : signals_(replay::tunings_of(inputs.config)),
        player_(inputs.rules, settings_of(inputs.config, "http://daemon")) {}

  void play(recording::Recorded recorded) {
    const auto round = signals_.play(std::move(recorded));
    rounds_[round->target] = round;
    now_ = round->at + (round->finished - round->started);
    latest_ = std::max(latest_, round->finished);
    player_.observe(round);
    const auto before = events_.size();
    record(player_.take_changes());
    record(player_.take_causes());
    record(player_.take_events());
    compare_current_views();
    if (events_.size() == before) return;
    compare_alerts();
    // The stored round includes the lag from before a restart.
    for (const auto snapshot = player_.series().snapshot(); const auto& stored : snapshot->rounds) {
      if (stored->target == round->target) compare_once(*stored);
    }
    compare_grafana(*round);
  }

  /// Returns one line for each incident.
  std::string compare_history() const {
    journal::ReportOptions options;
    options.to = now_;
    const auto report = journal::without_markdown(write_report(events_, index_, options));
    const auto json = boost::json::parse(exporting::report_json({}, index_, options));
    std::string lines;
    for (const auto& incident : json.at("incidents").as_array()) {
      const auto id = text(incident, "id"), severity = text(incident, "severity"),
                 cause = text(incident, "cause_summary");
      const auto since = parse_timestamp(text(incident, "headline_since")).value_or(WallTime());
      const auto ended = parse_timestamp(text(incident, "headline_ended"));
      const auto duration = spoken_duration(seconds(ended.value_or(now_) - since));
      const auto line = fmt::format("| {} | {} | {} | {} | {} | {}{}", id, severity,
                                    text(incident, "headline"), cause.empty() ? "not identified" : cause,
                                    print_timestamp(since).substr(0, 19).replace(10, 1, " "), duration,
                                    ended ? "," : " so far");
      EXPECT_THAT(report, HasSubstr(line));
      lines += line + (incident.at("paged").as_bool() ? " paged\n" : "\n");
      const auto own = page(id), list = page("");
      const auto row = list.rfind("<tr>", list.find(id));
      for (const auto& html :
           {own.substr(0, own.find("</section>")), list.substr(row, list.find("</tr>", row) - row)}) {
        for (const auto& part : {"badge " + severity, text(incident, "headline"), cause, format_time(since),
                                 !ended           ? "ongoing"
                                 : *ended > since ? "ended after " + duration
                                                  : ""})
          EXPECT_THAT(html, HasSubstr(status::escaped(part)));
      }
    }
    return lines;
  }

  std::size_t links() const { return links_.size(); }

 private:
  static std::string text(const boost::json::value& object, std::string_view key) {
    const auto* value = object.at(key).if_string();
    return value != nullptr ? std::string(*value) : "";
  }

  std::string page(const std::string& id) const {
    return status::incident_page(view(), id, journal::read_incidents("", events_, id).value());
  }

  void record(std::vector<journal::Event> events) {
    for (auto& event : events) {
      make_safe(event);
      index_.take(event);
      events_.push_back(std::move(event));
    }
  }

  status::View view() const {
    auto snapshot = std::make_shared<store::Snapshot>();
    for (const auto& [id, round] : rounds_) snapshot->rounds.push_back(round);
    status::View out;
    out.snapshot = std::move(snapshot);
    out.alerts = status::alerts_of(player_.engine(), {});
    out.problems = player_.watch().problems();
    status::list_alerts(out);
    out.causes = player_.causes();
    out.incidents = index_.open();
    out.wall = now_;
    return out;
  }

  void compare_alerts() {
    for (const auto& alert :
         player_.engine().alerts(now_.time_since_epoch() / std::chrono::milliseconds(1), {})) {
      const auto url = alert->annotations.get("incident_url");
      const std::string link(url.substr(url.rfind('/') + 1));
      SCOPED_TRACE(fmt::format("{} {}", alert->labels.get("alertname"), link));
      const auto* incident = index_.find(link);
      ASSERT_NE(incident, nullptr);
      const auto [first, is_new] = links_.try_emplace(link, incident->id);
      EXPECT_EQ(index_.find(first->second), incident);
      EXPECT_GE(incident->worst.severity, journal::severity(alert->labels.get("severity")));
      EXPECT_LE(incident->since, alert->starts_at + std::chrono::seconds(1));
      EXPECT_GE(incident->ended.value_or(WallTime::max()), alert->ends_at.value_or(WallTime::max()));
      const auto target = alert->labels.get("target");
      EXPECT_TRUE(incident->affects(target));
      if (is_new && alert->annotations.get("cause").contains('.')) {
        EXPECT_FALSE(incident->cause().empty()) << alert->annotations.get("cause");
      }
    }
  }

  /// What the outbox has, without the alerts that have ended.
  auto notifications() const {
    auto out = player_.engine().alerts(now_.time_since_epoch() / std::chrono::milliseconds(1), {});
    std::erase_if(out, [](const auto& alert) { return alert->ends_at.has_value(); });
    return out;
  }

  /// /alerts and `status`.
  void compare_lists(const status::View& shown, const boost::json::value& api) const {
    const auto alerts = status::list_page(shown, {.list = status::List::alerts});
    for (const auto& alert : notifications())
      EXPECT_THAT(alerts, HasSubstr(fmt::format(">{}<", alert->labels.get("alertname"))));
    for (const auto& problem : player_.engine().verdict().problems()) {
      if (problem.state != health::State::failing) continue;
      EXPECT_THAT(alerts, HasSubstr(fmt::format(">{}<", problem.code->alert)));
    }
    EXPECT_EQ(status_screen(boost::json::serialize(api), "", false).value().state,
              text(api.at("verdict"), "state"));
  }

  /// A target is at least as bad as its notifications, and healthy only if quorumwatch_health confirms
  /// nothing.
  void compare_state(const TargetId& id, const std::string& state) const {
    const auto severity = journal::severity(state).value_or(journal::Severity::info);
    for (const auto& alert : notifications()) {
      if (alert->labels.get("system") != id.system || alert->labels.get("target") != id.name) continue;
      EXPECT_GE(severity, health::severity_of_label(alert->labels.get("severity")))
          << alert->labels.get("alertname");
    }
    double level = 0;
    for (const auto snapshot = player_.series().snapshot(); const auto& round : snapshot->derived) {
      for (const auto& [series, value] : round->samples) {
        if (series->family->name == "quorumwatch_health" && series->labels.get("system") == id.system &&
            series->labels.get("target") == id.name)
          level = std::max(level, value);
      }
    }
    EXPECT_TRUE(severity == journal::Severity::info ? level < 2 : level > 0 || !notifications().empty())
        << id.name << " is " << state << " with level " << level;
  }

  void compare_current_views() const {
    const auto shown = view();
    const auto api = boost::json::parse(*exporting::health_reply(shown, {}, "").body);
    const auto section_of = [](const boost::json::value& verdict) {
      const auto state = text(verdict, "state");
      return fmt::format(R"(<section id="wrong" class="{}")", state == "healthy" ? "good" : state);
    };
    status::Html overview;
    write_wrong_now(shown, overview);
    EXPECT_THAT(overview.str(), testing::StartsWith(section_of(api.at("verdict"))));
    compare_lists(shown, api);
    for (const auto& target : api.at("targets").as_array()) {
      const TargetId id{.system = text(target, "system"), .name = text(target, "name")};
      status::Html cluster;
      write_conditions_of(shown, id, cluster);
      EXPECT_THAT(cluster.str(), testing::StartsWith(section_of(target)));
      compare_state(id, text(target, "state"));
      for (const auto& problem : player_.engine().verdict().problems_of(id)) {
        if (problem.stage == health::Stage::reported && problem.severity == journal::Severity::critical) {
          EXPECT_EQ(text(target, "state"), "critical") << problem.code->name;
        }
      }
      for (const auto& incident : api.at("incidents").as_array()) {
        if (std::ranges::count(incident.at("targets").as_array(), target.at("name")) == 0) continue;
        for (const auto* key : {"id", "severity", "headline", "cause", "headline_since"})
          EXPECT_THAT(cluster.str(), HasSubstr(status::escaped(text(incident, key))));
      }
    }
  }

  /// `once` gets the same round, but has none of the verdict's history.
  void compare_once(const Round& round) {
    const auto once = problems_in({round}, player_.causes()).front();
    auto shown = player_.watch().problems();
    std::erase_if(shown, [&round](const auto& problem) { return problem->target != round.target; });
    const bool do_peers_reach_more =
        std::ranges::any_of(player_.pipeline().reached_by_peers(),
                            [&round](const auto& member) { return member.first == round.target; });
    for (const auto& listed : once) {
      const auto& condition = *listed;
      SCOPED_TRACE(condition.text);
      // Only the daemon remembers the last leader, and knows that another daemon still reaches it.
      if (condition.what == "no_leader" && do_peers_reach_more) continue;
      const auto same = std::ranges::find_if(shown, [&condition](const auto& other) {
        return other->id == condition.id && other->alert == condition.alert;
      });
      ASSERT_NE(same, shown.end());
      // Only the daemon can wait for an election, or for locks to become readable.
      if (condition.what == "no_leader" || condition.what == "locks_unavailable") continue;
      // In the daemon, a rule decides about what is no problem of the verdict, and a cause may excuse a
      // problem.
      const auto problems = player_.engine().verdict().problems_of(round.target);
      const auto is_its = [&condition](const health::Problem& problem) {
        return problem.code->what == condition.what || problem.code->name == condition.what;
      };
      if (std::ranges::none_of(problems, is_its)) {
        EXPECT_EQ((*same)->severity, journal::Severity::info);
      } else if (std::ranges::none_of(problems, &health::Problem::is_excused)) {
        EXPECT_EQ(condition.severity, (*same)->severity);
      }
      EXPECT_EQ(condition.text, (*same)->text);
    }
    const auto verdict = boost::json::parse(exporting::verdict_json(round, once));
    for (const auto& problem : player_.engine().verdict().problems_of(round.target)) {
      if (problem.state != health::State::failing || problem.severity != journal::Severity::critical ||
          problem.is_excused())
        continue;
      EXPECT_THAT(text(verdict, "state"),
                  testing::AnyOf("critical", problem.entry.may_be_routine ? "warning" : "critical"))
          << problem.text;
    }
  }

  promql::Vector samples_of(const promql::Expr& query) {
    const auto at = latest_.time_since_epoch() / std::chrono::milliseconds(1);
    return std::get<promql::Vector>(
        promql::evaluate(query, promql::StoreSource(series_, {}), at + 1, {}).value().value);
  }

  /// The values of a query, by the values of two labels.
  std::map<std::string, double> evaluate(const promql::Expr& query, std::string_view first,
                                         std::string_view second) {
    std::map<std::string, double> out;
    for (const auto& sample : samples_of(query))
      out[fmt::format("{}/{}", sample.labels.get(first), sample.labels.get(second))] = sample.value;
    return out;
  }

  void compare_grafana(const Round& round) {
    static const auto kIncidents = overview_query("Current incidents"), kVerdict = overview_query("Verdict");
    std::string table;
    constexpr double kCriticalRank = 4;
    for (const auto& sample : samples_of(*kIncidents)) {
      table +=
          fmt::format("{}{} {}: {}\n", sample.value >= kCriticalRank ? "critical " : "",
                      sample.labels.get("system"), sample.labels.get("target"), sample.labels.get("text"));
    }
    const auto row = fmt::format("{} {}", round.target.system, round.target.name);
    bool is_listed = false, is_critical = false;
    std::map<std::string, double> levels;
    for (const auto& problem : player_.engine().verdict().problems_of(round.target)) {
      auto& level = levels[fmt::format("{}/{}", row, name(problem.impact))];
      level = std::max(level, problem.stage == health::Stage::waiting || problem.is_excused() ? 1.0 : 2.0);
      if (problem.stage != health::Stage::reported) continue;
      const auto exported = health::stabilize(problem.text, problem.figures, {}, latest_).text;
      EXPECT_THAT(table, HasSubstr(fmt::format("{}: {}", row, exported.substr(0, 100))));
      is_listed = true;
      is_critical = is_critical || problem.severity == journal::Severity::critical;
    }
    for (const auto& alert : status::alerts_of(player_.engine(), {}).shown) {
      if (alert.target != round.target || alert.severity == journal::Severity::info) continue;
      if (std::ranges::count(health::codes(), alert.name, &health::Code::alert) == 0) {
        auto& level = levels[fmt::format("{}/{}", row, name(health::impact_of(alert.name, alert.severity)))];
        level = std::max(level, alert.firing ? 2.0 : 1.0);
      }
      if (!alert.firing) continue;
      is_listed = true;
      is_critical = is_critical || alert.severity == journal::Severity::critical;
    }
    EXPECT_EQ(table.contains(row + ": "), is_listed) << row << '\n' << table;
    EXPECT_EQ(table.contains(fmt::format("critical {}: ", row)), is_critical) << row << '\n' << table;
    for (const auto& cause : player_.causes()) {
      if (cause.find(round.target) == nullptr) continue;
      EXPECT_THAT(table, HasSubstr(cause.summary));
    }
    auto grid = evaluate(*kVerdict, "row", "impact");
    std::erase_if(
        grid, [&row](const auto& cell) { return cell.second == 0 || !cell.first.starts_with(row + "/"); });
    EXPECT_EQ(grid, levels);
  }

  replay::SignalPlayer signals_;
  replay::RulePlayer player_;
  promql::StoreIndex series_{player_.series()};
  journal::IncidentIndex index_;
  std::vector<journal::Event> events_;
  std::map<TargetId, RoundPtr> rounds_;
  std::map<std::string, std::string> links_;  ///< with the incident that each opened first
  WallTime now_;
  SteadyTime latest_;
};

/// Each recording with its configuration.
std::map<std::string, std::string> recordings_for_views(const std::string& default_config) {
  std::map<std::string, std::string> out;
  if (const auto* directory = std::getenv("QW_VIEW_RECORDINGS")) {
    for (const auto& entry : std::filesystem::directory_iterator(directory)) {
      const auto config = entry.path().string() + ".yml";
      if (entry.path().extension() == ".rec")
        out[entry.path()] = std::filesystem::exists(config) ? config : default_config;
    }
    return out;
  }
  for (const auto* alert : {"SplitBrain", "NoLeader", "TargetDown", "ConsumerStopped", "HostClockSkewed"})
    out[fmt::format("{}/tests/replay/alerts/{}.rec.gz", test::source_dir(), alert)] = default_config;
  return out;
}

TEST(Views, AgreeWithEachOtherAndWithTheAlerts) {
  const test::TempFolder folder;
  const auto default_config = folder.write("q.yml", "targets: []\n");
  const auto by_default = read_inputs(default_config, "");
  std::size_t links = 0;
  for (const auto& [file, config] : recordings_for_views(default_config)) {
    SCOPED_TRACE(file);
    const auto inputs = config == default_config ? by_default : read_inputs(config, "");
    ASSERT_TRUE(inputs.problems.empty()) << inputs.problems.front().print();
    ViewsOfRecording views(inputs);
    recording::Reader reader(
        {.find_family = replay::find_family,
         .take = [&views](recording::Recorded recorded) { views.play(std::move(recorded)); }});
    ASSERT_TRUE(recording::read_file(file, reader));
    fmt::print("{}\n{}", file, views.compare_history());
    links += views.links();
  }
  EXPECT_GT(links, 0U);
}

}  // namespace
}  // namespace qw
