#include "daemon/app/commands/check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <iostream>
#include <iterator>

#include "config/problems.hpp"
#include "config/target_template.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/app/commands/check_warnings.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/app/server_plan.hpp"
#include "daemon/targets/discovery/finder.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

/// Finds the problems that appear only when targets are created, such as unreadable or mismatched
/// certificates and keys.
bool make_all(const Inputs& inputs) {
  asio::io_context io(1);
  const SystemClock clock;
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  bool good = true;

  for (const auto& target : inputs.config.targets) {
    const auto made = make_target(target, {.net = net, .clock = clock});
    if (made) continue;
    good = false;
    std::cerr << fmt::format("{}: {} {}: {}\n", target.where, target.common.system, target.common.name,
                             made.error().message());
  }

  for (const auto& entry : inputs.config.templates) {
    if (config::has_files_per_group(entry)) continue;
    const auto made = check_target(entry, net, clock);
    if (made) continue;
    good = false;
    std::cerr << fmt::format("{}: {} {}: {}\n", entry.where, entry.common.system, entry.common.name,
                             made.error().message());
  }

  if (const auto notify = notify_options(inputs.config); !notify) {
    good = false;
    std::cerr << notify.error().message() + '\n';
  }

  if (inputs.web.tls) {
    net::HttpServer server(io.get_executor(), nullptr, net::HttpServer::Limits(),
                           [](std::string_view, const std::string&) {});
    const auto set = server.set_tls(server_tls(inputs.web));
    if (!set) {
      good = false;
      std::cerr << "web configuration: " << set.error().message() << '\n';
    }
  }
  return good;
}

void print_warnings(std::vector<config::Problem> warnings) {
  for (auto& warning : warnings) {
    warning.text = "warning: " + warning.text;
    std::cerr << warning.print() << '\n';
  }
}

void note_unchecked(const config::Config& config) {
  for (const auto& pattern : config.unmatched_target_files)
    std::cout << fmt::format("note: target_files: {} matches no file.\n", config::quote(pattern));
  if (std::ranges::any_of(config.templates, config::has_files_per_group))
    std::cout << "note: files with $(group) in their path are not checked; `quorumwatch once` checks them.\n";
}

/// "3 targets", "3 targets and 1 entry with group_by"
std::string describe_targets(const config::Config& config) {
  const auto entries = config.templates.size();
  return fmt::format(
      "{} target{}{}", config.targets.size(), config.targets.size() == 1 ? "" : "s",
      entries == 0 ? ""
                   : fmt::format(" and {} {} with group_by", entries, entries == 1 ? "entry" : "entries"));
}

/// ", 106 rules (built-in)"
std::string describe_rules(const Inputs& inputs) {
  const auto& options = inputs.config.rules;
  const auto count = count_rules(inputs.rules);
  const std::string_view source = options.files.empty() ? "built-in"
                                  : options.builtin     ? "built-in and rules.files"
                                                        : "rules.files";
  return count == 0 ? ", 0 rules" : fmt::format(", {} rule{} ({})", count, count == 1 ? "" : "s", source);
}

int reject_rule_files(const Inputs& inputs, const std::string& pattern, std::string text) {
  const config::Problem problem{.file = inputs.config.file,
                                .line = line_of_rules(inputs.config, pattern),
                                .column = 1,
                                .path = "",
                                .text = std::move(text)};
  std::cerr << problem.print() << '\n';
  return kBadUsage;
}

}  // namespace

int check_command(const Flags& flags) {
  if (flags.config_file.empty() && flags.web_config_file.empty()) {
    std::cerr << "quorumwatch: check needs a file\n";
    return kBadUsage;
  }

  const auto secrets = flags.syntax_only ? config::Secrets::skip : config::Secrets::read;
  Inputs inputs;
  if (!read_inputs(flags, inputs, secrets)) return kBadUsage;
  // The web configuration contains no targets.
  if (flags.config_file.empty()) inputs.config = {};
  if (!flags.syntax_only && !make_all(inputs)) return kBadUsage;

  // A missing discovery file may appear later, but an invalid one is a problem.
  auto members = members::check_files(inputs.config, secrets);
  for (const auto& problem : members.problems) std::cerr << problem << '\n';
  for (const auto& note : members.notes) std::cout << note << '\n';
  if (!members.problems.empty()) return kBadUsage;

  if (!inputs.unreadable_rules.empty())
    return reject_rule_files(inputs, inputs.unreadable_rules.front(),
                             unreadable_text(inputs.unreadable_rules));
  if (!inputs.idle_rules.empty())
    return reject_rule_files(inputs, inputs.idle_rules.front(), idle_text(inputs.idle_rules));

  auto warnings = std::move(members.warnings);
  std::ranges::move(rule_warnings(inputs.config, inputs.rules), std::back_inserter(warnings));
  std::ranges::move(lost_alert_warnings(inputs), std::back_inserter(warnings));
  print_warnings(warnings);
  note_unchecked(inputs.config);

  const auto& file = flags.config_file.empty() ? flags.web_config_file : flags.config_file;
  if (flags.lint_fatal && !warnings.empty()) {
    std::cerr << fmt::format("{}: failed, because --lint=fatal allows no warnings\n", file);
    return 3;
  }
  std::cout << fmt::format("{}: good, {}{}{}\n", file, describe_targets(inputs.config),
                           flags.config_file.empty() ? "" : describe_rules(inputs),
                           flags.syntax_only ? "; secrets and certificates were not checked" : "");
  return 0;
}

}  // namespace qw
