#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "probes/common/background_job.hpp"
#include "probes/common/service/write_check.hpp"

namespace qw::probes {

/// The write check's connection to one leader, or to a cluster without leaders. It reports a failure only
/// after it has done what a client would do:
///
/// * A write that fails is repeated on a new connection, through another member if there is one.
/// * A write that outlasts its round continues in the background. If it hangs on a connection that has worked
///   before, one more write is sent on a new connection.
class WritePath {
 public:
  struct Destination {
    std::vector<std::string> members;  ///< at least one, in order of preference
    bool forwards = false;             ///< the members pass writes on, so a slow member is given up early
  };
  struct Report {
    std::string member;
    RequestTimes times;
    CheckResult result;
  };

  WritePath(asio::any_io_executor executor, const Clock& clock)
      : executor_(std::move(executor)), clock_(&clock) {}

  /// Once per round. Returns nothing while a write is too recent to count as a failure.
  Task<std::optional<Report>> run(Destination to, const WriteCheck::Connect& connect, SteadyTime until);
  bool uses(std::string_view member) const { return session_ && session_->member == member; }
  /// Also cancels outstanding writes.
  void disconnect();

 private:
  struct Session {
    std::string member;
    WriteCheck::Write write;
    SteadyTime opened;
    bool has_worked = false;
    std::shared_ptr<CheckResult> result = std::make_shared<CheckResult>();
    std::optional<BackgroundJob> job;  ///< from the start of a write until its result is collected
  };

  std::unique_ptr<Session> open(const WriteCheck::Connect& connect);
  Task<void> write(Session& session, SteadyTime until);
  Task<std::optional<Report>> confirm_hang(const WriteCheck::Connect& connect, SteadyTime until);
  std::optional<Report> collect();
  std::optional<Report> report_hang() const;

  asio::any_io_executor executor_;
  const Clock* clock_;
  Destination to_;
  std::string last_member_;
  std::unique_ptr<Session> session_;
  std::unique_ptr<Session> confirmation_;  ///< only while the write of `session_` hangs
  SteadyTime next_confirmation_;
  std::optional<Report> setup_problem_;  ///< repeated instead of a write
};

}  // namespace qw::probes
