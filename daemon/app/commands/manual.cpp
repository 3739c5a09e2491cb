#include "daemon/app/commands/manual.hpp"

#include <fmt/format.h>

#include "daemon/app/commands/flags.hpp"
#include "daemon/core/base/version.hpp"

namespace qw {
namespace {

constexpr std::string_view kHead = R"(.SH NAME
quorumwatch \- Prometheus exporter and alerting daemon for clustered systems
.SH SYNOPSIS
.B quorumwatch
.I COMMAND
.RI [ FLAGS ]
.SH DESCRIPTION
.B quorumwatch
probes each member of a cluster directly to detect split brain, lost quorum, leader elections, replication lag, consumer lag
and clock skew. It serves metrics, a status page and an API on one port. It evaluates alerting rules and sends alerts to
Alertmanager without depending on Prometheus. Without a configuration file, it monitors only the local host.
.PP
For the configuration keys, run
.BR "quorumwatch reference" .
For the metrics, run
.BR "quorumwatch metrics" .
For the supported systems and the permissions they require, run
.BR "quorumwatch probes" .
)";

constexpr std::string_view kTail = R"(.SH EXIT STATUS
.TP
.B 0
Success.
.TP
.B 1
Runtime error. For
.BR once ,
the probe of a target failed. For
.BR "status \-\-fail\-on" ,
the daemon has no verdict yet. For
.BR ok\-to\-stop ,
the answer is unknown.
.TP
.B 2
Invalid usage or configuration.
.TP
.B 3
.B \-\-fail\-on
found a problem,
.B ok\-to\-stop
answered no, or
.B \-\-lint=fatal
found a warning.
.SH SIGNALS
.TP
.B SIGHUP
Reloads the configuration. If the new configuration is invalid, the previous one stays in effect, and the log and
.B systemctl status
show the reason.
.TP
.BR SIGTERM ", " SIGINT
Shuts down within 5 seconds and saves the alert state for the next start.
.SH ENVIRONMENT
.TP
.B STATE_DIRECTORY
Directory for the alert state, journal and recording, unless
.B \-\-storage.path
is set. If it is empty, the daemon stores nothing.
.TP
.B XDG_STATE_HOME
Without either of those, the daemon uses one directory for each configuration file in
.IR $XDG_STATE_HOME/quorumwatch .
Defaults to
.IR ~/.local/state .
.TP
.B CREDENTIALS_DIRECTORY
Directory that contains the secrets configured as
.BI credential: NAME\fR.
Defaults to the credentials directory of the systemd service.
.TP
.BR QUORUMWATCH_URL ", " QUORUMWATCH_CERT ", " QUORUMWATCH_KEY
URL of the daemon that
.BR status ", " ok\-to\-stop " and " explain
query, and the client certificate and key to present. The username and password are read from
.IR ~/.netrc .
.TP
.B CURL_CA_BUNDLE
PEM file of the CAs with which those commands verify the daemon's certificate. Defaults to the system's CAs.
.TP
.B QUORUMWATCH_NODE
Name of this machine, for a daemon in a container. It becomes the
.B host
label of alerts about this machine, and the name of this daemon in a mesh that is found through DNS.
.TP
.BR NOTIFY_SOCKET ", " WATCHDOG_USEC ", " WATCHDOG_PID
See
.BR sd_notify (3).
.TP
.B NO_COLOR
Disables coloured output if not empty.
.SH FILES
The Debian package uses these paths. Commands other than
.B run
read them by default.
.TP
.I /etc/quorumwatch/quorumwatch.yml
The configuration.
.TP
.I /etc/default/quorumwatch
Command-line flags for the service.
.TP
.I /usr/share/quorumwatch
Alert rules and dashboards.
.TP
.I /usr/share/doc/quorumwatch
The manual, runbooks, example configurations and systemd drop-ins.
.TP
.I /var/lib/quorumwatch
Alert state, journal and recording.
.SH SEE ALSO
.BR systemd (1),
.BR systemd.exec (5),
.BR promtool (1)
)";

/// Text in which a dash is a dash, and no line is a request of roff.
std::string roff(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\')
      out += "\\\\";
    else if (c == '-')
      out += "\\-";
    else if ((c == '.' || c == '\'') && out.empty())
      (out += "\\&") += c;
    else
      out += c;
  }
  return out;
}

std::string commas(const std::vector<std::string_view>& words) {
  std::string out;
  for (const auto word : words) out += fmt::format("{}\\fB{}\\fR", out.empty() ? "" : ", ", roff(word));
  return out;
}

}  // namespace

std::string print_manual() {
  auto out = fmt::format(".TH QUORUMWATCH 1 \"\" \"quorumwatch {}\" \"User Commands\"\n{}", version(), kHead);
  out += ".SH COMMANDS\n";
  for (const auto& command : command_helps()) {
    out += fmt::format(".TP\n\\fB{}\\fI{}\\fR\n{}.\n", roff(command.word), roff(command.argument),
                       roff(command.doc));
  }
  out += ".SH OPTIONS\nGive a value after '=' or as the next argument.\n";
  for (const auto& flag : flag_helps()) {
    out += fmt::format(".TP\n\\fB\\-\\-{}\\fR{}\\fI{}\\fR\n{}. Applies to {}.\n", roff(flag.name),
                       flag.value.empty() ? "" : "=", roff(flag.value), roff(flag.doc), commas(flag.of));
  }
  out += ".TP\n\\fB\\-\\-version\\fR\nPrint the version.\n.TP\n\\fB\\-\\-help\\fR\nPrint a summary.\n";
  return out += kTail;
}

}  // namespace qw
