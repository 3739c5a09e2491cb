#include "daemon/app/commands/flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

constexpr std::uint16_t kDefaultPort = 10979;
constexpr std::array<std::string_view, 3> kShells{"bash", "zsh", "fish"};

struct CommandWord {
  std::string_view word;
  Command command;
  std::string_view argument;  ///< of the command line, for the help
  std::string_view doc;
  std::string_view example;  ///< a command line without the first two words
  bool is_for_maintainers = false;
};

constexpr std::array<CommandWord, 20> kCommands{{
    {"run", Command::run, " [FILE]", "run the daemon and monitor the configured targets", "quorumwatch.yml"},
    {"check", Command::check, " [FILE]", "validate the configuration and report all errors",
     "quorumwatch.yml"},
    {"status", Command::status, " [TARGET]",
     "print the health and open incidents from the daemon at $QUORUMWATCH_URL (default: this host)",
     "--fail-on=critical"},
    {"ok-to-stop", Command::ok_to_stop, " HOST...",
     "ask the daemon whether every cluster would survive if these hosts stopped; this is not a lock",
     "db-1 --wait=10m"},
    {"once", Command::once, " [TARGET]",
     "probe each target once and print its leader and lag; a .yml file or - may replace TARGET",
     "--config.file=quorumwatch.yml --fail-on=critical"},
    {"check-rules", Command::check_rules, " FILE...",
     "validate rule files and report rules that can never match", "team.rules.yml", true},
    {"test-rules", Command::test_rules, " FILE...", "run rule unit tests in promtool's format",
     "team.test.yml", true},
    {"rules", Command::rules, "",
     "print the effective rules, with overrides applied, as a rule file for Prometheus",
     "--config.file=quorumwatch.yml >quorumwatch.rules.yml"},
    {"test-alert", Command::test_alert, " TARGET [CONSUMER]",
     "send a test alert with the labels of a target or consumer to every Alertmanager",
     "sessions --config.file=quorumwatch.yml --severity=critical"},
    {"explain", Command::explain, " [ALERT] [TARGET] [CONSUMER]",
     "show why an alert or a consumer does or does not notify, in the daemon at $QUORUMWATCH_URL",
     "ReplicationLag orders"},
    {"report", Command::report, " [TARGET]", "print an incident report in Markdown from the daemon's journal",
     "--since=2h"},
    {"record", Command::record, " [TARGET...]",
     "write probe results to stdout (gzip), for replay or a bug report",
     "sessions --config.file=quorumwatch.yml --for=5m >sessions.recording.gz"},
    {"replay", Command::replay, " [FILE]",
     "evaluate rules against a recording and list the alerts that would have fired",
     "sessions.recording.gz --rules=team.rules.yml"},
    {"discover", Command::discover, "",
     "print a configuration for the services on this host; reads files and opens no connections",
     "| quorumwatch once -"},
    {"metrics", Command::metrics, "", "print the metric reference as Markdown", "| grep replication_lag",
     true},
    {"probes", Command::probes, " [SYSTEM]",
     "list the supported systems, or print the setup guide for one system", "postgres"},
    {"reference", Command::reference, "", "print the configuration reference as Markdown", "| less", true},
    {"routes", Command::routes, "", "print the HTTP API reference as Markdown", "| grep /api/", true},
    {"man", Command::manual, "", "print the manual page", "| man -l -", true},
    {"completion", Command::completion, " SHELL", "print the completion script for bash, zsh or fish",
     "bash >~/.local/share/bash-completion/completions/quorumwatch", true},
}};

using Setter = Result<void> (*)(Flags&, const std::string&);

struct Flag {
  std::string_view name;
  std::string_view value;  ///< for the help
  std::string_view doc;
  bool repeatable;
  Setter set;
  std::vector<Command> of;
  std::vector<std::string_view> choices = {};  ///< all values there are
};

Result<void> bad(std::string message) {
  return fail(ErrorKind::config, std::move(message));
}

std::string did_you_mean(std::string_view word, std::span<const std::string_view> known,
                         std::string_view prefix = "") {
  const auto near = nearest(word, known);
  return near ? fmt::format("; did you mean '{}{}'?", prefix, *near) : "";
}

