#include "probes/systems/redis/wire/redis_list.hpp"

#include <algorithm>
#include <bit>

#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

/// Sidekiq writes the field after the job's arguments: in seconds with a fraction, or since version 8 in
/// milliseconds.
std::optional<std::uint64_t> read_enqueued_at(std::string_view job) {
  constexpr std::string_view kField = R"("enqueued_at":)";
  constexpr std::uint64_t kYear2017 = 1'483'228'800, kMillisecondsFrom = 100'000'000'000;
  const auto at = job.rfind(kField);
  if (at == std::string_view::npos || !job.contains(R"("jid":)")) return std::nullopt;
  const auto rest = job.substr(at + kField.size());
  const auto number = parse_uint64(rest.substr(0, rest.find_first_of(".,}")));
  if (!number || *number < kYear2017) return std::nullopt;
  return *number < kMillisecondsFrom ? *number * 1000 : *number;
}

}  // namespace

ListElement read_list_element(std::string_view element) {
  constexpr std::size_t kEndBytes = 4096;
  const auto start = element.substr(0, kEndBytes);
  const auto end = element.substr(element.size() - std::min(element.size(), kEndBytes));
  return {.hash = (std::rotl(stable_hash(start), 1) ^ stable_hash(end)) + element.size(),
          .enqueued_ms = read_enqueued_at(end)};
}

}  // namespace qw::wire
