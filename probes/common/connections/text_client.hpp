#pragma once
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "probes/common/connections/access.hpp"
#include "probes/common/connections/connector.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// The client for a server that responds to one plain-text command and then closes the connection.
class TextClient {
 public:
  TextClient(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls);
  /// One for each member. Fails if a TLS file cannot be loaded.
  static Result<std::deque<TextClient>> make(const ProbeContext& context, const Access& access);

  const std::string& name() const { return name_; }
  const Connector& connector() const { return connector_; }
  struct Response {
    std::string text;    ///< at most kMaxBytes
    RequestTimes times;  ///< without the time to connect
  };
  Task<Result<Response>> query(std::string_view command, SteadyTime deadline);
  /// Adds the round trip of the fastest exchange since forget_timing().
  void add_timing(Facts& into) const;
  void forget_timing() { shortest_.reset(); }

 private:
  static constexpr std::size_t kMaxBytes = 256U << 10U;

  Task<Result<Response>> exchange(net::Stream& stream, std::string_view command, SteadyTime deadline);

  const Clock& clock_;
  std::string name_;
  bool uses_tls_;
  bool has_responded_ = false;
  Connector connector_;
  std::optional<RequestTimes> shortest_;
};

}  // namespace qw::probes