Result<void> set_level(Flags& flags, const std::string& value) {
  if (value == "debug")
    flags.log.level = log::Level::debug;
  else if (value == "info")
    flags.log.level = log::Level::info;
  else if (value == "warn" || value == "warning")
    flags.log.level = log::Level::warning;
  else if (value == "error")
    flags.log.level = log::Level::error;
  else
    return bad(fmt::format("expected debug, info, warn or error, got '{}'", value));
  return {};
}

Result<void> set_format(Flags& flags, const std::string& value) {
  if (value != "logfmt" && value != "json")
    return bad(fmt::format("expected logfmt or json, got '{}'", value));
  flags.log.format = value == "json" ? log::Format::json : log::Format::logfmt;
  return {};
}

Result<void> set_output(Flags& flags, const std::string& value) {
  if (value != "text" && value != "json") return bad(fmt::format("expected text or json, got '{}'", value));
  flags.json = value == "json";
  return {};
}

Result<void> set_json(Flags& flags, const std::string& /*value*/) {
  return set_output(flags, "json");
}

/// ":10979" means every address, as elsewhere in the Prometheus family. Port 0, which only a server can have,
/// takes a free one.
Result<void> add_listen(Flags& flags, const std::string& value) {
  constexpr std::string_view kAnyPort = ":0";
  auto text = value.starts_with(':') ? "[::]" + value : value;
  const bool any_port = text.ends_with(kAnyPort) && !text.ends_with("::0");
  if (any_port) text.resize(text.size() - kAnyPort.size());
  auto address = net::HostPort::parse(text, kDefaultPort);
  if (!address) return std::unexpected(address.error());
  if (any_port) address->port = 0;
  flags.listen.push_back(std::move(*address));
  return {};
}

Result<void> set_config(Flags& flags, const std::string& value) {
  flags.config_file = value;
  return {};
}
Result<void> set_storage(Flags& flags, const std::string& value) {
  flags.storage_path = value;
  return {};
}
Result<void> set_lint(Flags& flags, const std::string& value) {
  if (value != "warn" && value != "fatal") return bad(fmt::format("expected warn or fatal, got '{}'", value));
  flags.lint_fatal = value == "fatal";
  return {};
}
Result<void> set_syntax_only(Flags& flags, const std::string& /*value*/) {
  flags.syntax_only = true;
  return {};
}
Result<void> set_promql_version(Flags& flags, const std::string& value) {
  if (value != "2" && value != "3") return bad(fmt::format("expected 2 or 3, got '{}'", value));
  flags.promql_version = value;
  return {};
}
Result<void> set_web_config(Flags& flags, const std::string& value) {
  flags.web_config_file = value;
  return {};
}
Result<void> disable_reload(Flags& flags, const std::string& /*value*/) {
  flags.reloads_over_http = false;
  return {};
}
Result<void> set_peer_service(Flags& flags, const std::string& value) {
  const auto names = split(value, '.');
  if (names.size() != 2 || !std::ranges::all_of(names, kubernetes::is_namespace))
    return bad(fmt::format("expected NAME.NAMESPACE, got '{}'", sanitize(value)));
  flags.peer_service = value;
  return {};
}
Result<void> set_all_slices(Flags& flags, const std::string& /*value*/) {
  flags.reads_all_slices = true;
  return {};
}

Result<void> set_root(Flags& flags, const std::string& value) {
  if (!value.starts_with('/')) return bad(fmt::format("expected an absolute path, got '{}'", value));
  flags.root = value;
  return {};
}

