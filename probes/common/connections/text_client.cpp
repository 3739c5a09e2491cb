#include "probes/common/connections/text_client.hpp"

#include <array>

namespace qw::probes {

TextClient::TextClient(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls)
    : clock_(context.clock),
      name_(to.print()),
      connector_(context.net, context.clock, std::move(to), std::move(tls)) {}

Result<std::deque<TextClient>> TextClient::make(const ProbeContext& context, const Access& access) {
  auto tls = ProbeContext::tls(access.tls);
  if (!tls) return std::unexpected(tls.error());
  std::deque<TextClient> out;
  for (const auto& member : access.members) out.emplace_back(context, member, *tls);
  return out;
}

Task<Result<TextClient::Response>> TextClient::ask(std::string_view question, SteadyTime deadline) {
  auto stream = co_await connector_.connect(deadline);
  if (!stream) co_return std::unexpected(stream.error());
  auto told = co_await exchange(**stream, question, deadline);
  told ? connector_.succeeded() : connector_.failed(told.error());
  co_return told;
}

Task<Result<TextClient::Response>> TextClient::exchange(net::Stream& stream, std::string_view question,
                                                        SteadyTime deadline) {
  Response told{.text = {}, .asked = {.sent = clock_.steady(), .received = {}}};
  const auto written = co_await stream.write(question, deadline);
  if (!written) co_return std::unexpected(written.error());
  std::array<char, 4096> block{};
  while (true) {
    const auto count = co_await stream.read_some(block, deadline);
    if (!count && count.error().message() != net::kClosedByPeer) co_return std::unexpected(count.error());
    if (!count) break;
    told.text.append(block.data(), *count);
    if (told.text.size() > kMostBytes)
      co_return fail(ErrorKind::too_large, "the response exceeds the size limit");
  }
  told.asked.received = clock_.steady();
  const auto length = [](const RequestTimes& asked) { return asked.received - asked.sent; };
  if (!shortest_ || length(told.asked) < length(*shortest_)) shortest_ = told.asked;
  co_return told;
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
