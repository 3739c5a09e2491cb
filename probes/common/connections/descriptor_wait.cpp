#include "probes/common/connections/descriptor_wait.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/net/socket_error.hpp"

namespace qw::probes {
namespace {

using asio::posix::stream_descriptor;

struct BorrowedDescriptor {
  BorrowedDescriptor(const asio::any_io_executor& executor, int number) : descriptor(executor, number) {}
  BorrowedDescriptor(const BorrowedDescriptor&) = delete;
  BorrowedDescriptor& operator=(const BorrowedDescriptor&) = delete;
  ~BorrowedDescriptor() { descriptor.release(); }

  stream_descriptor descriptor;
  bool expired = false;
};

}  // namespace

Task<Result<void>> wait_for_descriptor(net::Net& net, int descriptor, stream_descriptor::wait_type what,
                                       SteadyTime deadline, std::string_view doing) {
  if (descriptor < 0)
    co_return fail_at(ErrorStep::request,
                      Error(ErrorKind::refused, std::string(net::kClosedByPeer), codes::kEndOfStream));
  if (std::chrono::steady_clock::now() >= deadline)
    co_return fail_at(ErrorStep::request, net::deadline_error(doing));

  // A probe waits once for each statement, and with_deadline() would start a task each time.
  const auto borrowed = std::make_shared<BorrowedDescriptor>(net.executor(), descriptor);
  asio::steady_timer timer(net.executor(), deadline);
  timer.async_wait([weak = std::weak_ptr(borrowed)](boost::system::error_code result) {
    const auto waiting = weak.lock();
    if (result || !waiting) return;
    waiting->expired = true;
    waiting->descriptor.cancel(result);
  });
  const auto done = co_await borrowed->descriptor.async_wait(what, asio::as_tuple(asio::use_awaitable));
  const auto& [error] = done;
  if (!error) co_return Result<void>();
  co_return fail_at(ErrorStep::request,
                    borrowed->expired ? net::deadline_error(doing) : net::socket_error(error));
}

}  // namespace qw::probes