Result<void> set_duration(std::optional<Nanoseconds>& into, const std::string& value) {
  const auto read = parse_duration(value);
  if (!read) return std::unexpected(read.error());
  if (*read <= Nanoseconds(0)) return bad("must be greater than 0");
  into = *read;
  return {};
}
Result<void> set_since(Flags& flags, const std::string& value) {
  return set_duration(flags.since, value);
}
Result<void> set_for(Flags& flags, const std::string& value) {
  return set_duration(flags.record_for, value);
}
Result<void> set_wait(Flags& flags, const std::string& value) {
  return set_duration(flags.wait, value);
}
Result<void> add_accepted(Flags& flags, const std::string& value) {
  flags.accepted.push_back(value);
  return {};
}
Result<void> add_rules(Flags& flags, const std::string& value) {
  flags.rules.push_back(value);
  return {};
}
Result<void> add_compare(Flags& flags, const std::string& value) {
  flags.compare.push_back(value);
  return {};
}
Result<void> set_suggest(Flags& flags, const std::string& /*value*/) {
  flags.suggest = true;
  return {};
}
Result<void> set_sends(Flags& flags, const std::string& /*value*/) {
  flags.sends = true;
  return {};
}
Result<void> add_undelivered(Flags& flags, const std::string& value) {
  const auto ends = split(value, '/');
  const auto from = parse_timestamp(ends.front()), to = parse_timestamp(ends.back());
  if (ends.size() != 2 || !from || !to || *to < *from)
    return bad("expected a period such as 2026-11-21T09:30:00Z/2026-11-21T09:35:00Z");
  flags.undelivered.emplace_back(*from, *to);
  return {};
}
Result<void> set_anonymous(Flags& flags, const std::string& /*value*/) {
  flags.anonymous = true;
  return {};
}

Result<void> set_severity_name(std::string& into, const std::string& value) {
  if (value != "warning" && value != "critical")
    return bad(fmt::format("expected warning or critical, got '{}'", value));
  into = value;
  return {};
}
Result<void> set_fail_on(Flags& flags, const std::string& value) {
  return set_severity_name(flags.fail_on, value);
}
Result<void> set_severity(Flags& flags, const std::string& value) {
  return set_severity_name(flags.severity, value);
}
Result<void> add_label(Flags& flags, const std::string& value) {
  const auto equals = value.find('=');
  const auto name = value.substr(0, equals);
  if (equals == std::string::npos || equals + 1 == value.size() || !is_label_name(name) ||
      !is_valid_utf8(value))
    return bad(fmt::format("expected NAME=VALUE, got '{}'", sanitize(value)));
  if (name == "alertname") return bad("the name of the test alert cannot be changed");
  flags.labels[name] = value.substr(equals + 1);
  return {};
}

