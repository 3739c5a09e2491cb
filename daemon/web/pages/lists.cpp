#include "daemon/web/pages/lists.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/requirements.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/web/pages/cluster.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/host_states.hpp"
#include "daemon/web/pages/incident_page.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/signal_table.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kListRows{.rows = 400, .bytes = 150'000};
constexpr RowList::Limits kClusterRows{.rows = 1'000, .bytes = 1'500'000};
constexpr RowList::Limits kFoundConsumers{.rows = 50, .bytes = 20'000};
constexpr RowList::Limits kHostAdvice{.rows = 5, .bytes = 4'000};
constexpr std::size_t kMaxTeams = 50, kMaxTargetsOfHost = 12;
constexpr std::array<std::string_view, 4> kListNames{"clusters", "hosts", "alerts", "search"};

std::string_view team_of(const Round& round) {
  return round.tuning ? round.tuning->labels.get("team") : "";
}

std::string list_url(const ListQuery& query, std::string_view team) {
  auto url = fmt::format("/{}", kListNames.at(std::to_underlying(query.list)));
  if (!query.text.empty()) url += "?q=" + percent_encode(query.text);
  if (!team.empty()) url += (query.text.empty() ? "?team=" : "&team=") + percent_encode(team);
  return url;
}

void write_stop_answer(Html& html, StopAnswer answer) {
  constexpr std::array<std::string_view, 3> kMarks{"\xE2\x9C\x93", "?", "\xE2\x9C\x95"};
  constexpr std::array<std::string_view, 3> kStyles{"answer good", "answer part", "answer bad"};
  const auto index = std::to_underlying(answer);
  html.leaf("span", {{"class", kStyles.at(index)}},
            fmt::format("{} {}", kMarks.at(index), kStopAnswerNames.at(index)));
}

std::string maintenance_commands(std::string_view host, std::string_view alertmanager_url) {
  std::string url;
  for (const char c : alertmanager_url) url += c == '\'' ? "%27" : std::string(1, c);
  return fmt::format(
      "quorumwatch ok-to-stop {0} --wait=10m &&\n"
      "  amtool silence add{1} --duration=1h --comment=maintenance 'host=\"{0}\"' 'worsened=\"\"'",
      host, url.empty() ? "" : fmt::format(" --alertmanager.url='{}'", url));
}

/// Writes the tables of one list page.
class ListWriter {
 public:
  ListWriter(const View& view, const ListQuery& query, const StopPredictor& predict, Html& html)
      : view_(&view), query_(&query), predict_(&predict), html_(&html), text_(lower_case(query.text)) {
    for (const auto& round : view.snapshot->rounds) {
      if (query.team.empty() || team_of(*round) == query.team) rounds_.emplace(round->target, round.get());
    }
  }

  void write_teams() {
    std::set<std::string_view> teams;
    for (const auto& round : view_->snapshot->rounds) {
      if (teams.size() < kMaxTeams) teams.insert(team_of(*round));
    }
    teams.insert("");
    if (teams.size() == 1) return;
    const auto nav = html_->in("nav", {{"class", "choices"}, {"aria-label", "teams"}});
    for (const auto team : teams) {
      html_->leaf(
          "a", {{"href", list_url(*query_, team)}, {"aria-current", team == query_->team ? "true" : "false"}},
          team.empty() ? "all teams" : team);
    }
  }

  /// Each of these returns whether it found anything.
  bool write_clusters() {
    std::vector<const Round*> found;
    for (const auto& [id, round] : rounds_) {
      if (matches(id) || has_matching_member(*round)) found.push_back(round);
    }
    if (found.empty()) return false;
    const auto section = begin_section(*html_, "clusters", "Clusters");
    if (const auto shown = write_signal_table(*view_, found, kClusterRows, *html_); shown < found.size())
      html_->leaf("p", {{"class", "more"}},
                  fmt::format("and {} more; search to narrow the list", found.size() - shown));
    return true;
  }

  bool write_hosts() {
    auto hosts = host_states(*view_);
    std::erase_if(hosts, [this](const HostState& host) {
      return std::ranges::none_of(host.cells,
                                  [this](const auto& cell) { return rounds_.contains(cell.first); });
    });
    const auto searched = query_->text.empty() ? StopPrediction() : predict(query_->text);
    const auto wanted = find_searched_host(hosts, searched);
    names_host_ = !wanted.empty();
    // The page of db-1 must not show the answer for db-10.
    std::erase_if(hosts, [&](const HostState& host) {
      return host.name != wanted && (is_host_page() || !matches(host.name));
    });
    if (hosts.empty()) return false;
    std::ranges::stable_sort(hosts, {}, [](const HostState& host) { return -static_cast<int>(host.worst); });
    const auto section =
        is_host_page() ? begin_section(*html_, "hosts", "State") : begin_section(*html_, "hosts", "Hosts");
    write_host_advice(wanted);
    write_rows(hosts, {"host", "state", "members of", "can be stopped"}, kListRows,
               [&](Html& row, const HostState& host) {
                 write_host_cells(row, host);
                 const auto cell = row.in("td", {{"data-n", "can be stopped"}});
                 write_stop_answer(row, host.name == wanted ? searched.answer : predict(host.name).answer);
                 if (host.name != wanted)
                   row.leaf("a", {{"href", "/hosts?q=" + percent_encode(host.name)}}, "why");
               });
    if (names_host_) write_maintenance(wanted, searched);
    return true;
  }

  /// Valid after write_hosts().
  bool is_host_page() const { return names_host_ && query_->list == List::hosts; }

  bool write_alerts() {
    View shown;
    shown.wall = view_->wall;
    shown.alerts = view_->alerts;
    shown.problems = view_->problems;
    auto& alerts = shown.alerts;
    const bool is_filtered = !text_.empty() || !query_->team.empty();
    const bool is_cut = alerts.shown.size() < alerts.firing + alerts.pending;
    if (is_filtered) {
      std::erase_if(alerts.shown, [this](const AlertView& alert) {
        return !is_of_team(alert.labels.get("team")) ||
               !(matches(alert.target) || matches(fmt::format("{} {}", alert.name, alert.description)));
      });
      std::erase_if(shown.problems, [this](const auto& problem) {
        return !is_of_team(problem->labels.get("team")) ||
               !(matches(problem->target) ||
                 matches(fmt::format("{} {} {}", problem->alert, problem->subject, problem->text)));
      });
      alerts.firing = static_cast<std::size_t>(std::ranges::count_if(alerts.shown, &AlertView::firing));
      alerts.pending = alerts.shown.size() - alerts.firing;
      alerts.unknown = static_cast<std::size_t>(std::ranges::count_if(
          alerts.shown, [](const auto& alert) { return alert.unknown_since.has_value(); }));
    }
    if (is_filtered && is_cut)
      html_->leaf("p", {{"class", "more"}},
                  fmt::format("Only the {} most severe alerts were searched.", view_->alerts.shown.size()));
    // That nothing matches is no sign of health.
    if (alerts.shown.empty() && unsent_problems(shown).empty() &&
        (query_->list == List::search || is_filtered))
      return false;
    write_all_alerts(shown, *html_);
    return true;
  }

  bool write_rules() {
    auto found = view_->alerts.built_in;
    std::erase_if(found, [this](std::string_view name) { return !matches(name); });
    if (found.empty()) return false;
    const auto section = begin_section(*html_, "rules", "Built-in alerts");
    const auto list = html_->in("ul", {{"class", "links"}});
    for (const auto name : found) {
      const auto item = html_->in("li");
      html_->leaf("a", {{"href", rules::alert_path(name)}}, name);
    }
    return true;
  }

  bool write_incidents() {
    std::vector<const journal::IncidentRecord*> found;
    for (const auto& incident : *view_->incidents) {
      const auto& targets = incident.targets;
      const bool is_wanted =
          matches(fmt::format("{} {} {}", incident.id, incident.headline(), incident.cause())) ||
          std::ranges::any_of(targets, [this](const TargetId& id) { return matches(id); });
      const auto is_shown = [this](const TargetId& id) { return rounds_.contains(id); };
      if (is_wanted && (query_->team.empty() || std::ranges::any_of(targets, is_shown)))
        found.push_back(&incident);
    }
    if (found.empty()) return false;
    const auto section = begin_section(*html_, "incidents", "Open incidents");
    write_incident_table(*html_, found, "open", *view_);
    return true;
  }

  bool write_consumers() {
    std::vector<std::pair<const Round*, ConsumerRow>> found;
    for (const auto& [id, round] : rounds_) {
      for (auto& row : consumers_of(round->samples)) {
        if (matches(name_consumer(row.group, row.topic))) found.emplace_back(round, std::move(row));
      }
    }
    if (found.empty()) return false;
    const auto section = begin_section(*html_, "consumers", "Queues and consumer groups");
    write_rows(found, {"group and topic", "target", "status", "messages", "lag"}, kFoundConsumers,
               [](Html& row, const auto& entry) {
                 const auto& [round, consumer] = entry;
                 row.leaf("th", {{"scope", "row"}, {"class", "member"}},
                          name_consumer(consumer.group, consumer.topic));
                 {
                   const auto cell = row.in("td", {{"data-n", "target"}});
                   write_target(row, round->target);
                 }
                 row.leaf("td", {{"data-n", "status"}}, name(consumer.status));
                 row.leaf("td", {{"data-n", "messages"}}, number(consumer.messages));
                 row.leaf("td", {{"data-n", "lag"}}, describe_consumer_lag(consumer));
               });
    return true;
  }

 private:
  bool matches(std::string_view text) const { return text_.empty() || lower_case(text).contains(text_); }

  /// As the pages write a target, or as the commands take it.
  bool matches(const TargetId& id) const {
    return matches(fmt::format("{0} {1} {0}/{1}", id.system, id.name));
  }
  bool is_of_team(std::string_view team) const { return query_->team.empty() || team == query_->team; }

  StopPrediction predict(std::string_view host) const {
    return *predict_ ? (*predict_)(std::string(host)) : StopPrediction();
  }

  /// The host that has the searched text as a name or an address. Empty if there is none, or several.
  std::string_view find_searched_host(const std::vector<HostState>& hosts,
                                      const StopPrediction& searched) const {
    // A link from an alert has the label, which may be an alias.
    const auto named = std::ranges::find(hosts, view_->machines->name_of(query_->text), &HostState::name);
    if (named != hosts.end()) return named->name;
    std::set<std::string_view> names;
    for (const auto& label : searched.labels) {
      const auto found = std::ranges::find(hosts, view_->machines->name_of(label), &HostState::name);
      if (found != hosts.end()) names.insert(found->name);
    }
    return names.size() == 1 ? *names.begin() : std::string_view();
  }

  bool has_matching_member(const Round& round) const {
    return std::ranges::any_of(round.samples, [this](const Sample& sample) {
      const auto& labels = sample.series->labels;
      return sample.series->family->name == metric::kMemberUp &&
             (matches(labels.get("member")) || matches(labels.get("host")));
    });
  }

  template <class Item, class Cells>
  void write_rows(const std::vector<Item>& items, std::initializer_list<std::string_view> columns,
                  RowList::Limits limits, const Cells& cells) {
    const TableLayout layout{.columns = columns, .limits = limits, .more = "; search to narrow the list"};
    write_table(*html_, layout, items, [&](Html& row, const auto& item) {
      const auto line = row.in("tr");
      cells(row, item);
    });
  }

  void write_host_advice(std::string_view host) {
    const auto advice = view_->machines->advice(host);
    RowList lines(*html_, kHostAdvice);
    for (const auto& text : advice) {
      lines.add([&text](Html& row) {
        const auto line = row.in("p", {{"class", "notice"}});
        write_with_code(row, text);
      });
    }
    lines.finish(*html_, advice.size(), " names to add to the configuration");
  }

  void write_stop_reasons(const StopPrediction& prediction) {
    if (prediction.clusters.empty()) {
      html_->leaf("p", prediction.answer == StopAnswer::yes
                           ? "No monitored cluster depends on this host."
                           : "The daemon monitors no cluster, or cannot identify this host.");
      return;
    }
    std::vector<std::pair<TargetId, StopOutcome>> outcomes(prediction.clusters.begin(),
                                                           prediction.clusters.end());
    std::ranges::stable_sort(outcomes, {},
                             [](const auto& entry) { return -static_cast<int>(entry.second.answer); });
    write_rows(outcomes, {"target", "can be stopped", "reason"}, kListRows,
               [this](Html& row, const auto& entry) {
                 {
                   const auto cell = row.in("th", {{"scope", "row"}});
                   write_target(row, entry.first);
                 }
                 {
                   const auto cell = row.in("td", {{"data-n", "can be stopped"}});
                   write_stop_answer(row, entry.second.answer);
                 }
                 const auto cell = row.in("td", {{"data-n", "reason"}});
                 write_with_code(row, with_host_names(find_tuning(*view_, entry.first), entry.second.reason));
               });
  }

  void write_maintenance(std::string_view host, const StopPrediction& prediction) {
    html_->leaf("h3", fmt::format("Stopping {}", host));
    write_stop_reasons(prediction);

    // Servers can report any text as a member's name, and it must not reach a shell.
    if (!is_valid_host(host)) return;
    html_->leaf("p", "This page can be out of date. Check with fresh probes, and then silence the host:");
    const auto block = html_->in("div", {{"class", "copyable"}});
    {
      const auto commands = html_->in("pre");
      html_->verbatim(maintenance_commands(host, view_->alertmanager_url));
    }
    html_->leaf("button", {{"type", "button"}, {"aria-live", "polite"}}, "Copy");
  }

  static void write_host_cells(Html& html, const HostState& host) {
    html.leaf("th", {{"scope", "row"}, {"class", "member"}}, host.name);
    const bool is_good = host.worst == Health::good;
    const auto word = host.state.word.empty() ? "has unhealthy members" : host.state.word;
    html.leaf("td",
              {{"data-n", "state"},
               {"class", is_good                        ? "good"
                         : host.worst == Health::failed ? "bad"
                                                        : "part"}},
              is_good ? "\xE2\x9C\x93 ok" : fmt::format("! {}", word));

    const auto cell = html.in("td", {{"data-n", "members of"}});
    const auto list = html.in("ul", {{"class", "links"}});
    std::size_t shown = 0;
    for (const auto& [target, members] : host.cells) {
      if (members.state.health == Health::good && shown >= kMaxTargetsOfHost) continue;
      const auto item = html.in("li");
      write_target(html, target);
      if (members.leader) html.text(fmt::format(" \xE2\x98\x85 {}", role_words(target.system).leader));
      if (!members.state.word.empty()) {
        const bool has_failed = members.state.health == Health::failed;
        html.leaf("span", {{"class", has_failed ? "bad" : "part"}},
                  fmt::format(" {} {}", has_failed ? "\xE2\x9C\x95" : "!", members.state.word));
      }
      ++shown;
    }
    if (shown < host.cells.size())
      html.leaf("li", {{"class", "more"}}, fmt::format("and {} more", host.cells.size() - shown));
  }

  const View* view_;
  const ListQuery* query_;
  const StopPredictor* predict_;
  Html* html_;
  std::string text_;
  bool names_host_ = false;
  std::map<TargetId, const Round*> rounds_;  ///< of the team
};

}  // namespace

std::string list_page(const View& view, const ListQuery& query, const StopPredictor& predict) {
  const auto name = kListNames.at(std::to_underlying(query.list));
  const bool is_search = query.list == List::search;
  Html html;
  ListWriter writer(view, query, predict, html);
  {
    const auto part = html.in("div", {{"id", "part-list"}});
    writer.write_teams();
    bool found = false;
    if (is_search || query.list == List::clusters) found |= writer.write_clusters();
    if (is_search || query.list == List::hosts) found |= writer.write_hosts();
    if (is_search || query.list == List::alerts) found |= writer.write_alerts();
    if (is_search && !query.text.empty()) {
      found |= writer.write_incidents();
      found |= writer.write_consumers();
      found |= writer.write_rules();
    }
    if (!found) html.leaf("p", {{"class", "soft"}}, "Nothing matches.");
  }
  const auto title = writer.is_host_page() ? "Host " + query.text : std::string(name);
  Html heading;
  if (!query.text.empty())
    heading.leaf("h1", writer.is_host_page()
                           ? title
                           : fmt::format("Results for \xE2\x80\x9C{}\xE2\x80\x9D", query.text));
  return page_head(title + " \xE2\x80\x93 quorumwatch", list_url(query, query.team), "", view.wall) +
         heading.take() + html.take() + page_tail();
}

}  // namespace qw::status
