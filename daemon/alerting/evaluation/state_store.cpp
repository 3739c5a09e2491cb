#include "daemon/alerting/evaluation/state_store.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <fstream>

#include "config/files.hpp"
#include "daemon/core/files/replace_file.hpp"

namespace qw {
namespace {

/// More than 50,000 alerts with long annotations.
constexpr std::size_t kMaxFile = 256U << 20U;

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
  const std::scoped_lock lock(last_->mutex);
  if (state.at < last_->at) return {};
  auto written = storage::replace_file(file(), rules::encode_state(state));
  if (written) last_->at = state.at;
  return written;
}

Result<StateStore::Loaded> StateStore::load() const {
  Loaded out{.state = std::nullopt, .set_aside = ""};
  struct stat status{};
  if (!keeps() || (::stat(file().c_str(), &status) != 0 && errno == ENOENT)) return out;
  const auto bytes = config::read_text_file(file(), kMaxFile);
  if (!bytes) return std::unexpected(bytes.error());
  auto state = rules::decode_state(*bytes);
  if (state) {
    out.state = std::move(*state);
    return out;
  }
  out.set_aside = state.error().message();
  const auto aside = fmt::format("{}.corrupt-{}", file(), std::time(nullptr));
  if (::rename(file().c_str(), aside.c_str()) != 0)
    return fail(ErrorKind::internal, fmt::format("rename {}: {}", file(), std::strerror(errno)));
  return out;
}

}  // namespace qw
