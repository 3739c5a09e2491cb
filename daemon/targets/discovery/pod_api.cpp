#include "daemon/targets/discovery/pod_api.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <cstdlib>
#include <iterator>
#include <string_view>
#include <utility>

#include "config/files.hpp"
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/random.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/host_header.hpp"
#include "daemon/core/net/http_client.hpp"
#include "daemon/core/net/http_reply.hpp"
#include "daemon/targets/discovery/pod_set.hpp"

namespace qw::members {
namespace {

constexpr std::string_view kOwnAccount = "/var/run/secrets/kubernetes.io/serviceaccount";
constexpr std::string_view kPodPermission = "list and watch on pods";
/// A Pod is 10 to 20 KiB of JSON, so small pages keep the peak of memory low.
constexpr std::size_t kPodsPerPage = 25;
constexpr std::size_t kMaxPages = 2000;
/// The server ends each watch after this time and up to half as much again. A server that hangs is noticed
/// because it does not.
constexpr std::uint64_t kWatchSeconds = 120;
constexpr Nanoseconds kApiTimeout = std::chrono::seconds(10);
/// Of one watch. The next one resumes where it ended.
constexpr std::size_t kMaxWatchBytes = 32 << 20;
constexpr std::size_t kMaxStatusBytes = 64 << 10;
/// A larger event is parsed on a worker.
constexpr std::size_t kSmallEvent = 64 << 10;
constexpr std::uint64_t kLongestRetryAfter = 300;

ApiFailure api_failure(const config::PodSource& source, std::string_view reason, std::string_view text) {
  return {.failure = {.text = fmt::format("Pods in namespace {}: {}", source.namespace_name, text),
                      .reason = reason}};
}

ApiFailure from_error(const config::PodSource& source, const ApiLogin& login, const Error& error) {
  const auto kind = error.kind();
  const auto reason = kind == ErrorKind::rejected    ? reason::kTls
                      : kind == ErrorKind::too_large ? reason::kLimit
                      : kind == ErrorKind::protocol  ? reason::kUnreadable
                                                     : reason::kUnavailable;
  return api_failure(source, reason,
                     fmt::format("API server {}: {}", login.url.to.print(),
                                 mask_secrets(error.message(), login.token, 300)));
}

/// `message` is the server's, and may repeat the token.
ApiFailure from_status(const config::PodSource& source, const ApiLogin& login, unsigned status,
                       std::string_view message, std::string_view retry_after = {},
                       std::string_view permission = kPodPermission) {
  auto reason = status == 400 || status == 404 ? reason::kConfig : reason::kUnavailable;
  std::string fix;
  if (status == 401) {
    reason = reason::kAuthentication;
    fix = "; check token_file or the client certificate";
  } else if (status == 403) {
    reason = reason::kPermission;
    fix = fmt::format("; grant the account {} in this namespace", permission);
  }
  auto out =
      api_failure(source, reason,
                  fmt::format("API server {}: HTTP {}{}{}{}", login.url.to.print(), status,
                              message.empty() ? "" : ": ", mask_secrets(message, login.token, 300), fix));
  out.expired = status == 410;
  out.retry_after = std::chrono::seconds(std::min(parse_uint64(retry_after).value_or(0), kLongestRetryAfter));
  return out;
}

std::string pods_path(const config::PodSource& source, const ApiLogin& login) {
  // A bare key selects the Pods that have the label.
  const auto selector =
      fmt::format("{}{}{}", source.selector, source.selector.empty() || source.group_by.empty() ? "" : ",",
                  source.group_by);
  return fmt::format("{}/api/v1/namespaces/{}/pods?labelSelector={}", login.url.path, source.namespace_name,
                     net::encode_part(selector));
}

std::string watch_request(const config::PodSource& source, const ApiLogin& login,
                          std::string_view resource_version, std::uint64_t seconds) {
  auto out = fmt::format(
      "GET {}&watch=true&allowWatchBookmarks=true&resourceVersion={}&timeoutSeconds={} HTTP/1.1\r\nHost: "
      "{}\r\n"
      "User-Agent: quorumwatch\r\nAccept: application/json\r\nAccept-Encoding: identity\r\n",
      pods_path(source, login), net::encode_part(resource_version), seconds,
      net::host_header(login.url.to, login.tls != nullptr));
  if (!login.token.empty()) out += fmt::format("Authorization: Bearer {}\r\n", login.token.reveal());
  return out + "\r\n";
}

Result<Secret> read_api_token(std::string_view source, const std::string& file) {
  if (source.empty()) return Secret();
  const auto secret = config::read_secret(source, file);
  if (!secret) return secret;
  const auto token = trim(secret->reveal());
  if (std::ranges::any_of(token, [](unsigned char c) { return c < ' ' || c == '\x7f'; }))
    return fail(ErrorKind::config, "the token contains a line break or control character");
  return Secret(std::string(token));
}

Task<Result<wire::PodEvent>> parse_event(const Tools& tools, std::string line, std::string label) {
  if (line.size() <= kSmallEvent) co_return wire::parse_pod_event(line, label);
  auto parse = [line = std::move(line), label = std::move(label)] {
    return wire::parse_pod_event(line, label);
  };
  auto event = co_await async::run(&tools.pool, std::move(parse));
  co_return event;
}

/// Passes the next bytes of the connection to `reply`.
Task<Result<void>> read_more(net::Stream& stream, net::HttpReplyReader& reply, SteadyTime deadline) {
  std::array<char, 16 << 10> buffer{};
  const auto got = co_await stream.read_some(buffer, deadline);
  if (got) co_return reply.put(std::string_view(buffer.data(), *got));
  if (got.error().code() == codes::kEndOfStream && reply.put_eof()) co_return Result<void>();
  co_return std::unexpected(got.error());
}

net::HttpClient::Options api_client_options() {
  net::HttpClient::Options options;
  options.max_body = wire::kMaxPodPageBytes;
  options.keep = "Retry-After";
  return options;
}

}  // namespace

ApiFailure too_many_pods(const config::PodSource& source) {
  return api_failure(source, reason::kLimit,
                     fmt::format("more than {} Pods match; narrow the selector", kMaxPods));
}

ApiResult<ApiLogin> read_api_login(const config::PodSource& source) {
  const auto invalid = [&source](std::string_view text) {
    return std::unexpected(api_failure(source, reason::kConfig, text));
  };
  auto address = source.api_server;
  auto token_file = source.token_file;
  net::TlsFiles files{.enabled = true,
                      .ca_file = source.tls.ca_file.value,
                      .cert_file = source.tls.cert_file.value,
                      .key_file = source.tls.key_file.value,
                      .server_name = source.tls.server_name,
                      .insecure_skip_verify = source.tls.insecure_skip_verify};
  // The service account's token goes only to the Pod's own cluster, never to a configured address.
  if (address.empty()) {
    const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
    const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
    if (host == nullptr) return invalid("api_server is required outside a Pod");
    const auto number = parse_uint64(port != nullptr ? port : "").value_or(443);
    address = "https://" + net::HostPort{.host = host, .port = static_cast<std::uint16_t>(number)}.print();
    if (token_file.empty()) token_file = fmt::format("{}/token", kOwnAccount);
    if (files.ca_file.empty()) files.ca_file = fmt::format("{}/ca.crt", kOwnAccount);
  }
  auto url = net::Url::parse(address);
  if (!url) return invalid("api_server: " + url.error().message());
  auto token = read_api_token(token_file, source.file);
  if (!token) {
    return invalid(token.error().message() +
                   (source.token_file.empty() ? "; set automountServiceAccountToken: true on this Pod" : ""));
  }
  ApiLogin login{.url = std::move(*url), .tls = nullptr, .token = std::move(*token)};
  if (!login.url.tls()) return login;
  auto tls = net::TlsContext::make(files);
  if (!tls) return invalid("tls: " + tls.error().message());
  login.tls = std::move(*tls);
  return login;
}

Task<ApiResult<ApiLogin>> log_in(const Tools& tools, const config::PodSource& source) {
  auto reading = async::run(&tools.disk, [source] { return read_api_login(source); },
                            {.lane = "Kubernetes credentials " + source.token_file});
  auto login = co_await std::move(reading);
  if (login) co_return std::move(*login);
  co_return std::unexpected(
      api_failure(source, reason::kConfig, "cannot read the credentials: the file system does not respond"));
}

ApiClient::ApiClient(const asio::any_io_executor& executor, const Tools& tools,
                     const config::PodSource& source, const ApiLogin& login, std::string_view permission)
    : source_(source),
      login_(login),
      permission_(permission),
      net_(executor, tools.resolver),
      http_(net_, tools.clock, login.url.to, login.tls, api_client_options()) {}

Task<ApiResult<std::string>> ApiClient::get(std::string path, std::string_view accept, SteadyTime deadline) {
  net::HttpRequest request("GET", std::move(path));
  request.headers.emplace_back("Accept", accept);
  if (!login_.token.empty())
    request.headers.emplace_back("Authorization", fmt::format("Bearer {}", login_.token.reveal()));
  auto reply = co_await http_.exchange(std::move(request), deadline);
  if (!reply) co_return std::unexpected(failure(reply.error()));
  if (reply->status == 200) co_return std::move(reply->body);
  const auto message = wire::parse_status_message(std::string_view(reply->body).substr(0, kMaxStatusBytes));
  co_return std::unexpected(from_status(source_, login_, reply->status, message, reply->kept, permission_));
}

ApiFailure ApiClient::failure(const Error& error) const {
  return from_error(source_, login_, error);
}

Task<ApiResult<PodList>> list_pods(const Tools& tools, const config::PodSource& source, const ApiLogin& login,
                                   SteadyTime deadline) {
  const auto executor = co_await asio::this_coro::executor;
  ApiClient api(executor, tools, source, login, kPodPermission);
  PodList list;
  std::string next;
  for (std::size_t pages = 0; pages < kMaxPages; ++pages) {
    auto path = fmt::format("{}&limit={}{}{}", pods_path(source, login), kPodsPerPage,
                            next.empty() ? "" : "&continue=", net::encode_part(next));
    auto reply = co_await api.get(std::move(path), "application/json", deadline);
    if (!reply) co_return std::unexpected(reply.error());
    auto parse = [body = std::move(*reply), label = source.group_by] {
      return wire::parse_pod_page(body, label);
    };
    auto parsed = co_await async::run(&tools.pool, std::move(parse));
    if (!parsed) co_return std::unexpected(from_error(source, login, parsed.error()));
    auto& page = *parsed;
    std::erase_if(page.pods, [](const wire::KubernetesPod& pod) { return pod.finished; });
    if (list.pods.size() + page.pods.size() > kMaxPods) break;
    std::ranges::move(page.pods, std::back_inserter(list.pods));
    list.resource_version = std::move(page.resource_version);
    if (page.next.empty()) co_return list;
    next = std::move(page.next);
  }
  co_return std::unexpected(too_many_pods(source));
}

Task<ApiResult<void>> watch_pods(const Tools& tools, const config::PodSource& source, const ApiLogin& login,
                                 std::string resource_version, const WatchHandlers& handlers) {
  const auto failed = [&](const Error& error) { return std::unexpected(from_error(source, login, error)); };
  const auto executor = co_await asio::this_coro::executor;
  net::Net net(executor, tools.resolver);
  // The daemons of all nodes must not reconnect at the same time.
  const auto seconds = kWatchSeconds + random_number() % (kWatchSeconds / 2);
  auto deadline = tools.clock.steady() + kApiTimeout;
  const auto stream = co_await net::Stream::connect(net, login.url.to, login.tls, deadline);
  if (!stream) co_return failed(stream.error());
  const Secret request(watch_request(source, login, resource_version, seconds));
  const auto written = co_await (*stream)->write(request.reveal(), deadline);
  if (!written) co_return failed(written.error());

  net::HttpReplyReader::Limits limits;
  limits.max_body = 2 * kMaxWatchBytes;
  net::HttpReplyReader reply(limits, /*bodyless=*/false);
  reply.keep("Retry-After");
  wire::WatchLines splitter;
  std::string refusal;
  bool accepted = false;
  for (std::size_t total = 0; !reply.done() && total < kMaxWatchBytes && refusal.size() < kMaxStatusBytes;) {
    const auto read = co_await read_more(**stream, reply, deadline);
    if (!read) co_return failed(read.error());
    const auto bytes = reply.take_body();
    total += bytes.size();
    if (reply.status() != 200) {
      refusal += bytes;
      continue;
    }
    if (!std::exchange(accepted, true)) {
      deadline += std::chrono::seconds(seconds);
      handlers.accepted();
    }
    auto lines = splitter.put(bytes);
    if (!lines) co_return failed(lines.error());
    for (auto& line : *lines) {
      const auto event = co_await parse_event(tools, std::move(line), source.group_by);
      if (!event) co_return failed(event.error());
      if (event->type == wire::PodEvent::Type::error)
        co_return std::unexpected(from_status(source, login, event->status, event->message));
      if (auto taken = handlers.event(*event); !taken) co_return taken;
    }
  }
  if (accepted) co_return ApiResult<void>();
  co_return std::unexpected(
      from_status(source, login, reply.status(), wire::parse_status_message(refusal), reply.kept()));
}

}  // namespace qw::members
