#include "probes/common/connections/backoff_http_client.hpp"

namespace qw::probes {
namespace {

/// Paths may contain names that the server chose.
constexpr std::size_t kMaxRejectedEndpoints = 1024;

net::HttpClient::Options with_retry_after(net::HttpClient::Options options) {
  if (options.keep.empty()) options.keep = "Retry-After";
  return options;
}

}  // namespace

BackoffHttpClient::BackoffHttpClient(net::Net& net, const Clock& clock, net::HostPort to,
                                     std::shared_ptr<net::TlsContext> tls, net::HttpClient::Options options,
                                     Rejections rejections)
    : clock_(clock),
      keeps_retry_after_(options.keep.empty()),
      client_(net, clock, std::move(to), std::move(tls), with_retry_after(std::move(options))),
      rejections_(std::move(rejections)) {}

Task<Result<net::HttpReply>> BackoffHttpClient::exchange(net::HttpRequest request, SteadyTime deadline) {
  const auto endpoint = net::endpoint_of(request);
  auto due = handshakes_.check(clock_.steady());
  if (const auto rejected = endpoints_.find(endpoint); due && rejected != endpoints_.end())
    due = rejected->second.check(clock_.steady());
  if (!due) co_return std::unexpected(due.error());
  auto reply = co_await client_.exchange(std::move(request), deadline);
  if (reply) {
    handshakes_.succeeded();
    note_reply(endpoint, *reply);
  } else if (is_tls_failure(reply.error())) {
    handshakes_.failed(reply.error(), clock_.steady());
  }
  co_return reply;
}

void BackoffHttpClient::note_reply(const std::string& endpoint, const net::HttpReply& reply) {
  const bool rate_limited = reply.status == 429;
  if (!rate_limited && !(rejections_.is_failed_login && rejections_.is_failed_login(reply))) {
    endpoints_.erase(endpoint);
    return;
  }
  if (endpoints_.size() >= kMaxRejectedEndpoints) endpoints_.clear();
  const auto policy = rate_limited ? Backoff::kRateLimit : Backoff::kLogin;
  const auto requested = keeps_retry_after_ ? parse_retry_after(reply.kept, reply.date) : Nanoseconds{};
  auto& backoff = endpoints_.try_emplace(endpoint, policy).first->second;
  backoff.failed(rejections_.describe(reply), clock_.steady(), requested);
}

}  // namespace qw::probes
