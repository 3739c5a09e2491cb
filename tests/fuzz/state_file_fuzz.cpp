// The state of alerts on disk: what is accepted is exactly what would be written again. The checksum is set
// right first, so that what lies behind it is reached.
#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>
#include <string_view>

#include "daemon/alerting/rules/saved_consumers.hpp"
#include "daemon/alerting/rules/saved_episodes.hpp"
#include "daemon/alerting/rules/saved_lag.hpp"
#include "daemon/alerting/rules/state_file.hpp"

namespace {

std::uint32_t crc32c(std::string_view bytes) {
  std::uint32_t crc = 0xffffffffU;
  for (const char c : bytes) {
    crc ^= static_cast<unsigned char>(c);
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) ? 0x82f63b78U : 0U);
  }
  return ~crc;
}

/// The verdict stores its own records as text in the annotations.
void unpack_records(const qw::rules::SavedState& state) {
  qw::health::Verdict verdict;
  std::map<qw::TargetId, qw::health::LagBounds> bounds;
  for (const auto& rule : state.rules) {
    qw::rules::unpack_consumers(rule, verdict);
    qw::rules::unpack_lag(rule, bounds);
  }
  qw::rules::keep_pages_of_lost_messages(state, verdict);
  qw::rules::unpack_episodes(state);
}

void look(std::string_view bytes) {
  auto state = qw::rules::decode_state(bytes);
  const auto declared = qw::rules::declared_state_size(bytes);
  if (!state) return;
  if (declared != bytes.size()) std::abort();
  if (qw::rules::encode_state(*state) != bytes) std::abort();
  qw::rules::resume_state(*state, 1'700'000'000'000, "boot", 5);
  unpack_records(*state);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  look(bytes);
  look(fmt::format("quorumwatch-alerts 1\n{:08x} {:016x}\n{}", crc32c(bytes), bytes.size(), bytes));
  return 0;
}
