#include "probes/common/background_job.hpp"

#include <stdexcept>
#include <utility>

namespace qw::probes {

BackgroundJob::BackgroundJob(asio::any_io_executor executor, const Clock& clock, std::string name,
                             Task<void> task)
    : clock_(&clock),
      tasks_(std::move(executor), [end = end_](std::string_view job, const std::string& what) {
        end->bug = std::string(job) + ": " + what;
      }) {
  tasks_.spawn(std::move(name), run(std::move(task), end_, clock_));
}

Task<void> BackgroundJob::run(Task<void> task, std::shared_ptr<End> end, const Clock* clock) {
  co_await std::move(task);
  end->time = clock->steady();
}

Task<Result<bool>> BackgroundJob::join() {
  co_await tasks_.join();
  co_return true;
}

Task<void> BackgroundJob::wait(SteadyTime until) {
  if (!has_ended()) static_cast<void>(co_await async::with_deadline(join(), until));
}

bool BackgroundJob::has_ended() const {
  if (end_->bug) throw std::runtime_error(*end_->bug);
  return end_->time.has_value();
}

}  // namespace qw::probes
