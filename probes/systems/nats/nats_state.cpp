#include "probes/systems/nats/nats_state.hpp"

#include <algorithm>
#include <map>

#include "probes/common/members/quorums.hpp"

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

Requirement NatsState::quorum_of(const wire::NatsGroup& group, unsigned size, std::string scope,
                                 std::string_view subject) const {
  std::vector<RequiredMember> voters{{name, Readiness::ready}};
  for (const auto& peer : group.peers) {
    const auto running = peer.current ? Readiness::ready : Readiness::behind;
    if (peer.name != name) voters.push_back({peer.name, peer.offline ? Readiness::down : running});
  }
  while (voters.size() < size)
    voters.push_back({"missing peer " + std::to_string(voters.size()), Readiness::down});
  return majority_of(std::move(voters), std::move(scope), subject);
}

void NatsState::find_requirements(bool with_streams) {
  requirements.clear();
  followed.clear();
  if (!jetstream.meta) return;
  for (const auto& stream : jetstream.streams) {
    if (stream.is_write_check || !stream.group) continue;
    const auto add = [&](const wire::NatsGroup& group, unsigned size, const std::string& subject) {
      if (group.leader != name) {
        followed.insert(group.leader);
        return;
      }
      auto quorum = quorum_of(group, size, topic(stream.account, stream.name), subject);
      if (&group != &*stream.group) quorum.takeover = Takeover::none;
      if (!quorum.redundant && stream.in_memory) {
        quorum.risk = risk::kPersistence;
        quorum.consequence = subject + " would lose its data, which is only in memory";
      }
      add_merged(requirements, std::move(quorum));
    };
    if (with_streams) add(*stream.group, stream.replicas, "the stream");
    for (const auto& [key, group] : stream.consumer_groups) {
      // Only a consumer with fewer replicas is named, so that the others can be merged.
      add(group, 0, group.peers.size() + 1 < stream.replicas ? "the consumer " + group.id : "a consumer");
    }
  }
}

}  // namespace qw::probes
