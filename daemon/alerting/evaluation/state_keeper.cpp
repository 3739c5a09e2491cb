#include "daemon/alerting/evaluation/state_keeper.hpp"

#include <algorithm>
#include <new>

#include "daemon/core/base/log.hpp"

namespace qw {
namespace {

using std::chrono::milliseconds;

/// Rule evaluation waits for the saved state.
constexpr Nanoseconds kRestoreTimeout = std::chrono::seconds(2);
/// Transitions within this time share one save.
constexpr Nanoseconds kSaveAfter = milliseconds(50);
/// A crash costs a pending alert the time since the last save, but each save needs two fsync calls. The loss
/// is limited to a twentieth of `for`, and to a fifth of the uptime so that alerts still fire in a crash
/// loop.
constexpr int kPartOfHold = 20, kPartOfRun = 5;
/// A save writes all alerts, and in a mass failure there is always a transition.
constexpr Nanoseconds kSavePausePerAlert = milliseconds(5), kLongestSavePause = std::chrono::seconds(10);
/// After a crash, the time of the last save shows whether Alertmanager still has the firing alerts.
constexpr Nanoseconds kSaveWhileFiring = std::chrono::minutes(1);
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
  auto loading = async::run(&parts_.disk, [store = store_] { return store.load(); },
                            {.lane = store_.file().path(), .timeout = kRestoreTimeout});
  auto loaded = co_await std::move(loading);
  restored_ = true;
  if (!loaded) {
    // The file is probably valid, so a restart can still use it until it is outdated.
    if (loaded.error().kind() == ErrorKind::timeout)
      keep_file_until_ = parts_.clock.steady() + milliseconds(rules::kResolvedRetention);
    store_.file().give_up(loaded.error().message());
    co_return std::nullopt;
  }

  auto& read = *loaded;
  if (!read.damage.empty()) parts_.metrics.state_was_corrupt();
  if (read.value) rules::resume_state(*read.value, parts_.now(), boot_id(), boot_time());
  co_return std::move(read.value);
}

void StateKeeper::want_save() {
  if (!store_.keeps() || !restored_ || save_) return;
  save_ = true;
  save_requested_.notify_all();
}

bool StateKeeper::is_old(rules::Millis shortest_hold) const {
  if (save_) return false;
  const auto now = parts_.clock.steady();
  const auto spared =
      std::min<Nanoseconds>(milliseconds(shortest_hold) / kPartOfHold, (now - began_) / kPartOfRun);
  return now - saved_ >= std::max<Nanoseconds>(spared, milliseconds(rules::kStateRefresh)) - kSaveAfter * 4;
}

Task<void> StateKeeper::run() {
  while (true) {
    while (!save_) {
      const bool going_on = co_await save_requested_.wait_until(parts_.clock.steady() + kSaveWhileFiring);
      if (!going_on) co_return;
      if (parts_.metrics.firing > 0) want_save();
    }
    const auto alerts = static_cast<std::int64_t>(parts_.metrics.pending + parts_.metrics.firing);
    const auto earliest = saved_ + std::min(alerts * kSavePausePerAlert, kLongestSavePause);
    const bool gathered = co_await async::sleep_until(std::max(parts_.clock.steady() + kSaveAfter, earliest));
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
  // Both clocks are read at the same instant, or the next run would shift all times by the difference.
  auto write = [view = parts_.alerts(), at = parts_.now(), boot = boot_id(), time = boot_time(),
                store = store_]() -> Result<void> {
    try {
      auto what = view.save(at);
      what.boot_id = boot;
      what.boot_time = time;
      return store.save(what);
    } catch (const std::bad_alloc&) {
      return fail(ErrorKind::too_large, "out of memory");
    }
  };

  Result<void> saved;
  if (started < keep_file_until_) {
    saved =
        fail(ErrorKind::timeout, "the previous state was not read in time, and is kept until it is outdated");
  } else {
    auto saving = async::run(&parts_.disk, std::move(write), {.lane = store_.file().path()});
    saved = co_await std::move(saving);
  }

  const auto ended = parts_.clock.steady();
  if (saved) {
    saved_ = started;
    parts_.metrics.state_saved(parts_.clock.wall(), ended - started);
    co_return;
  }
  save_ = true;
  parts_.metrics.state_save_failed();
  if (ended - failure_logged_ < kLogAgainAfter) co_return;
  failure_logged_ = ended;
  log::error("cannot save the alert state; alerts are still sent", {{"reason", saved.error().message()}});
}

}  // namespace qw
