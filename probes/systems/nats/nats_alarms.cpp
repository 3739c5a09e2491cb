#include "probes/systems/nats/nats_alarms.hpp"

#include <algorithm>

#include "probes/common/members/member_metrics.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {
namespace {

/// A server rejects a message that does not fit, so its usage stops just below the limit.
std::optional<bool> is_storage_full(const wire::NatsUsage& storage) {
  constexpr std::uint64_t kDefaultMaxPayload = 1U << 20U;
  if (storage.limit == 0) return std::nullopt;
  return storage.used >= storage.limit - std::min(storage.limit / 100, kDefaultMaxPayload);
}

bool is_stream_full(const wire::NatsStream& stream) {
  if (!stream.discards_new || stream.messages == 0) return false;
  const auto average_message = stream.bytes / stream.messages;
  return (stream.max_messages > 0 && stream.messages >= stream.max_messages) ||
         (stream.max_bytes > 0 && stream.bytes + average_message > stream.max_bytes);
}

}  // namespace

void add_nats_alarms(const Answer<NatsState>& answer, bool with_config, Facts& into) {
  const auto& state = answer.state;
  const auto out = Readings(into).of("member", answer.member);
  out.of("alarm", "memory").add(kAlarmActive, is_storage_full(state.jetstream.memory));
  out.of("alarm", "storage").add(kAlarmActive, is_storage_full(state.jetstream.files));
  add_headroom(into, answer.member, "memory", state.jetstream.memory.used, state.jetstream.memory.limit);
  add_headroom(into, answer.member, "quota", state.jetstream.files.used, state.jetstream.files.limit);
  if (!with_config) return;
  std::vector<std::string> full;
  for (const auto& stream : state.jetstream.streams) {
    if (state.leads(stream.group) && is_stream_full(stream))
      full.push_back(state.topic(stream.account, stream.name));
  }
  out.of("alarm", "stream_full").add(kAlarmActive, !full.empty(), name_some(full));
}

}  // namespace qw::probes