const std::vector<Flag>& all_flags() {
  static const std::vector<Flag> kFlags{
      {"config.file",
       "FILE",
       "configuration file, or - for standard input; without it, run monitors only this host",
       false,
       set_config,
       {Command::run, Command::check, Command::once, Command::rules, Command::test_alert, Command::report,
        Command::record, Command::replay}},
      {"web.listen-address",
       "ADDR:PORT",
       "HTTP listen address; repeatable (default: 127.0.0.1:10979)",
       true,
       add_listen,
       {Command::run, Command::status, Command::ok_to_stop, Command::explain}},
      {"storage.path",
       "DIR",
       "directory for stored state (default: $STATE_DIRECTORY, or below ~/.local/state/quorumwatch)",
       false,
       set_storage,
       {Command::run, Command::report, Command::record, Command::replay}},
      {"since",
       "DURATION",
       "how much history to read (default: 1h)",
       false,
       set_since,
       {Command::report, Command::record, Command::replay}},
      {"for",
       "DURATION",
       "how long to record, starting now (default: 1m)",
       false,
       set_for,
       {Command::record}},
      {"anonymous",
       "",
       "replace names, addresses and server messages with placeholders such as member-3",
       false,
       set_anonymous,
       {Command::record}},
      {"rules",
       "FILE",
       "rule file to evaluate; repeatable (default: the configured rules)",
       true,
       add_rules,
       {Command::replay}},
      {"compare",
       "FILE",
       "rule file of a second, complete rule set; only the alerts that differ are shown; repeatable",
       true,
       add_compare,
       {Command::replay}},
      {"suggest",
       "",
       "propose thresholds for noisy lag alerts; --since then defaults to 7d",
       false,
       set_suggest,
       {Command::replay}},
      {"sends",
       "",
       "with --output=json, print the requests that Alertmanager would have received",
       false,
       set_sends,
       {Command::replay}},
      {"undelivered",
       "FROM/TO",
       "with --sends, a period in which Alertmanager is unreachable (RFC 3339); repeatable",
       true,
       add_undelivered,
       {Command::replay}},
      {"root",
       "DIR",
       "root directory of the host to inspect, including /proc (default: /)",
       false,
       set_root,
       {Command::discover}},
      {"lint",
       "MODE",
       "warn or fatal; with fatal, warnings cause exit code 3 (default: warn)",
       false,
       set_lint,
       {Command::check, Command::check_rules},
       {"warn", "fatal"}},
      {"syntax-only",
       "",
       "do not require the daemon's secrets, certificates, keys and environment variables, as in CI",
       false,
       set_syntax_only,
       {Command::check}},
      {"promql.version",
       "N",
       "use the range semantics of Prometheus 2 or 3 (default: 3, falling back to 2)",
       false,
       set_promql_version,
       {Command::test_rules},
       {"2", "3"}},
      {"web.config.file",
       "FILE",
       "TLS and basic authentication for the HTTP server, in exporter-toolkit format",
       false,
       set_web_config,
       {Command::run, Command::check}},
      {"web.disable-reload",
       "",
       "reject POST /-/reload; SIGHUP still reloads",
       false,
       disable_reload,
       {Command::run}},
      {"peers.kubernetes-service",
       "NAME",
       "read the peers from two EndpointSlices of SERVICE.NAMESPACE instead of DNS",
       false,
       set_peer_service,
       {Command::run}},
      {"peers.all-slices",
       "",
       "read all EndpointSlices of that Service; not for a DaemonSet",
       false,
       set_all_slices,
       {Command::run}},
      {"log.level",
       "LEVEL",
       "debug, info, warn or error (default: info)",
       false,
       set_level,
       {Command::run},
       {"debug", "info", "warn", "error"}},
      {"log.format",
       "FORMAT",
       "logfmt or json (default: logfmt)",
       false,
       set_format,
       {Command::run},
       {"logfmt", "json"}},
      {"output",
       "FORMAT",
       "text or json (default: text)",
       false,
       set_output,
       {Command::status, Command::ok_to_stop, Command::once, Command::report, Command::replay},
       {"text", "json"}},
      {"json",
       "",
       "short for --output=json",
       false,
       set_json,
       {Command::status, Command::ok_to_stop, Command::once, Command::report, Command::replay}},
      {"fail-on",
       "SEVERITY",
       "warning or critical; exit with code 3 if a problem is at least this severe",
       false,
       set_fail_on,
       {Command::status, Command::once},
       {"warning", "critical"}},
      {"wait",
       "DURATION",
       "repeat the check until the answer is yes, for at most this long",
       false,
       set_wait,
       {Command::ok_to_stop}},
      {"accept",
       "TARGET:RISK",
       "take one permanent risk, as named in the answer; repeatable",
       true,
       add_accepted,
       {Command::ok_to_stop}},
      {"severity",
       "SEVERITY",
       "severity of the test alert: warning or critical (default: warning)",
       false,
       set_severity,
       {Command::test_alert},
       {"warning", "critical"}},
      {"label",
       "NAME=VALUE",
       "add or replace a label of the test alert; repeatable",
       true,
       add_label,
       {Command::test_alert}},
  };
  return kFlags;
}

bool belongs(const Flag& flag, Command command) {
  return std::ranges::find(flag.of, command) != flag.of.end();
}

/// Reads the words one after the other.
class Parser {
 public:
  explicit Parser(std::span<const std::string_view> args) : args_(args) {}

  Result<Flags> parse() {
    while (at_ < args_.size()) {
      const auto word = args_[at_++];
      if (word == "--" && !only_names_) {
        only_names_ = true;
        continue;
      }
      auto read = word.starts_with("-") && word.size() > 1 && !only_names_ ? flag(word) : plain(word);
      if (!read) return std::unexpected(read.error());
      if (done_) return flags_;
    }
    return finish();
  }

