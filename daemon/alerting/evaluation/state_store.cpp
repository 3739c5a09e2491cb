#include "daemon/alerting/evaluation/state_store.hpp"

#include <ctime>
#include <fstream>

namespace qw {
namespace {

storage::Parsed<rules::SavedState> parse_alert_state(std::string_view bytes) {
  auto state = rules::decode_state(bytes);
  if (!state) return {.damage = state.error().message()};
  return {.value = std::move(*state)};
}

}  // namespace

const std::string& boot_id() {
  static const std::string kId = [] {
    std::string id;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
    return id;
  }();
  return kId;
}

rules::Millis boot_time() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

Result<void> StateStore::save(const rules::SavedState& state) const {
  const std::scoped_lock lock(shared_->mutex);
  if (state.at < shared_->saved_at) return {};
  auto written = file().write(rules::encode_state(state));
  if (written) shared_->saved_at = state.at;
  return written;
}

Result<storage::Parsed<rules::SavedState>> StateStore::load() const {
  return file().read(parse_alert_state, rules::encode_state);
}

}  // namespace qw
