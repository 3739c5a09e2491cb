#include "probes/common/connections/descriptor_wait.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/net/socket_error.hpp"

namespace qw::probes {
namespace {

using asio::posix::stream_descriptor;

Task<Result<void>> become_ready(asio::any_io_executor executor, int descriptor,
                                stream_descriptor::wait_type what) {
  stream_descriptor borrowed(executor, descriptor);
  const std::unique_ptr<stream_descriptor, void (*)(stream_descriptor*)> given_back(
      &borrowed, [](stream_descriptor* wrapper) { wrapper->release(); });
  const auto done = co_await borrowed.async_wait(what, asio::as_tuple(asio::use_awaitable));
  const auto& [error] = done;
  if (error) co_return std::unexpected(net::socket_error(error));
  co_return Result<void>();
}

}  // namespace

Task<Result<void>> wait_for_descriptor(net::Net& net, int descriptor, stream_descriptor::wait_type what,
                                       SteadyTime deadline, std::string_view doing) {
  if (descriptor < 0)
    co_return fail_at(ErrorStep::request,
                      Error(ErrorKind::refused, std::string(net::kClosedByPeer), codes::kEndOfStream));
  auto awaited = become_ready(net.executor(), descriptor, what);
  auto done = co_await async::with_deadline(std::move(awaited), deadline);
  if (done) co_return done;
  co_return fail_at(ErrorStep::request,
                    done.error().kind() == ErrorKind::timeout ? net::deadline_error(doing) : done.error());
}

}  // namespace qw::probes
