#pragma once
#include <memory>
#include <optional>
#include <string>

#include "daemon/core/async/task.hpp"
#include "daemon/core/model/request_times.hpp"

namespace qw::probes {

/// A task that may outlast its probe round. Destroying the job only cancels the task, which must therefore
/// own all that it touches.
class BackgroundJob {
 public:
  BackgroundJob(asio::any_io_executor executor, const Clock& clock, std::string name, Task<void> task);
  ~BackgroundJob() { tasks_.cancel(); }
  BackgroundJob(const BackgroundJob&) = delete;
  BackgroundJob& operator=(const BackgroundJob&) = delete;

  Task<void> wait(SteadyTime until);
  /// Throws if the task has thrown.
  bool has_ended() const;
  /// From the start to the end, or to the current time.
  RequestTimes times() const { return {started_, end_->time.value_or(clock_->steady())}; }

 private:
  struct End {
    std::optional<SteadyTime> time;
    std::optional<std::string> bug;
  };
  static Task<void> run(Task<void> task, std::shared_ptr<End> end, const Clock* clock);
  Task<Result<bool>> join();

  const Clock* clock_;
  SteadyTime started_ = clock_->steady();
  std::shared_ptr<End> end_ = std::make_shared<End>();
  async::TaskGroup tasks_;
};

}  // namespace qw::probes
