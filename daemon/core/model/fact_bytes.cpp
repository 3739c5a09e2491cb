#include "daemon/core/model/fact_bytes.hpp"

#include <span>
#include <tuple>

namespace qw {

std::size_t fact_bytes(const Facts& facts) {
  const auto bytes_of = [](const auto& list) { return std::span(list).size_bytes(); };
  auto bytes = std::apply([&](auto... list) { return (bytes_of(facts.*list) + ...); }, kFactLists);
  for (const auto& group : facts.groups) {
    bytes += bytes_of(group.topics);
    for (const auto& topic : group.topics) bytes += bytes_of(topic.commits) + bytes_of(topic.owners);
  }
  for (const auto& topic : facts.topics) bytes += bytes_of(topic.partitions);
  for (const auto& view : facts.views) bytes += bytes_of(view.peers);
  for (const auto& backend : facts.backends) bytes += bytes_of(backend.servers);
  for (const auto& requirement : facts.requirements) bytes += bytes_of(requirement.members);
  return bytes;
}

}  // namespace qw
