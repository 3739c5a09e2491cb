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

/// Speaks to a server that answers one question a connection in plain text and closes it.
class TextClient {
 public:
  TextClient(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls);
  /// One for each member. Errors: those of the files of `tls`.
  static Result<std::deque<TextClient>> make(const ProbeContext& context, const Access& access);

  const std::string& name() const { return name_; }
  struct Response {
    std::string text;    ///< at most kMostBytes
    RequestTimes asked;  ///< from the question on, without the time that connecting takes
  };
  Task<Result<Response>> ask(std::string_view question, SteadyTime deadline);
  /// What the shortest exchange since forget_timing() says about the way there.
  void add_timing(Facts& into) const;
  void forget_timing() { shortest_.reset(); }

 private:
  static constexpr std::size_t kMostBytes = 256U << 10U;

  Task<Result<Response>> exchange(net::Stream& stream, std::string_view question, SteadyTime deadline);

  const Clock& clock_;
  std::string name_;
  Connector connector_;
  std::optional<RequestTimes> shortest_;
};

}  // namespace qw::probes
