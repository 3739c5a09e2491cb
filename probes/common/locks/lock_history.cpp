#include "probes/common/locks/lock_history.hpp"

#include <fmt/format.h>

#include <set>

#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

/// Lock names may contain spaces, which bookmark keys may not.
std::string lock_bookmark(std::string_view name) {
  return fmt::format("{:016x}", stable_hash(name));
}

}  // namespace

LockHistory::LockHistory(const ProbeContext& context, std::string_view keyspace)
    : bookmarks_(context, fmt::format("locks {}", keyspace)) {}

Task<void> LockHistory::annotate(std::span<const std::string> configured, Facts& facts) {
  const bool just_loaded = co_await bookmarks_.load();
  auto& held = bookmarks_.values();
  if (just_loaded) {
    std::set<std::string> keys;
    for (const auto& name : configured) keys.insert(lock_bookmark(name));
    std::erase_if(held, [&keys](const auto& entry) { return !keys.contains(entry.first); });
  }
  for (auto& grant : facts.grants) {
    const auto key = lock_bookmark(grant.scope);
    if (has_live_holder(grant)) held.emplace(key, "held");
    grant.seen_held = held.contains(key);
  }
  bookmarks_.save(facts);
}

// A Lease keeps the name of a dead holder, so only a renewal shows that the holder is alive.
bool LockHistory::has_live_holder(const Grant& grant) {
  if (!grant.renewed) return !grant.holder.empty();
  return first_renewal_.emplace(grant.scope, *grant.renewed).first->second != *grant.renewed;
}

}  // namespace qw::probes
