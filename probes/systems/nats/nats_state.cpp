#include "probes/systems/nats/nats_state.hpp"

#include <algorithm>
#include <map>

namespace qw::probes {

void NatsState::narrow(const NameFilter& filter) {
  std::map<std::string, std::uint64_t> consumers;  // by account
  for (const auto& stream : jetstream.streams) consumers[stream.account_id] += stream.consumer_count;
  // The state of the write check's stream says nothing about the application's streams.
  const auto own = std::ranges::find_if(jetstream.streams, &wire::NatsStream::is_write_check);
  if (own != jetstream.streams.end()) check_stream = *own;
  std::erase_if(jetstream.streams, [&](const auto& stream) {
    return stream.is_write_check || !filter.wants(topic(stream.account, stream.name));
  });
  only_account = jetstream.streams.empty() ? "" : jetstream.streams.front().account_id;
  for (auto& stream : jetstream.streams) {
    if (stream.account_id != only_account) only_account.clear();
    // A former leader lists itself as a peer.
    if (stream.group)
      std::erase_if(stream.group->peers, [this](const auto& peer) { return peer.name == name; });
  }
  to_list = jetstream.streams.empty() ? 0 : jetstream.consumers;
  if (!only_account.empty()) to_list = consumers[only_account];
}

}  // namespace qw::probes
