#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/labels.hpp"
#include "daemon/core/model/pod.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/model/split_advice.hpp"
#include "daemon/core/net/address.hpp"

namespace qw::probes {

/// What the daemon knows about the subject of an alert. The pointers are null if that part is unknown.
struct RunbookSubject {
  /// A target's keys as in config::WrittenTarget, with absolute paths.
  using Keys = std::map<std::string, std::vector<std::string>, std::less<>>;

  Labels labels = {};
  const Keys* keys = nullptr;
  RoundPtr round = nullptr;
  std::shared_ptr<const std::vector<Pod>> pods = nullptr;
};

/// The shell commands that prepare a terminal for a runbook. They contain no secret.
struct RunbookSetup {
  std::string connection;                        ///< addresses, names and TLS options
  std::string login;                             ///< the daemon's user, and commands that read its password
  std::set<std::string, std::less<>> variables;  ///< the names that have a value
};

/// One word for a POSIX shell.
std::string shell_quote(std::string_view text);

/// Builds the RunbookSetup of one page and one alert. The variables are listed in
/// dashboards/runbooks/VARIABLES.md; each system adds its own in ProbeKind::runbook_variables.
class RunbookVariables {
 public:
  using Addresses = std::vector<net::HostPort>;

  /// Both arguments must outlive this object.
  RunbookVariables(std::string_view page, const RunbookSubject& subject);
  RunbookSetup take() { return std::move(out_); }

  /// Whether the page has "$NAME" or "${NAME".
  bool uses(std::string_view name) const;
  bool mentions(std::string_view tool) const { return page_.contains(tool); }

  /// Sets a variable that the page uses; the first value counts. An unknown (empty) value unsets it, so that
  /// the value for an earlier alert cannot select the wrong server. A value that a tool would take for an
  /// option, or that a terminal would interpret, counts as unknown.
  void add(std::string_view name, std::string_view value);
  /// Sets a variable that a tool reads from its environment, unless the value is empty.
  void add_for_tool(std::string_view name, std::string_view value);
  /// Sets `name` to `tool` if `body` is empty, and otherwise to a shell function with that body. Unlike the
  /// words of a variable, a function can pass quoted arguments.
  void add_command(std::string_view name, std::string_view tool, std::string_view body);
  /// Adds a line of shell code, in which the caller has quoted all values. `name` is the variable that it
  /// sets.
  void add_code(std::string_view code, std::string_view name = {});
  void add_login_code(std::string_view code);
  /// Each sets `name` in the login block if the target has `key`.
  void add_user(std::string_view name, std::string_view key);
  void add_secret(std::string_view name, std::string_view key);

  std::string_view label(std::string_view name) const { return subject_.labels.get(name); }
  /// The alert's `topic` label, or else its `scope`.
  std::string_view queue() const;
  /// Null before the first probe round.
  const Round* round() const { return subject_.round.get(); }

  /// The two leaders of a current or recent split brain in the alert's scope.
  std::vector<AdvisedSide> sides() const;

  bool has_key(std::string_view key) const;
  const std::vector<std::string>& values(std::string_view key) const;
  std::string_view value(std::string_view key, std::string_view otherwise = {}) const;
  /// The absolute path in `key`; empty if the key is not set.
  std::string path(std::string_view key) const;
  /// " OPTION 'PATH'"; empty if the key is not set. An option that ends in '=' is joined to the path.
  std::string path_option(std::string_view option, std::string_view key) const;
  bool uses_tls() const;
  bool skips_verification() const;

  /// Each of these has one address, or none if it is unknown.
  Addresses member(std::uint16_t default_port) const;
  Addresses leader() const;
  Addresses side_to_discard() const;
  Addresses side_to_keep() const;
  /// The address in a member's name or URL. None unless the host consists of the characters of a host name
  /// or an IP address, because commands split lists of addresses into words.
  Addresses address_of(std::string_view member, std::uint16_t default_port) const;
  /// The addresses listed under `key`, or those of the last probe round if `key` is not a list. Reachable
  /// members come first.
  Addresses addresses(std::string_view key, std::uint16_t default_port) const;

  static std::string join(const Addresses& all, std::string_view separator = " ",
                          std::string_view scheme = {});
  static std::string join_hosts(const Addresses& all, std::string_view separator = " ");
  /// "HOST:PORT" without brackets around an IPv6 address, for tools that take the two separately.
  static std::string join_unbracketed(const Addresses& all);

 private:
  Addresses members_with(std::string_view metric, double value, bool in_scope) const;

  std::string_view page_;
  const RunbookSubject& subject_;
  std::set<std::string, std::less<>> added_;
  RunbookSetup out_;
};

/// Sets `name` to a curl command with the target's TLS options and, if `logs_in`, its login.
void add_curl(RunbookVariables& variables, std::string_view name, bool logs_in = true);
/// Sets CURL, MEMBER_URLS and MEMBER_URL. `path` is appended to each URL.
void add_http_variables(RunbookVariables& variables, std::uint16_t default_port, std::string_view path = {});
/// `openssl s_client` with the target's TLS options, as shell code.
std::string s_client_command(const RunbookVariables& variables);
/// Sets S_CLIENT. `starttls` is the protocol before the handshake, as openssl names it, or empty.
void add_s_client(RunbookVariables& variables, std::string_view starttls);

}  // namespace qw::probes
