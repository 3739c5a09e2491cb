#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/net/address.hpp"

namespace qw {

enum class Command {
  run,
  check,
  status,
  ok_to_stop,
  once,
  check_rules,
  test_rules,
  rules,
  test_alert,
  explain,
  report,
  record,
  replay,
  discover,
  metrics,
  probes,
  reference,
  routes,
  manual,
  completion,
  version,
  help
};

/// What the user typed, spelled as the Prometheus family spells it.
struct Flags {
  Command command = Command::help;
  std::optional<Command> help_of;     ///< `COMMAND --help`
  std::string config_file;            ///< empty: none was given
  std::vector<net::HostPort> listen;  ///< never empty
  std::string web_config_file;
  bool reloads_over_http = true;
  std::string peer_service;  ///< NAME.NAMESPACE; empty: peers come from DNS
  bool reads_all_slices = false;
  log::Options log;
  std::string target;                ///< `once TARGET`: "name" or "system/name"; empty: all.
                                     ///< `report TARGET` and `explain ALERT TARGET` as once; `replay FILE`
  std::string alert;                 ///< the first argument of explain, which the daemon interprets
  std::string consumer;              ///< of explain and test-alert
  std::vector<std::string> files;    ///< of check-rules and test-rules; never empty there
  std::vector<std::string> targets;  ///< of record: "name" or "system/name"; empty: all
  std::vector<std::string> rules;    ///< of replay; empty: those of the configuration
  std::vector<std::string> compare;  ///< of replay: other rules; empty: none
  bool suggest = false;              ///< of replay
  bool sends = false;                ///< of replay
  /// Of replay: the periods in which Alertmanager is unreachable.
  std::vector<std::pair<WallTime, WallTime>> undelivered;
  bool anonymous = false;                 ///< of record
  std::optional<Nanoseconds> record_for;  ///< how long from now on
  bool lint_fatal = false;                ///< warnings of check and check-rules are an error
  bool syntax_only = false;               ///< of check
  std::string promql_version;             ///< of test-rules: "2", "3" or empty
  /// How far back report, record and replay go; nothing: it was not given.
  std::optional<Nanoseconds> since;
  std::string storage_path;  ///< empty: $STATE_DIRECTORY, or the user's state directory
  std::string root = "/";    ///< of the host that `discover` looks at
  bool json = false;
  std::string fail_on;                        ///< of once and status: "warning", "critical" or empty
  std::string severity = "warning";           ///< of test-alert
  std::map<std::string, std::string> labels;  ///< of test-alert
  std::vector<std::string> hosts, accepted;   ///< of ok-to-stop
  std::optional<Nanoseconds> wait;            ///< of ok-to-stop
};

/// `args` without the program's name. Errors: ErrorKind::config, with the nearest known word.
Result<Flags> parse_flags(std::span<const std::string_view> args);

/// All commands with all flags, or one with its own.
std::string help_text(std::optional<Command> of = std::nullopt);

/// The same as the help shows, for the manual page and for shells.
struct CommandHelp {
  std::string_view word;
  std::string_view argument;  ///< " [FILE]", " FILE..." and so on; empty: it takes none
  std::string_view doc;
};
struct FlagHelp {
  std::string_view name;   ///< without "--"
  std::string_view value;  ///< what it takes: FILE, DIR, ...; empty: nothing
  std::string_view doc;
  bool repeatable = false;
  std::vector<std::string_view> of;       ///< the commands that it belongs to
  std::vector<std::string_view> choices;  ///< all values there are; empty: too many
};
std::vector<CommandHelp> command_helps();
std::vector<FlagHelp> flag_helps();

}  // namespace qw