 private:
  Result<void> flag(std::string_view word) {
    if (word == "--version" || word == "--help" || word == "-h") {
      flags_.command = word == "--version" ? Command::version : Command::help;
      flags_.help_of = command_;
      done_ = true;
      return {};
    }
    const auto equals = word.find('=');
    const auto spelled = word.substr(0, equals);
    const auto* known = find(spelled);
    if (!known) {
      std::vector<std::string_view> names{"version", "help"};
      for (const auto& one : all_flags()) names.push_back(one.name);
      const auto name = spelled.substr(spelled.find_first_not_of('-') == std::string_view::npos
                                           ? spelled.size()
                                           : spelled.find_first_not_of('-'));
      auto meant = did_you_mean(name, names, "--");
      // The first part of a name, as in --config.
      const auto longer = std::ranges::find_if(
          names, [name](std::string_view one) { return one.substr(0, one.find('.')) == name; });
      if (meant.empty() && longer != names.end()) meant = fmt::format("; did you mean '--{}'?", *longer);
      if (name == "url") meant = "; set QUORUMWATCH_URL to the daemon's address instead";
      if (meant.empty() && takes_a_name() && !word.starts_with("--"))
        meant = "; put '--' before a name that starts with '-'";
      return bad(fmt::format("unknown flag '{}'{}", spelled, meant));
    }
    if (!given_.insert(known->name).second && !known->repeatable)
      return bad(fmt::format("--{} is given twice", known->name));
    std::string value;
    if (known->value.empty()) {
      if (equals != std::string_view::npos) return bad(fmt::format("--{} takes no value", known->name));
      return known->set(flags_, value);
    }
    if (equals != std::string_view::npos) {
      value = word.substr(equals + 1);
    } else if (at_ < args_.size()) {
      value = args_[at_++];
    } else {
      return bad(fmt::format("--{} needs a value", known->name));
    }
    if (value.empty()) return bad(fmt::format("--{} needs a value", known->name));
    auto set = known->set(flags_, value);
    if (!set) return std::unexpected(set.error().within(fmt::format("--{}", known->name)));
    return {};
  }

  Result<void> plain(std::string_view word) {
    if (!command_) {
      for (const auto& known : kCommands) {
        if (known.word == word) {
          command_ = known.command;
          return {};
        }
      }
      if (word == "help" && at_ < args_.size()) {
        const auto* topic = std::ranges::find(kCommands, args_[at_], &CommandWord::word);
        if (topic != kCommands.end()) command_ = topic->command;
      }
      if (word == "help" || word == "version") return flag("--" + std::string(word));
      std::vector<std::string_view> words;
      for (const auto& known : kCommands) words.push_back(known.word);
      return bad(fmt::format("unknown command '{}'{}", word, did_you_mean(word, words)));
    }
    if (*command_ == Command::check_rules || *command_ == Command::test_rules) {
      flags_.files.emplace_back(word);
      return {};
    }
    if (*command_ == Command::ok_to_stop) {
      flags_.hosts.emplace_back(word);
      return {};
    }
    if (*command_ == Command::record) {
      flags_.targets.emplace_back(word);
      return {};
    }
    if (*command_ == Command::explain && flags_.alert.empty()) {
      flags_.alert = word;
      return {};
    }
    const bool takes_consumer = *command_ == Command::explain || *command_ == Command::test_alert;
    if (takes_consumer && argument_given_ && flags_.consumer.empty()) {
      flags_.consumer = word;
      return {};
    }
    const bool takes_config = *command_ == Command::check || *command_ == Command::run;
    auto* into = takes_config ? &flags_.config_file : takes_a_name() ? &flags_.target : nullptr;
    if (!into || argument_given_) return bad(fmt::format("unexpected argument '{}'", word));
    if (takes_config && !given_.insert("config.file").second)
      return bad("the configuration file is given twice");
    argument_given_ = true;
    *into = word;
    return {};
  }

  bool takes_a_name() const {
    return command_ &&
           (*command_ == Command::status || *command_ == Command::once || *command_ == Command::test_alert ||
            *command_ == Command::explain || *command_ == Command::report || *command_ == Command::replay ||
            *command_ == Command::completion || *command_ == Command::probes);
  }

