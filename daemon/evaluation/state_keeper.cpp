#include "daemon/evaluation/state_keeper.hpp"

#include <algorithm>
#include <memory>

#include "daemon/base/log.hpp"

namespace qw {
namespace {

using std::chrono::milliseconds;

/// Transitions that come together are saved together.
constexpr Nanoseconds kSaveAfter = milliseconds(50);
/// A crash costs a pending alert the time since the last save, and each save waits for the disk twice. So it
/// may cost a twentieth of `for`, and a fifth of the run, which lets a daemon that crashes often get on.
constexpr int kPartOfHold = 20, kPartOfRun = 5;
constexpr Nanoseconds kRetryAfter = std::chrono::seconds(4);
constexpr Nanoseconds kLogAgainAfter = std::chrono::minutes(1);

}  // namespace

StateKeeper::StateKeeper(Parts parts, StateStore store)
    : parts_(std::move(parts)),
      store_(std::move(store)),
      began_(parts_.clock.steady()),
      saved_(began_),
      failure_logged_(parts_.clock.steady() - kLogAgainAfter) {}

Task<std::optional<rules::SavedState>> StateKeeper::restore() {
  if (!store_.keeps()) co_return std::nullopt;
  auto loaded = std::make_shared<Result<StateStore::Loaded>>(StateStore::Loaded());
  co_await parts_.pool.run([loaded, store = store_] { *loaded = store.load(); });
  restored_ = true;
  if (!*loaded) {
    log::error("cannot read the alert state; starting without it", {{"reason", loaded->error().message()}});
    co_return std::nullopt;
  }
  auto& read = **loaded;
  if (!read.set_aside.empty()) {
    parts_.metrics.state_was_corrupt();
    log::error("the alert state file is corrupt and was moved aside; starting without it",
               {{"file", store_.file()}, {"reason", read.set_aside}});
  }
  if (read.state) rules::resume_state(*read.state, parts_.now(), boot_id(), boot_time());
  co_return std::move(read.state);
}

void StateKeeper::want_save() {
  if (!store_.keeps() || !restored_ || save_) return;
  save_ = true;
  wanted_.notify_all();
}

bool StateKeeper::is_old(rules::Millis shortest_hold) const {
  const auto now = parts_.clock.steady();
  const auto spared =
      std::min<Nanoseconds>(milliseconds(shortest_hold) / kPartOfHold, (now - began_) / kPartOfRun);
  return now - saved_ >= std::max<Nanoseconds>(spared, milliseconds(rules::kStateRefresh)) - kSaveAfter * 4;
}

Task<void> StateKeeper::run() {
  while (true) {
    while (!save_) {
      const bool going_on = co_await wanted_.wait();
      if (!going_on) co_return;
    }
    const bool gathered = co_await async::sleep_until(parts_.clock.steady() + kSaveAfter);
    if (!gathered) co_return;
    const auto before = saved_;
    co_await save();
    if (saved_ != before || !save_) continue;
    const bool retry = co_await async::sleep_until(parts_.clock.steady() + kRetryAfter);
    if (!retry) co_return;
  }
}

Task<void> StateKeeper::save() {
  if (!store_.keeps() || !restored_) co_return;
  save_ = false;
  const auto started = parts_.clock.steady();
  saving_ = started;
  auto saved = std::make_shared<Result<void>>();
  // Both clocks at the same instant, or the next run would move all times by what lies between.
  co_await parts_.pool.run([saved, view = parts_.alerts(), at = parts_.now(), boot = boot_id(),
                            time = boot_time(), store = store_] {
    try {
      auto what = view.save(at);
      what.boot_id = boot;
      what.boot_time = time;
      *saved = store.save(what);
    } catch (const std::bad_alloc&) {
      *saved = fail(ErrorKind::too_large, "out of memory");
    }
  });
  const auto ended = parts_.clock.steady();
  saving_.reset();
  if (*saved) {
    saved_ = started;
    parts_.metrics.state_saved(parts_.clock.wall(), ended - started);
    co_return;
  }
  save_ = true;
  parts_.metrics.state_save_failed();
  if (ended - failure_logged_ < kLogAgainAfter) co_return;
  failure_logged_ = ended;
  log::error("cannot save the alert state; alerts are still sent", {{"reason", saved->error().message()}});
}

}  // namespace qw
