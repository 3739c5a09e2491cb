#include "daemon/replay/rule_thread.hpp"

namespace qw::replay {
namespace {

/// Rounds that are handed over at once: so many that the threads seldom wait for each other, and some MB.
constexpr std::size_t kAtOnce = 500;

}  // namespace

RuleThread::RuleThread(std::vector<rules::RuleGroup> groups, const rules::GroupSettings& settings)
    : player_(std::move(groups), settings), thread_([this] { run(); }) {}

RuleThread::~RuleThread() {
  {
    const std::lock_guard lock(mutex_);
    handed_.clear();
    ends_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void RuleThread::hear(RoundPtr round) {
  next_.push_back(std::move(round));
  if (next_.size() >= kAtOnce) hand_over();
}

void RuleThread::hand_over() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return handed_.empty() || failure_; });
  if (failure_) std::rethrow_exception(failure_);
  handed_ = std::exchange(next_, {});
  changed_.notify_all();
}

std::vector<Fired> RuleThread::finish() {
  if (!next_.empty()) hand_over();
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_all();
  thread_.join();
  if (failure_) std::rethrow_exception(failure_);
  return book_.all();
}

void RuleThread::run() {
  std::vector<RoundPtr> playing;
  while (true) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return !handed_.empty() || ends_; });
      if (handed_.empty()) return;
      playing = std::exchange(handed_, {});
    }
    changed_.notify_all();
    try {
      for (auto& round : playing) {
        if (!round) {
          player_.hear_restart();
          continue;
        }
        player_.hear(round);
        round.reset();
        for (const auto& event : player_.take_events()) book_.hear(event);
      }
    } catch (...) {
      const std::lock_guard lock(mutex_);
      failure_ = std::current_exception();
      changed_.notify_all();
      return;
    }
  }
}

}  // namespace qw::replay