  Result<Flags> finish() {
    if (!command_) return fail(ErrorKind::config, "no command given; see quorumwatch --help");
    flags_.command = *command_;
    // Without a configuration file, no target has such a name.
    const auto& target = flags_.target;
    if (*command_ == Command::once && flags_.config_file.empty() &&
        (target == "-" || target.ends_with(".yml") || target.ends_with(".yaml") || target.starts_with('/') ||
         target.starts_with("./")))
      flags_.config_file = std::exchange(flags_.target, {});
    if (*command_ == Command::run && flags_.config_file == "-")
      return fail(ErrorKind::config, "run cannot reload its configuration from standard input; give a file");
    const bool needs_files = *command_ == Command::check_rules || *command_ == Command::test_rules;
    if (needs_files && flags_.files.empty())
      return fail(ErrorKind::config, fmt::format("{} needs a file", word_of(*command_)));
    if (*command_ == Command::explain && flags_.alert.empty())
      return fail(ErrorKind::config, "explain needs the name of an alert or a consumer");
    if (*command_ == Command::test_alert && flags_.target.empty())
      return fail(ErrorKind::config, "test-alert needs the name of a target");
    if (*command_ == Command::completion && std::ranges::find(kShells, flags_.target) == kShells.end())
      return fail(ErrorKind::config, "completion needs a shell: bash, zsh or fish");
    for (const auto name : given_) {
      const auto* known = find("--" + std::string(name));
      if (!belongs(*known, *command_)) {
        return fail(ErrorKind::config, fmt::format("--{} does not apply to '{}'", name, word_of(*command_)));
      }
    }
    if (flags_.listen.empty()) flags_.listen.push_back({.host = "127.0.0.1", .port = kDefaultPort});
    return flags_;
  }

  static const Flag* find(std::string_view spelled) {
    for (const auto& known : all_flags()) {
      if (spelled.starts_with("--") && spelled.substr(2) == known.name) return &known;
    }
    return nullptr;
  }
  static std::string_view word_of(Command command) {
    for (const auto& known : kCommands) {
      if (known.command == command) return known.word;
    }
    return "";
  }

  std::span<const std::string_view> args_;
  std::size_t at_ = 0;
  Flags flags_;
  std::optional<Command> command_;
  std::set<std::string_view> given_;
  bool argument_given_ = false;
  bool only_names_ = false;  ///< after "--"
  bool done_ = false;
};

}  // namespace

Result<Flags> parse_flags(std::span<const std::string_view> args) {
  return Parser(args).parse();
}

std::vector<CommandHelp> command_helps() {
  std::vector<CommandHelp> out;
  for (const auto& known : kCommands) out.push_back({known.word, known.argument, known.doc});
  return out;
}

std::vector<FlagHelp> flag_helps() {
  std::vector<FlagHelp> out;
  for (const auto& flag : all_flags()) {
    FlagHelp help{.name = flag.name,
                  .value = flag.value,
                  .doc = flag.doc,
                  .repeatable = flag.repeatable,
                  .of = {},
                  .choices = flag.choices};
    for (const auto& known : kCommands) {
      if (belongs(flag, known.command)) help.of.push_back(known.word);
    }
    out.push_back(std::move(help));
  }
  return out;
}

std::string help_text(std::optional<Command> of) {
  std::string out;
  if (of) {
    const auto* known = std::ranges::find(kCommands, *of, &CommandWord::command);
    out = fmt::format("usage: quorumwatch {}{} [FLAGS]\n\n{}\n", known->word, known->argument, known->doc);
    out += fmt::format("\nexample: quorumwatch {} {}\n", known->word, known->example);
  } else {
    out =
        "quorumwatch is a Prometheus exporter and alerting daemon for clustered systems.\n\n"
        "usage: quorumwatch COMMAND [FLAGS]; quorumwatch help COMMAND shows a command's flags\n\n"
        "commands:\n";
    for (const bool for_maintainers : {false, true}) {
      if (for_maintainers) out += "\nfor authors of rules, documents and packages:\n";
      for (const auto& known : kCommands) {
        if (known.is_for_maintainers != for_maintainers) continue;
        out += fmt::format("  {:<22} {}\n", std::string(known.word) + std::string(known.argument), known.doc);
      }
    }
  }
  out += "\nflags (--flag=VALUE or --flag VALUE):\n";
  for (const auto& known : all_flags()) {
    if (!of || belongs(known, *of))
      out += fmt::format("  {:<34} {}\n",
                         fmt::format("--{}{}{}", known.name, known.value.empty() ? "" : "=", known.value),
                         known.doc);
  }
  if (!of) out += fmt::format("  {:<34} {}\n", "--version", "print the version");
  out += fmt::format("  {:<34} {}\n", "--help", "print this text");
  out +=
      "\nexit codes: 0 success, 1 runtime error (once: a probe failed), 2 invalid usage or configuration,\n"
      "3 problems found (--fail-on, or check with fatal warnings); ok-to-stop: 0 yes, 1 unknown, 3 no\n";
  return out;
}

}  // namespace qw
