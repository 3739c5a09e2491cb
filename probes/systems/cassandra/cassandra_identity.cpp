#include "probes/systems/cassandra/cassandra_identity.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "daemon/core/base/percent.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMaxHostIds = 4096;
constexpr std::size_t kMaxHostIdBytes = 64;

std::set<std::string> host_ids_in(const CassandraState& state) {
  std::set<std::string> ids{percent_encode(state.local["host_id"].substr(0, kMaxHostIdBytes))};
  for (const auto& peer : state.peers) {
    if (ids.size() < kMaxHostIds) ids.insert(percent_encode(peer["host_id"].substr(0, kMaxHostIdBytes)));
  }
  ids.erase("");
  return ids;
}

}  // namespace

Task<void> CassandraIdentity::report(std::span<const Answer<CassandraState>> answers, std::size_t members,
                                     Facts& into) {
  co_await bookmarks_.load();
  if (!bookmarks_.is_loaded() || answers.empty()) co_return;
  auto& known = bookmarks_.values();
  const auto is_known = [&known](const std::string& id) { return known.contains(id); };
  const auto is_in_known_ring = [&](const auto& answer) {
    return std::ranges::any_of(host_ids_in(answer.state), is_known);
  };

  auto reporter = std::ranges::find_if(answers, is_in_known_ring);
  const bool is_new_ring = reporter == answers.end();
  if (is_new_ring) {
    // The nodes that are down may still have the data, and a node without its peers may be a replacement.
    const auto has_peers = [](const auto& answer) { return answer.state.has_listed_peers; };
    if (2 * answers.size() <= members || !std::ranges::all_of(answers, has_peers)) co_return;
    reporter = answers.begin();
  }
  const auto ids = host_ids_in(reporter->state);
  if (ids.empty()) co_return;
  const auto identity = is_new_ring ? *ids.begin() : known.begin()->second;
  if (is_new_ring || known.size() >= kMaxHostIds) known.clear();
  for (const auto& id : ids) known.emplace(id, identity);
  into.histories.push_back({.member = reporter->member, .identity = identity});
  bookmarks_.save(into);
}

}  // namespace qw::probes
