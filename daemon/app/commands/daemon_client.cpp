#include "daemon/app/commands/daemon_client.hpp"

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <cstdlib>
#include <ostream>
#include <utility>

#include "config/files.hpp"
#include "daemon/alerting/notify/http_endpoint.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/commands/netrc.hpp"
#include "daemon/app/server_plan.hpp"
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/http_client.hpp"

namespace qw {
namespace {

constexpr std::string_view kThisMachine = "127.0.0.1:10979";
constexpr std::size_t kMaxNetrcBytes = 1U << 20U;

/// The network layer names the keys of a target in its advice. A command has variables instead.
constexpr std::pair<std::string_view, std::string_view> kVariableForKey[] = {
    {"set ca_file to the issuing CA", "set CURL_CA_BUNDLE to the certificate file of the issuing CA"},
    {"set server_name to a name in the certificate", "use a name from the certificate in QUORUMWATCH_URL"},
    {" under 'tls'", ""},
    {"cert_file and key_file", "QUORUMWATCH_CERT and QUORUMWATCH_KEY"},
    {"set cert_file", "set QUORUMWATCH_CERT"},
    {"(cert_file)", "(QUORUMWATCH_CERT)"},
    {"set 'tls'", "use https:// in QUORUMWATCH_URL"},
    {"remove 'tls'", "use http:// in QUORUMWATCH_URL"}};

std::string with_variables_for_keys(std::string advice) {
  for (const auto& [key, variable] : kVariableForKey) {
    if (const auto at = advice.find(key); at != std::string::npos) advice.replace(at, key.size(), variable);
  }
  return advice;
}

std::string from_environment(const char* name) {
  const char* value = std::getenv(name);
  return value ? value : "";
}

/// From --web.listen-address or $QUORUMWATCH_URL; by default, the local daemon.
std::string address_of(net::HostPort listen) {
  auto url = from_environment("QUORUMWATCH_URL");
  if (!url.empty() && listen.print() == kThisMachine) return url.contains("://") ? url : "http://" + url;
  if (listen.host == "::" || listen.host == "0.0.0.0") listen.host = "127.0.0.1";
  return "http://" + listen.print();
}

/// Uses the same credentials as `curl -n`, and the same CAs from $CURL_CA_BUNDLE.
Result<notify::HttpEndpoint> find_daemon(const std::string& address) {
  auto url = net::Url::parse(address);
  if (!url) return std::unexpected(url.error().within(address));
  if (url->scheme != "http" && !url->tls())
    return fail(ErrorKind::config, address + ": expected http:// or https://");
  notify::HttpEndpoint daemon;
  daemon.url = std::move(*url);
  if (daemon.url.tls()) {
    net::TlsFiles files;
    files.enabled = true;
    files.ca_file = from_environment("CURL_CA_BUNDLE");
    files.cert_file = from_environment("QUORUMWATCH_CERT");
    files.key_file = from_environment("QUORUMWATCH_KEY");
    auto tls = net::TlsContext::make(files);
    if (!tls) return std::unexpected(tls.error());
    daemon.tls = std::move(*tls);
  }
  const auto netrc = config::read_text_file(from_environment("HOME") + "/.netrc", kMaxNetrcBytes);
  if (auto login = netrc ? find_login(*netrc, daemon.url.to.host) : std::nullopt) {
    daemon.username = std::move(login->user);
    daemon.password = std::move(login->password);
  }
  return daemon;
}

bool may_send_login(const notify::HttpEndpoint& daemon) {
  return daemon.url.tls() || is_loopback(daemon.url.to.host);
}

Task<void> fetch_path(net::Net& net, const Clock& clock, const notify::HttpEndpoint& daemon, std::string path,
                      Nanoseconds timeout, Result<net::HttpReply>& into) {
  net::HttpClient::Options options;
  options.max_body = kMaxDaemonResponseBytes;
  net::HttpClient client(net, clock, daemon.url.to, daemon.tls, options);
  net::HttpRequest request("GET", daemon.url.path + path);
  const auto deadline = clock.steady() + timeout;
  into = co_await client.exchange(request, deadline);

  // An entry of .netrc names no port, so the login may be that of another service on the host.
  if (!into || into->status != 401 || daemon.username.empty() || !may_send_login(daemon)) co_return;
  request.headers = daemon.headers();
  into = co_await client.exchange(std::move(request), deadline);
}

/// Why the request failed, and what to do about it.
std::string describe_failed_request(const notify::HttpEndpoint& daemon, const Result<net::HttpReply>& reply) {
  const auto& host = daemon.url.to.host;
  const auto try_tls =
      fmt::format(". If the daemon uses TLS, run: export QUORUMWATCH_URL=https://{}", daemon.url.to.print());
  if (!reply) {
    const auto& error = reply.error();
    const auto message = with_variables_for_keys(error.message());
    if (error.kind() == ErrorKind::refused)
      return message + ". Start the daemon, or set QUORUMWATCH_URL to its address";
    const bool may_use_tls = error.code() == codes::kEndOfStream || error.kind() == ErrorKind::protocol;
    return daemon.url.tls() || !may_use_tls ? message : message + try_tls;
  }
  // A TLS port responds with this status to a plain HTTP request.
  if (reply->status == 400 && !daemon.url.tls()) return "the daemon returned HTTP 400" + try_tls;
  if (reply->status == 401 && !may_send_login(daemon))
    return "authentication required, but a login from ~/.netrc is sent only over TLS or to loopback; set "
           "tls_server_config in the daemon's web configuration and use https:// in QUORUMWATCH_URL, or "
           "connect through 127.0.0.1";
  if (reply->status == 401 && !daemon.username.empty())
    return "the daemon rejected the credentials in ~/.netrc";
  if (reply->status == 401)
    return fmt::format(
        "authentication required; add this line to ~/.netrc: machine {} login USER password PASSWORD", host);
  if (reply->status == 404) return reply->body;
  constexpr std::size_t kMaxReasonBytes = 500;
  const auto reason = reply->status == 403 ? ": " + sanitize(trim(reply->body), kMaxReasonBytes) : "";
  return fmt::format("the daemon returned HTTP {}{}", reply->status, reason);
}

}  // namespace

std::expected<DaemonResponse, int> query_daemon(const Flags& flags, const std::string& path,
                                                std::ostream& err, Nanoseconds timeout,
                                                const std::set<unsigned>& statuses) {
  const auto daemon = find_daemon(address_of(flags.listen.front()));
  if (!daemon) {
    err << "quorumwatch: " << with_variables_for_keys(daemon.error().message()) << '\n';
    return std::unexpected(kBadUsage);
  }

  asio::io_context io(1);
  const SystemClock clock;
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  Result<net::HttpReply> reply = net::HttpReply();
  std::string bug;
  async::TaskGroup tasks(io.get_executor(),
                         [&bug](std::string_view /*task*/, const std::string& what) { bug = what; });
  tasks.spawn("query", fetch_path(net, clock, *daemon, path, timeout, reply));
  while (tasks.size() > 0) io.run_one();
  if (bug.empty() && reply && statuses.contains(reply->status))
    return DaemonResponse{.url = daemon->url.print(), .body = std::move(reply->body)};

  const auto text = bug.empty() ? describe_failed_request(*daemon, reply) : bug;
  err << fmt::format("quorumwatch: {}: {}{}", daemon->url.print(), text, text.ends_with('\n') ? "" : "\n");
  return std::unexpected(1);
}

}  // namespace qw
