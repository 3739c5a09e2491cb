#include "daemon/core/net/http_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/net/connection_limit.hpp"
#include "daemon/core/net/host_header.hpp"
#include "daemon/core/net/http_reply.hpp"
#include "daemon/core/net/limited_http_client.hpp"

namespace qw::net {
namespace {

/// A reply that is refused for its size has been read at most this far beyond the cap.
constexpr std::size_t kReadSize = 16 << 10;
/// Large enough to be worth the way to a worker.
constexpr std::size_t kStreamedPiece = 256 << 10;

/// Holds the "one exchange at a time" promise. Shared, as the frame of a coroutine may be destroyed after the
/// client.
class Busy {
 public:
  explicit Busy(std::shared_ptr<bool> busy) : busy_(std::move(busy)) {
    assert(!*busy_ && "another HTTP request is in progress on this connection");
    *busy_ = true;
  }
  ~Busy() { *busy_ = false; }
  Busy(const Busy&) = delete;
  Busy& operator=(const Busy&) = delete;

 private:
  std::shared_ptr<bool> busy_;
};

bool is_token(std::string_view text) {
  constexpr std::string_view kMarks = "!#$%&'*+-.^_`|~";  // RFC 9110 5.6.2
  const auto allowed = [&](char c) { return is_alphanumeric(c) || kMarks.contains(c); };
  return !text.empty() && std::ranges::all_of(text, allowed);
}

bool has_control(std::string_view text) {
  return std::ranges::any_of(
      text, [](char c) { return (static_cast<unsigned char>(c) < ' ' && c != '\t') || c == '\x7f'; });
}

/// The bytes of a request, unless a part of it would forge another header or another request.
Result<std::string> compose(const HttpRequest& request, const HostPort& to, bool tls) {
  if (!is_token(request.method)) return fail(ErrorKind::config, "http: invalid request method");
  if (!request.target.starts_with('/') || has_control(request.target) || request.target.contains(' ')) {
    return fail(ErrorKind::config, "http: the request target must start with '/' and contain no spaces");
  }
  std::string out =
      fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: quorumwatch\r\nAccept-Encoding: identity\r\n",
                  request.method, request.target, host_header(to, tls));
  for (const auto& [name, value] : request.headers) {
    if (!is_token(name) || has_control(value))
      return fail(ErrorKind::config, "http: a request header is malformed");
    out += fmt::format("{}: {}\r\n", name, value);
  }
  if (!request.body.empty() || request.method == "POST" || request.method == "PUT") {
    out += fmt::format("Content-Length: {}\r\n", request.body.size());
  }
  out += "\r\n";
  out += request.body;
  return out;
}

}  // namespace

struct HttpClient::Impl {
  Impl(Net& net_, const Clock& clock_, HostPort to_, std::shared_ptr<TlsContext> tls_,
       HttpClient::Options options_)
      : net(net_), clock(clock_), to(std::move(to_)), tls(std::move(tls_)) {
    limits.max_body = options_.max_body;
    limits.max_header = options_.max_header;
    keep = std::move(options_.keep);
  }

  Task<Result<HttpReply>> exchange(HttpRequest request, SteadyTime deadline);

  /// How one attempt over one connection ended; `kept` is the connection if it may carry another.
  struct Attempt {
    explicit Attempt(Result<HttpReply> reply_) : reply(std::move(reply_)) {}
    Result<HttpReply> reply;
    std::unique_ptr<Stream> kept;
    bool reply_started = false;
  };
  Task<Attempt> attempt(std::unique_ptr<Stream> stream, std::string_view bytes, const HttpRequest& request,
                        SteadyTime deadline) const;

  Net& net;
  const Clock& clock;
  HostPort to;
  std::shared_ptr<TlsContext> tls;
  HttpReplyReader::Limits limits;
  std::string keep;
  std::unique_ptr<Stream> kept;
  std::shared_ptr<bool> busy = std::make_shared<bool>(false);
  std::shared_ptr<LimitedRequest> limited;  ///< null: no limit
};

