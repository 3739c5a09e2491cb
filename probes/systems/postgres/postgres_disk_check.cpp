#include "probes/systems/postgres/postgres_disk_check.hpp"

#include <string>
#include <string_view>

#include "daemon/core/base/error_codes.hpp"
#include "probes/common/members/optional_requests.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/common/service/disk_errors.hpp"

namespace qw::probes {
namespace {

/// For an application that rolls back all the time.
constexpr Nanoseconds kDiskCheckPause = std::chrono::seconds(30);
constexpr Nanoseconds kDiskCheckTimeout = std::chrono::seconds(10);
// The series depends on the settings, so that they take effect first. They end with the statement.
constexpr std::string_view kSpill =
    "SELECT count(*) FROM (SELECT set_config('work_mem', '64kB', true) || set_config('temp_tablespaces', '', "
    "true)"
    " AS settings OFFSET 0) AS small, LATERAL generate_series(length(settings), 3000)";

/// PostgreSQL has no SQLSTATE for an exceeded quota.
bool shows_full_disk(const Error& error) {
  return error.code() == codes::kDiskFull || disk_fault_in(error.message()) == DiskFault::full;
}

}  // namespace

struct PostgresDiskCheck::Session {
  explicit Session(const PostgresConnection& probe) : connection(probe.sibling(turns, "disk check")) {}

  HandshakeTurns turns;
  PostgresConnection connection;
  Result<void> result = {};  ///< of the last query
};

Task<void> PostgresDiskCheck::spill(std::shared_ptr<Session> session, SteadyTime deadline) {
  const auto table = co_await session->connection.query(std::string(kSpill), deadline);
  session->result = table.transform([](const auto&) {});
  if (table || !shows_full_disk(table.error())) session->connection.close();
}

void PostgresDiskCheck::run(const PostgresSaid& primary, const PostgresConnection& probe,
                            const ProbeContext& context, Facts& into) {
  if (job_ && job_->has_ended()) {
    job_.reset();
    const auto& result = session_->result;
    failure_ = result || shows_full_disk(result.error()) ? std::nullopt : std::optional(result.error());
    if (!failure_) is_full_ = !result;
  }
  if (is_full_ && failure_) {
    into.warnings.push_back(
        failed_request(GapPart::alarms, "the state of its full disk", *failure_, primary.member));
  } else if (is_full_) {
    into.service.push_back(
        reported_refusal(primary.member, primary.asked, Operation::write, /*essential=*/true,
                         "the data disk is full, so transactions that need a new block fail"));
    into.service.back().disk = DiskFault::full;
  }

  const auto now = context.clock.steady();
  const bool is_suspected =
      primary.last_write_failed && primary.activity.write_transactions != transactions_ && now >= next_;
  const bool is_due = is_suspected || (is_full_ && (!failure_ || now >= next_));
  if (job_ || !is_due) return;
  transactions_ = primary.activity.write_transactions;
  next_ = now + kDiskCheckPause;
  if (!session_) session_ = std::make_shared<Session>(probe);
  job_ = std::make_unique<BackgroundJob>(context.net.executor(), context.clock, "disk check",
                                         spill(session_, now + kDiskCheckTimeout));
}

}  // namespace qw::probes
