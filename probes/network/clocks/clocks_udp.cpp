#include "probes/network/clocks/clocks_udp.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

/// What another try may mend: a lost packet, or a stamp that was spoilt on this machine.
bool may_pass(ErrorKind kind) {
  return kind == ErrorKind::timeout || kind == ErrorKind::internal;
}

}  // namespace

Task<Result<net::UdpAnswer>> ask_clock(const ProbeContext& context, ClockPlace& at, net::UdpQuestion question,
                                       SteadyTime deadline, int tries) {
  auto addresses = co_await context.net.resolver().resolve(at.name.host, deadline);
  if (!addresses) co_return std::unexpected(addresses.error());
  if (!at.address || std::ranges::find(*addresses, *at.address) == addresses->end())
    at.address = addresses->front();
  question.to = net::Endpoint(*at.address, at.name.port);
  for (int left = tries; left > 1; --left) {
    const auto now = context.clock.steady();
    auto answer = co_await net::ask_udp(context.net.executor(), question, now + (deadline - now) / left);
    if (answer || !may_pass(answer.error().kind())) co_return answer;
  }
  auto answer = co_await net::ask_udp(context.net.executor(), std::move(question), deadline);
  // Another one may answer next time.
  if (!answer && addresses->size() > 1) {
    const auto silent = std::ranges::find(*addresses, *at.address);
    at.address = silent + 1 == addresses->end() ? addresses->front() : *(silent + 1);
  }
  co_return answer;
}

}  // namespace qw::probes
