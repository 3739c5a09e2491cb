#include "config/recording.hpp"

#include <fmt/format.h>

namespace qw::config {
namespace {

constexpr std::uint64_t kLeastBytes = 1U << 20U;
constexpr std::uint64_t kMaxBytes = std::uint64_t(64) << 30U;

}  // namespace

void recording_fields(Fields& fields, RecordingOptions& options) {
  fields.object(
      "recording",
      "Probe results are recorded under --storage.path, for `quorumwatch replay` and `quorumwatch record`.",
      [&](Fields& keys) {
        keys.optional(
            "max_bytes", &options.max_bytes,
            "Maximum total size of the recording. The oldest files are deleted first. 0 disables recording.");
        keys.check(
            "max_bytes",
            options.max_bytes == 0 || (options.max_bytes >= kLeastBytes && options.max_bytes <= kMaxBytes),
            fmt::format("must be 0, or {} to {}", kLeastBytes, kMaxBytes));
      });
}

}  // namespace qw::config
