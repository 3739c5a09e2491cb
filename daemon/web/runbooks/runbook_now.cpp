#include "daemon/web/runbooks/runbook_now.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <ranges>
#include <set>

#include "config/written.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/targets/target_plan.hpp"
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/words.hpp"
#include "daemon/web/runbooks/runbook_html.hpp"
#include "daemon/web/runbooks/runbook_split.hpp"
#include "daemon/web/server/form.hpp"
#include "probes/probe.hpp"

namespace qw {
namespace {

using probes::RunbookVariables;

constexpr std::size_t kMaxRunbookLinks = 20;
constexpr std::string_view kAllSystems = "all";
/// With `system` and `target`, these labels tell the alerts of one name apart.
constexpr std::string_view kSubjectLabels[] = {"host",  "member", "peer", "scope",       "consumer_group",
                                               "topic", "name",   "slot", "alertmanager"};

std::vector<config::WrittenTarget> read_runbook_targets(const RunbookRequest& request) {
  std::vector<config::WrittenTarget> out;
  for (const auto& definition : request.discovered) out.push_back(config::written_target(*definition));
  for (const auto& file : request.files)
    std::ranges::move(config::written_targets(*file.text, file.path, config_kinds()),
                      std::back_inserter(out));
  return out;
}

bool is_wanted_alert(const status::AlertView& alert, const Labels& wanted) {
  return std::ranges::all_of(wanted, [&alert](const auto& label) {
    const auto& [name, value] = label;
    if (name == "system") return value == alert.target.system;
    return value == (name == "target" ? std::string_view(alert.target.name) : alert.labels.get(name));
  });
}

/// Anybody can write a link. A value from the query is used only if the target reports it, so that a link
/// cannot direct commands and their credentials to another host.
Labels confirmed_labels(const Labels& wanted, const RoundPtr& round) {
  Labels out;
  if (!round) return out;
  for (const auto name : kSubjectLabels) {
    const auto value = wanted.get(name);
    const auto has_it = [&](const Sample& sample) { return sample.series->labels.get(name) == value; };
    if (!value.empty() && std::ranges::any_of(round->samples, has_it)) out.set(name, value);
  }
  return out;
}

RoundPtr find_runbook_round(const RunbookRequest& request, const TargetId& target) {
  if (!request.snapshot) return nullptr;
  const auto& rounds = request.snapshot->rounds;
  const auto found =
      std::ranges::find_if(rounds, [&target](const auto& round) { return round->target == target; });
  return found == rounds.end() ? nullptr : *found;
}

std::string runbook_query(const TargetId& target, const Labels& labels) {
  std::string out;
  const auto add = [&out](std::string_view name, std::string_view value) {
    if (!value.empty()) out += fmt::format("{}{}={}", out.empty() ? "?" : "&", name, percent_encode(value));
  };
  add("system", target.system);
  add("target", target.name);
  for (const auto name : kSubjectLabels) add(name, labels.get(name));
  return out.empty() ? "?" : out;
}

std::string describe_runbook_labels(const Labels& labels) {
  std::string out;
  for (const auto name : kSubjectLabels) {
    if (const auto value = labels.get(name); !value.empty()) out += fmt::format(" {} {}", name, value);
  }
  return out;
}

void write_runbook_subject(status::Html& html, const TargetId& target, const Labels& labels) {
  if (!target.name.empty()) {
    // A relative link also works behind a proxy that adds a path prefix.
    const auto link = html.in("a", {{"href", ".." + status::path_of(target)}});
    html.text(target.system + " ");
    html.leaf("strong", target.name);
  }
  html.text(describe_runbook_labels(labels));
}

void write_runbook_alert(status::Html& html, const status::AlertView& alert, WallTime now) {
  const auto line = html.in("p");
  write_runbook_subject(html, alert.target, alert.labels);
  const bool has_subject = !alert.target.name.empty() || !describe_runbook_labels(alert.labels).empty();
  html.text(
      fmt::format("{} {} since ", has_subject ? ":" : "The alert is", alert.firing ? "firing" : "pending"));
  status::write_time(html, alert.since, now);
  html.text(". ");
  // Html cuts each text at kMaxText, which descriptions exceed.
  for (const auto word : std::views::split(alert.description, ' '))
    html.text(std::string(std::string_view(word)) + " ");
  for (const auto side : std::views::split(alert.sides, '\n'))
    html.text(std::string(std::string_view(side)) + " ");
}

void write_runbook_leaders(status::Html& html, const probes::RunbookSubject& subject) {
  const RunbookVariables known("", subject);
  const auto sides = known.sides();
  if (!sides.empty() && std::ranges::count(sides, SplitAdvice::rejoined, &AdvisedSide::advice) == 0) {
    const auto line = html.in("p");
    for (const auto& side : sides) html.text(fmt::format("{} {}. ", side.member, side.evidence));
    const auto keep = std::ranges::find(sides, SplitAdvice::keep, &AdvisedSide::advice);
    html.leaf(
        "strong",
        keep != sides.end()
            ? fmt::format("Keep {}. That side is KEEP in the steps below, and the other side is DISCARD.",
                          keep->member)
            : "The evidence does not show which side to keep, so you must choose.");
  } else if (const auto leader = RunbookVariables::join(known.leader()); !leader.empty()) {
    html.leaf("p", fmt::format("The leader in the last probe round was {}.", leader));
  }
}

void write_other_runbook_alerts(status::Html& html, const status::AlertViews& alerts,
                                const status::AlertView* chosen) {
  const auto others = alerts.firing + alerts.pending - (chosen != nullptr ? 1 : 0);
  if (others == 0) return;
  const auto details = html.in("details");
  html.leaf("summary", fmt::format("Other active alerts with this name: {}", others));
  const auto list = html.in("ul");
  std::size_t shown = 0;
  for (const auto& alert : alerts.shown) {
    if (&alert == chosen || shown == kMaxRunbookLinks) continue;
    ++shown;
    const auto item = html.in("li");
    html.leaf("a", {{"href", runbook_query(alert.target, alert.labels)}},
              fmt::format("{} {}{}", alert.target.system, alert.target.name,
                          describe_runbook_labels(alert.labels)));
  }

  if (shown == others) return;
  const auto item = html.in("li");
  html.leaf("a", {{"href", "../"}}, fmt::format("{} more on the status page", others - shown));
}

void write_runbook_target_links(status::Html& html, const RunbookRequest& request) {
  if (!request.snapshot || request.snapshot->rounds.empty()) return;
  const auto details = html.in("details");
  html.leaf("summary", "Show the commands for one target");
  const auto list = html.in("ul");
  for (const auto& round : request.snapshot->rounds | std::views::take(10 * kMaxRunbookLinks)) {
    const auto item = html.in("li");
    html.leaf("a", {{"href", runbook_query(round->target, {})}},
              round->target.system + " " + round->target.name);
  }
}

/// The variables that the page's commands read, without those that they set or that have a default.
std::set<std::string> find_required_variables(std::string_view page) {
  std::set<std::string> out;
  for (auto at = page.find('$'); at != std::string_view::npos; at = page.find('$', at + 1)) {
    auto rest = page.substr(at + 1);
    if (rest.starts_with('{')) rest.remove_prefix(1);
    const auto name = rest.substr(0, rest.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_"));
    const bool is_awk = name == "NF" || name == "NR";
    if (name.size() > 1 && !is_awk && !rest.substr(name.size()).starts_with(":-")) out.emplace(name);
  }
  return out;
}

/// Never shortened: half of a quoted value would turn the next pasted text inside out.
void write_shell_block(status::Html& html, std::string_view id, std::string_view introduction,
                       std::string_view commands) {
  if (commands.empty()) return;
  html.leaf("p", {{"id", id}}, introduction);
  const auto block = html.in("pre");
  const auto code = html.in("code", {{"class", "language-sh"}});
  html.verbatim(commands);
}

void write_runbook_setup(status::Html& html, std::string_view page, const probes::RunbookSetup& setup) {
  write_shell_block(html, "variables",
                    "Paste this into bash or sh first. File paths are those on the quorumwatch host.",
                    setup.connection);
  write_shell_block(html, "login",
                    "Paste this to log in as quorumwatch does, if you may read its secrets. Its account is "
                    "meant for monitoring. For repairs and for commands that are denied, set the same "
                    "variables to an administrator's login.",
                    setup.login);

  auto missing = find_required_variables(page);
  std::erase_if(missing, [&setup](const auto& name) { return setup.variables.contains(name); });
  if (missing.empty()) return;

  const auto line = html.in("p", {{"id", "unknown"}});
  html.text("Set these ");
  html.leaf("a", {{"href", "VARIABLES.md"}}, "variables");
  html.text(" yourself before you run a command that uses them: ");
  for (const auto& name : missing) {
    html.leaf("code", name);
    html.text(name == *missing.rbegin() ? "." : ", ");
  }
}

void link_status_page(std::string& page, const TargetId& target) {
  const auto replace = [&page](std::string_view code, const std::string& path) {
    const auto at = page.find(code);
    if (at == std::string::npos) return;
    status::Html link;
    link.leaf("a", {{"href", ".." + path}}, "open the status page");
    page.replace(at, code.size(), link.str());
  };
  replace("<code>$QUORUMWATCH_URL/target/$TARGET</code>",
          target.name.empty() ? "/" : status::path_of(target));
  replace("<code>$QUORUMWATCH_URL/</code>", "/");
}

/// The rule's first step names the members, and is what the notification said.
void replace_first_step(std::string& page, std::string_view step) {
  constexpr std::string_view kLead = "<strong>First step:</strong> ";
  const auto at = page.find(kLead);
  if (step.empty() || at == std::string::npos) return;
  const auto begin = at + kLead.size();
  page.replace(begin, page.find("</p>", begin) - begin, status::escaped(step, 4 * status::Html::kMaxText));
}

/// The alert or the target that the page is for.
struct RunbookChoice {
  const status::AlertView* alert = nullptr;
  TargetId target;  ///< may have only a system
  probes::RunbookSubject subject;
};

RunbookChoice choose_runbook_subject(const RunbookRequest& request,
                                     const std::vector<config::WrittenTarget>& targets) {
  RunbookChoice out;
  const auto& wanted = request.wanted;
  if (wanted.get("system") == kAllSystems) return out;

  const auto& active = request.alerts.shown;
  const auto alert =
      std::ranges::find_if(active, [&](const auto& candidate) { return is_wanted_alert(candidate, wanted); });
  if (alert != active.end()) out.alert = &*alert;
  out.target = out.alert != nullptr ? alert->target
                                    : TargetId{.system = std::string(wanted.get("system")),
                                               .name = std::string(wanted.get("target"))};

  const auto written = std::ranges::find_if(targets, [&out](const auto& target) {
    return target.system == out.target.system && target.name == out.target.name;
  });
  if (written != targets.end()) {
    out.subject.keys = &written->keys;
  } else if (out.alert == nullptr) {
    out.target.name.clear();
  }

  out.subject.round = find_runbook_round(request, out.target);
  if (const auto pods = request.pods.find(out.target); pods != request.pods.end())
    out.subject.pods = pods->second;
  out.subject.labels = out.alert != nullptr ? alert->labels : confirmed_labels(wanted, out.subject.round);
  return out;
}

void write_runbook_choice(status::Html& html, const RunbookChoice& choice, const RunbookRequest& request,
                          bool is_filtered) {
  html.leaf("h2", {{"id", "now"}}, "Now");
  const auto& alerts = request.alerts;
  const bool lists_all = alerts.shown.size() == alerts.firing + alerts.pending;
  if (choice.alert != nullptr) {
    write_runbook_alert(html, *choice.alert, request.now);
  } else if (!choice.target.name.empty()) {
    const auto line = html.in("p");
    write_runbook_subject(html, choice.target, choice.subject.labels);
    html.text(lists_all ? ": this alert is not active for it on this daemon." : "");
  } else if (alerts.shown.empty()) {
    html.leaf("p", alerts.any_rules ? "This alert is not firing on this daemon."
                                    : "This daemon has no rule for this alert.");
  }

  write_runbook_leaders(html, choice.subject);
  write_other_runbook_alerts(html, alerts, choice.alert);
  if (choice.alert == nullptr && choice.target.name.empty()) write_runbook_target_links(html, request);
  if (is_filtered) {
    const auto line = html.in("p", {{"class", "soft"}});
    html.text(fmt::format("This page omits the sections for systems other than {}. ", choice.target.system));
    html.leaf("a", {{"href", fmt::format("?system={}", kAllSystems)}}, "Show all systems");
  }
}

}  // namespace

RunbookRequest runbook_request(const config::Config& config, std::string_view query) {
  RunbookRequest out;
  const exporting::Form form(query, "");
  const auto take = [&](std::string_view name) {
    if (const auto value = form.get(name); !value.empty()) out.wanted.set(name, value);
  };
  take("system");
  take("target");
  std::ranges::for_each(kSubjectLabels, take);

  out.config_file = config.file;
  if (config.text) out.files.push_back({.path = config.file, .text = config.text});
  out.files.insert(out.files.end(), config.target_files.begin(), config.target_files.end());
  for (const auto& target : config.targets) {
    if (!target.group.empty()) out.discovered.push_back(target.definition);
    if (target.pods) out.pods[{.system = target.common.system, .name = target.common.name}] = target.pods;
  }
  return out;
}

probes::RunbookSetup runbook_setup(std::string_view page, const TargetId& target,
                                   const probes::RunbookSubject& subject, const RunbookRequest& request) {
  RunbookVariables variables(page, subject);
  // Users may have set these for all alerts, so an unknown value leaves them as they are.
  const auto add_if_known = [&variables](std::string_view name, std::string_view value) {
    if (!value.empty()) variables.add(name, value);
  };
  add_if_known("QUORUMWATCH_URL", request.url);
  std::error_code ignored;
  add_if_known("QUORUMWATCH_CONFIG", std::filesystem::absolute(request.config_file, ignored).string());
  std::string alertmanager(variables.label("alertmanager"));
  if (alertmanager.empty()) alertmanager = request.alertmanager_url;
  if (!alertmanager.contains('@'))
    add_if_known("ALERTMANAGER_URL", alertmanager.substr(0, alertmanager.find("/api/")));
  if (target.name.empty() && subject.labels.size() == 0) return variables.take();

  if (!target.name.empty()) variables.add("TARGET", target.system + "/" + target.name);
  variables.add("SCOPE", variables.label("scope"));
  // Only the hosts are used, so any default port will do.
  auto host = RunbookVariables::join_hosts(variables.member(1));
  if (host.empty()) host = RunbookVariables::join_hosts(variables.address_of(variables.label("host"), 1));
  variables.add("PEER", host);
  variables.add("CLOCK_HOST", host);
  variables.add("ON_PEER", host.empty() ? "" : "ssh " + host);
  if (subject.keys == nullptr) return variables.take();

  variables.add("CLOCK_HOSTS", RunbookVariables::join_hosts(variables.addresses("members", 1)));
  variables.add("MEMBER_ADDRESS", RunbookVariables::join(variables.member(443)));
  for (const auto* kind : probes::probe_kinds()) {
    if (kind->system == target.system && kind->runbook_variables != nullptr)
      kind->runbook_variables(variables);
  }
  probes::add_s_client(variables, "");
  return variables.take();
}

std::string runbook_now(std::string_view whole, const RunbookRequest& request) {
  const bool needs_targets = !request.alerts.shown.empty() || !request.wanted.get("target").empty();
  const auto targets = needs_targets ? read_runbook_targets(request) : std::vector<config::WrittenTarget>();
  const auto choice = choose_runbook_subject(request, targets);

  const auto kinds = probes::probe_kinds();
  const bool has_system =
      std::ranges::find(kinds, choice.target.system, &probes::ProbeKind::system) != kinds.end();
  auto page = has_system ? exporting::runbook_for_system(whole, choice.target.system) : std::string(whole);
  status::Html now;
  write_runbook_choice(now, choice, request, page != whole);
  link_status_page(page, choice.target);

  const auto setup = runbook_setup(page, choice.target, choice.subject, request);
  const bool has_subject = choice.alert != nullptr || !choice.target.name.empty();
  write_runbook_setup(now, has_subject ? std::string_view(page) : "", setup);
  page.insert(std::min(page.find(R"(<h2 id="first-commands">)"), page.size()), now.str());
  if (choice.alert != nullptr) replace_first_step(page, choice.alert->first_step);
  if (request.snapshot) defer_to_split_brain(page, choice.target, *request.snapshot);
  return page;
}

}  // namespace qw
