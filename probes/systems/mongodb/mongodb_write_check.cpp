#include "probes/systems/mongodb/mongodb_write_check.hpp"

#include "daemon/core/base/masking.hpp"
#include "probes/systems/mongodb/wire/mongodb_replies.hpp"

namespace qw::probes {
namespace {

using wire::bson::Builder;

/// This and mongo_upsert() have no write concern, so the cluster's default applies.
Builder mongo_oplog_note() {
  return Builder()
      .number("appendOplogNote", 1)
      .child("data", Builder().text("msg", "quorumwatch write check"));
}

Builder mongo_update(std::int32_t id, bool upsert) {
  Builder update;
  update.child("q", Builder().number("_id", id))
      .child("u", Builder().child("$currentDate", Builder().flag("written", true)))
      .flag("upsert", upsert);
  return Builder().text("update", "write_check").array_of_one("updates", update);
}

Builder mongo_upsert() {
  return mongo_update(1, true);
}

/// Matches no document, but waits for a client's locks and for the journal, which a default of w: 1 does not.
Builder mongo_journal_flush() {
  return mongo_update(0, false).child("writeConcern", Builder().number("w", 1).flag("j", true));
}

CheckResult mongo_write_failure(std::uint64_t code, std::string message) {
  switch (code) {
    case 13:    // Unauthorized
    case 8000:  // AtlasError
      return CheckResult::impossible(GapReason::permission,
                                     "grant the user the action appendOplogNote, and the actions insert and "
                                     "update on the collection quorumwatch.write_check");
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
  if (result.gap != GapReason::none) {
    self->connection_.close();
    self->appends_note_ = true;
  }
  co_return result;
}

Task<CheckResult> MongoWriter::write_once(SteadyTime deadline) {
  const auto hello = co_await connection_.hello(deadline);
  if (!hello) co_return CheckResult::from(hello.error());
  if (!account_.login.username.empty() && !connection_.is_logged_in()) {
    const auto login = co_await connection_.log_in(account_, deadline);
    if (!login) co_return CheckResult::from(login.error());
  }

  if (appends_note_) {
    constexpr std::uint64_t kLockFailed = 107;
    const auto reply = co_await connection_.run(mongo_oplog_note(), deadline);
    if (!reply) co_return CheckResult::from(reply.error());
    // The command waits only 1 ms for its lock. The journal flush shows whether a client would get one.
    if (auto error = wire::mongodb::read_write_error(reply->document); error && error->code != kLockFailed) {
      auto failure = mongo_write_failure(error->code, std::move(error->message));
      if (failure.gap == GapReason::none) co_return failure;
      appends_note_ = false;
    }
  }
  if (!appends_note_) {
    const auto reply = co_await connection_.run(mongo_upsert(), deadline, "quorumwatch");
    if (!reply) co_return CheckResult::from(reply.error());
    if (auto error = wire::mongodb::read_write_error(reply->document))
      co_return mongo_write_failure(error->code, std::move(error->message));
  }

  constexpr std::uint64_t kNoJournal = 2;  // BadValue
  const auto reply = co_await connection_.run(mongo_journal_flush(), deadline, "quorumwatch");
  if (!reply) co_return CheckResult::from(reply.error());
  auto error = wire::mongodb::read_write_error(reply->document);
  if (!error || error->code == kNoJournal) co_return CheckResult::succeeded();
  co_return mongo_write_failure(error->code, std::move(error->message));
}

}  // namespace qw::probes