Task<Result<HttpReply>> HttpClient::Impl::exchange(HttpRequest request, SteadyTime deadline) {
  const Busy exchanging(busy);
  auto bytes = compose(request, to, tls != nullptr);
  if (!bytes) co_return std::unexpected(bytes.error());
  if (limited) limited->name = endpoint_of(request);
  if (limited && kept) {
    const auto peer = HostPort::parse(kept->peer());
    const auto admitted = co_await limited->limit->admit(peer ? peer->host : "", limited->name, deadline);
    if (!admitted) co_return std::unexpected(admitted.error());
  }
  // While an exchange is under way its connection belongs to it: whatever ends the exchange early also closes
  // it.
  auto stream = std::move(kept);
  if (stream && stream->quiet()) {
    auto attempted = co_await attempt(std::move(stream), *bytes, request, deadline);
    // The peer may close an idle connection in the very moment in which we use it; that says nothing about
    // its health.
    const bool stale =
        !attempted.reply && !attempted.reply_started && attempted.reply.error().kind() == ErrorKind::refused;
    if (!stale) {
      kept = std::move(attempted.kept);
      co_return std::move(attempted.reply);
    }
  }
  stream.reset();
  auto connected = co_await connect_within(limited, net, to, tls, deadline);
  if (!connected) co_return std::unexpected(connected.error());
  auto attempted = co_await attempt(std::move(*connected), *bytes, request, deadline);
  kept = std::move(attempted.kept);
  co_return std::move(attempted.reply);
}

Task<HttpClient::Impl::Attempt> HttpClient::Impl::attempt(std::unique_ptr<Stream> stream,
                                                          std::string_view bytes, const HttpRequest& request,
                                                          SteadyTime deadline) const {
  HttpReply reply;
  reply.wall_sent = clock.wall();
  reply.sent = clock.steady();
  auto written = co_await stream->write(bytes, deadline);
  if (!written) co_return Attempt(std::unexpected(written.error()));
  auto own_limits = limits;
  if (request.on_body) own_limits.max_body = request.max_streamed_body;
  HttpReplyReader reader(own_limits, request.method == "HEAD");
  reader.keep(keep);
  std::array<char, kReadSize> buffer;
  while (!reader.done()) {
    auto got = co_await stream->read_some(buffer, deadline);
    reply.received = clock.steady();
    reply.wall_received = clock.wall();
    const bool closed = !got && got.error().code() == codes::kEndOfStream && reader.started();
    Result<void> taken;
    if (got) {
      taken = reader.put(std::string_view(buffer.data(), *got));
    } else if (closed) {
      taken = reader.put_eof();
    } else {
      taken = std::unexpected(got.error());
    }
    if (taken && request.on_body && reader.status() == 200) {
      if (reader.done() || reader.body_size() >= kStreamedPiece)
        taken = co_await request.on_body(reader.take_body());
    } else if (taken && reader.body_size() > limits.max_body) {
      taken = fail(ErrorKind::too_large, fmt::format("http: the body exceeds {} bytes", limits.max_body));
    } else if (taken && reader.body_size() > ReplyMemory::kFreeBytes) {
      if (!reply.memory) reply.memory = std::make_shared<ReplyMemory>();
      taken = co_await reply.memory->grow_to(reader.body_size(), deadline);
    }
    if (!taken) {
      Attempt failed(fail_at(ErrorStep::request, taken.error()));
      failed.reply_started = reader.started();
      co_return failed;
    }
  }
  reply.status = reader.status();
  reply.date = reader.date();
  reply.kept = reader.kept();
  reply.body = reader.take_body();
  Attempt done(std::move(reply));
  if (reader.reusable()) done.kept = std::move(stream);
  co_return done;
}

HttpClient::HttpClient(Net& net, const Clock& clock, HostPort to, std::shared_ptr<TlsContext> tls,
                       Options options)
    : impl_(std::make_unique<Impl>(net, clock, std::move(to), std::move(tls), std::move(options))) {}
HttpClient::~HttpClient() = default;

Task<Result<HttpReply>> HttpClient::exchange(HttpRequest request, SteadyTime deadline) {
  return impl_->exchange(std::move(request), deadline);
}

void HttpClient::close() {
  impl_->kept.reset();
}

void HttpClient::limit_connections() {
  impl_->limited = std::make_shared<LimitedRequest>(
      std::make_shared<ConnectionLimit>(impl_->clock, ConnectionLimit::Mode::may_be_balanced));
}

std::string endpoint_of(const HttpRequest& request) {
  return request.method + " " + request.target.substr(0, request.target.find('?'));
}

}  // namespace qw::net
