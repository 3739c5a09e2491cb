#include "probes/common/connections/text_client.hpp"

#include <fmt/format.h>

#include <array>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/net/usual_mistakes.hpp"

namespace qw::probes {

TextClient::TextClient(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls)
    : clock_(context.clock),
      name_(to.print()),
      uses_tls_(tls != nullptr),
      connector_(context.net, context.clock, std::move(to), std::move(tls)) {}

Result<std::deque<TextClient>> TextClient::make(const ProbeContext& context, const Access& access) {
  auto tls = ProbeContext::tls(access.tls);
  if (!tls) return std::unexpected(tls.error());
  std::deque<TextClient> out;
  for (const auto& member : access.members) out.emplace_back(context, member, *tls);
  return out;
}

Task<Result<TextClient::Response>> TextClient::query(std::string_view command, SteadyTime deadline) {
  auto stream = co_await connector_.connect(deadline);
  if (!stream) co_return std::unexpected(stream.error());
  auto response = co_await exchange(**stream, command, deadline);
  has_responded_ = has_responded_ || response.has_value();
  // ZooKeeper's secure port waits for the rest of what it takes for a TLS record.
  if (!has_responded_ && !uses_tls_ && response.error().kind() == ErrorKind::timeout) {
    response = std::unexpected(net::with_fix(response.error(), net::Mistake::maybe_tls_missing));
  }
  response ? connector_.succeeded() : connector_.failed(response.error());
  co_return response;
}

Task<Result<TextClient::Response>> TextClient::exchange(net::Stream& stream, std::string_view command,
                                                        SteadyTime deadline) {
  Response response{.text = {}, .times = {.sent = clock_.steady(), .received = {}}};
  const auto written = co_await stream.write(command, deadline);
  if (!written) co_return std::unexpected(written.error());
  std::array<char, 4096> block{};
  while (true) {
    const auto count = co_await stream.read_some(block, deadline);
    if (!count) {
      // A server that requires TLS closes a plain connection without a response.
      if (count.error().code() == codes::kEndOfStream && (uses_tls_ || !response.text.empty())) break;
      co_return std::unexpected(count.error());
    }
    response.text.append(block.data(), *count);
    if (response.text.size() > kMaxBytes)
      co_return fail_at(
          ErrorStep::request,
          Error(ErrorKind::too_large, fmt::format("the response exceeds the limit of {} bytes", kMaxBytes)));
  }
  response.times.received = clock_.steady();
  const auto length = [](const RequestTimes& times) { return times.received - times.sent; };
  if (!shortest_ || length(response.times) < length(*shortest_)) shortest_ = response.times;
  co_return response;
}

void TextClient::add_timing(Facts& into) const {
  if (!shortest_) return;
  into.round_trips.push_back({.member = name_,
                              .method = "text",
                              .asked = *shortest_,
                              .value = shortest_->received - shortest_->sent,
                              .error = std::nullopt});
}

}  // namespace qw::probes
