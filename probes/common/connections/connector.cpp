#include "probes/common/connections/connector.hpp"

namespace qw::probes {

Connector::Connector(net::Net& net, const Clock& clock, net::HostPort to,
                     std::shared_ptr<net::TlsContext> tls)
    : net_(net),
      clock_(clock),
      to_(std::move(to)),
      tls_(std::move(tls)),
      limited_(std::make_shared<net::LimitedRequest>(
          std::make_shared<net::ConnectionLimit>(clock, net::ConnectionLimit::Mode::may_be_balanced))) {}

Connector Connector::sibling(std::string purpose) const {
  Connector other = *this;
  other.limited_ = std::make_shared<net::LimitedRequest>(limited_->limit, std::move(purpose));
  return other;
}

Task<Result<std::unique_ptr<net::Stream>>> Connector::connect(SteadyTime deadline) {
  if (const auto due = backoff_->check(clock_.steady()); !due) co_return std::unexpected(due.error());
  auto stream = co_await net::connect_within(limited_, net_, to_, tls_, deadline);
  if (!stream) failed(stream.error());
  co_return stream;
}

void Connector::failed(const Error& error) {
  if (is_tls_failure(error)) backoff_->failed(error, clock_.steady());
}

}  // namespace qw::probes
