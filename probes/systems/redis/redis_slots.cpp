#include "probes/systems/redis/redis_slots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace qw::probes {
namespace {

// While slots move, a new name in each poll would create new series in each poll.
constexpr Nanoseconds kRenameAfter = std::chrono::minutes(1);
constexpr unsigned kRangesInName = 3;

}  // namespace

void RedisSlots::learn(const Nodes& nodes, SteadyTime now) {
  assign_slots(nodes);
  name_shards(names_by_slots(), now);
  places_.clear();
  for (const auto& [id, node] : nodes) {
    // Just after a fail-over a replica may still name a master that is a replica by now.
    const auto* top = &node;
    for (int steps = 0; steps < 3 && top->replica && nodes.contains(top->master); ++steps)
      top = &nodes.at(top->master);
    if (top->replica || top->slots.empty()) continue;
    const bool has_slots = names_.contains(top->id);
    places_[id] = {.master = has_slots ? top->id : master_of(top->slots.front().first),
                   .deposed = !has_slots && !node.replica};
  }
}

void RedisSlots::assign_slots(const Nodes& nodes) {
  std::vector<const wire::RedisClusterNode*> masters(wire::kRedisSlots);
  for (const auto& [id, node] : nodes) {
    if (node.replica) continue;
    for (const auto [first, last] : node.slots) {
      for (std::size_t slot = first; slot <= last; ++slot) {
        if (!masters[slot] || masters[slot]->epoch < node.epoch) masters[slot] = &node;
      }
    }
  }
  runs_.clear();
  for (std::uint16_t slot = 0; slot < wire::kRedisSlots; ++slot) {
    if (!masters[slot]) continue;
    if (slot == 0 || masters[slot - 1U] != masters[slot]) runs_.push_back({{slot, slot}, masters[slot]->id});
    runs_.back().slots.last = slot;
  }
}

RedisSlots::Names RedisSlots::names_by_slots() const {
  Names out;
  std::map<std::string_view, unsigned> ranges;
  for (const auto& [slots, master] : runs_) {
    const auto number = ++ranges[master];
    if (number == kRangesInName + 1) out[master] += ",...";
    if (number > kRangesInName) continue;
    out[master] += fmt::format("{}{}", number > 1 ? "," : "", slots.first);
    if (slots.last != slots.first) out[master] += fmt::format("-{}", slots.last);
  }
  return out;
}

/// A shard keeps its previous name until no slot has moved for kRenameAfter.
void RedisSlots::name_shards(Names names, SteadyTime now) {
  if (names != by_slots_) moved_ = now;
  by_slots_ = names;
  std::set<std::string> taken;
  for (auto& [master, name] : names) {
    if (auto before = shard_of(master); !before.empty()) name = std::move(before);
    taken.insert(name);
  }
  names_ = now - moved_ < kRenameAfter && taken.size() == names.size() ? names : by_slots_;
}

std::string RedisSlots::shard_of(const std::string& id) const {
  const auto place = places_.find(id);
  return place == places_.end() ? "" : names_.at(place->second.master);
}

bool RedisSlots::is_deposed(const std::string& id) const {
  const auto place = places_.find(id);
  return place != places_.end() && place->second.deposed;
}

std::string RedisSlots::master_of(std::uint16_t slot) const {
  const auto run =
      std::ranges::lower_bound(runs_, slot, {}, [](const Run& candidate) { return candidate.slots.last; });
  return run != runs_.end() && run->slots.first <= slot ? run->master : "";
}

}  // namespace qw::probes
