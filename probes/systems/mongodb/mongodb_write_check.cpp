#include "probes/systems/mongodb/mongodb_write_check.hpp"

#include "daemon/core/base/masking.hpp"
#include "probes/systems/mongodb/wire/mongodb_replies.hpp"

namespace qw::probes {
namespace {

/// A majority write waits for the journal, unless the replica set is configured otherwise.
wire::bson::Builder mongo_checked_write() {
  using wire::bson::Builder;
  Builder update;
  update.child("q", Builder().number("_id", 1))
      .child("u", Builder().child("$currentDate", Builder().flag("written", true)))
      .flag("upsert", true);
  return Builder()
      .text("update", "write_check")
      .array_of_one("updates", update)
      .child("writeConcern", Builder().text("w", "majority"));
}

CheckResult mongo_write_failure(std::uint64_t code, std::string message) {
  switch (code) {
    case 13:    // Unauthorized
    case 8000:  // AtlasError
      return CheckResult::impossible(
          GapReason::permission,
          "grant the user the actions insert and update on the collection quorumwatch.write_check");
    case 11000:  // DuplicateKey: another daemon has just created the document
      return CheckResult::skipped(std::move(message));
    case 20:   // IllegalOperation: a read-only server
    case 146:  // ExceededMemoryLimit
    case 371:  // UserWritesBlocked
      return CheckResult::refused(std::move(message));
    case 14031:  // OutOfDiskSpace
      return CheckResult::disk_full(std::move(message));
    case 6:      // HostUnreachable
    case 7:      // HostNotFound
    case 24:     // LockTimeout
    case 50:     // MaxTimeMSExpired
    case 64:     // WriteConcernFailed
    case 89:     // NetworkTimeout
    case 91:     // ShutdownInProgress
    case 100:    // UnsatisfiableWriteConcern
    case 133:    // FailedToSatisfyReadPreference
    case 189:    // PrimarySteppedDown
    case 202:    // NetworkInterfaceExceededTimeLimit
    case 262:    // ExceededTimeLimit
    case 365:    // TemporarilyUnavailable: cache pressure
    case 9001:   // SocketException
    case 10107:  // NotWritablePrimary
    case 11600:  // InterruptedAtShutdown
    case 11601:  // Interrupted
    case 11602:  // InterruptedDueToReplStateChange
    case 13435:  // NotPrimaryNoSecondaryOk
    case 13436:  // NotPrimaryOrSecondary
      return CheckResult::unavailable(std::move(message));
    default:
      return CheckResult::impossible(GapReason::unavailable, std::move(message));
  }
}

}  // namespace

Task<CheckResult> MongoWriter::write(std::shared_ptr<MongoWriter> self, SteadyTime deadline) {
  auto result = co_await self->write_once(deadline);
  result.reason = mask_secrets(result.reason, self->account_.login.password.value);
  // If the user was dropped and created again, only a new login restores its privileges.
  if (result.gap != GapReason::none) self->connection_.close();
  co_return result;
}

Task<CheckResult> MongoWriter::write_once(SteadyTime deadline) {
  const auto hello = co_await connection_.hello(deadline);
  if (!hello) co_return CheckResult::from(hello.error());
  if (!account_.login.username.empty() && !connection_.is_logged_in()) {
    const auto login = co_await connection_.log_in(account_, deadline);
    if (!login) co_return CheckResult::from(login.error());
  }
  const auto reply = co_await connection_.run(mongo_checked_write(), deadline, "quorumwatch");
  if (!reply) co_return CheckResult::from(reply.error());
  auto error = wire::mongodb::read_write_error(reply->document);
  co_return error ? mongo_write_failure(error->code, std::move(error->message)) : CheckResult::succeeded();
}

}  // namespace qw::probes
