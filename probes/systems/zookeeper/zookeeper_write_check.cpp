#include "probes/systems/zookeeper/zookeeper_write_check.hpp"

#include <fmt/format.h>

#include <utility>

namespace qw::probes {

Task<Result<std::string>> ZookeeperWriter::exchange(std::string request, SteadyTime deadline) {
  const auto written = co_await stream_->write(request, deadline);
  if (!written) co_return std::unexpected(written.error());
  const auto head = co_await net::read_exactly(*stream_, wire::zookeeper::kLengthBytes, deadline);
  if (!head) co_return head;
  const auto length = wire::zookeeper::read_length(*head);
  if (!length) co_return std::unexpected(length.error());
  co_return co_await net::read_exactly(*stream_, *length, deadline);
}

Task<Result<wire::zookeeper::Code>> ZookeeperWriter::write_node(SteadyTime deadline) {
  // The server closes the connection of a session that has expired.
  if (!stream_ || !stream_->quiet()) {
    auto stream = co_await connector_.connect(deadline);
    if (!stream) co_return std::unexpected(stream.error());
    stream_ = std::move(*stream);
    const auto session = co_await exchange(wire::zookeeper::write_connect(), deadline);
    session ? connector_.succeeded() : connector_.failed(session.error());
    if (!session) co_return std::unexpected(session.error().within("opening a session"));
  }

  const auto reply = co_await exchange(wire::zookeeper::write_failing_update(path_), deadline);
  if (!reply) co_return std::unexpected(reply.error());
  co_return wire::zookeeper::read_code(*reply);
}

Task<CheckResult> ZookeeperWriter::write(std::shared_ptr<ZookeeperWriter> self, SteadyTime deadline) {
  using Code = wire::zookeeper::Code;
  const auto code = co_await self->write_node(deadline);
  if (!code) {
    self->stream_.reset();
    co_return CheckResult::from(code.error());
  }
  switch (*code) {
    case Code::ok:
    case Code::no_node:
    case Code::bad_version:
      co_return CheckResult::succeeded();
    case Code::no_auth:  // With enableEagerACLCheck, this reply needs no commit.
      co_return CheckResult::impossible(
          GapReason::permission,
          fmt::format("the ACL of {} denies the write: set write_check.path to a znode that does not exist",
                      self->path_));
    case Code::bad_arguments:
      co_return CheckResult::impossible(GapReason::missing, "set write_check.path to a valid znode path");
    case Code::sasl_required:
      co_return CheckResult::impossible(GapReason::permission,
                                        "the server requires SASL, which is not supported");
  }
  co_return CheckResult::unavailable(
      fmt::format("the server returns the error code {}", std::to_underlying(*code)));
}

}  // namespace qw::probes
