#include "probes/systems/postgres/postgres_discards.hpp"

#include <algorithm>
#include <chrono>

namespace qw::probes {
namespace {

/// The first poll may count commits from before the promotion, and a single commit may be an ANALYZE.
constexpr unsigned kPollsOfClients = 3;
constexpr Nanoseconds kDiscardKept = std::chrono::hours(1);

}  // namespace

void PostgresDiscards::observe_primary(const PostgresSaid& primary, const std::string& rival) {
  auto& side = sides_[primary.member];
  side.rival = rival;
  if (primary.writes == ClientWrites::some) ++side.polls_with_commits;
}

void PostgresDiscards::observe_standby(const PostgresSaid& standby, std::string_view sender) {
  const auto side = sides_.find(standby.member);
  if (side == sides_.end() || sender.empty()) return;
  if (sender == side->second.rival && side->second.polls_with_commits >= kPollsOfClients)
    discards_[standby.member] = standby.asked.received;
  sides_.erase(side);
  // The other side was kept, and a later switchover loses nothing.
  std::erase_if(sides_, [&standby](const auto& other) { return other.second.rival == standby.member; });
}

void PostgresDiscards::add_facts(SteadyTime now, Facts& into) const {
  for (const auto& [member, at] : discards_) {
    if (now - at > kDiscardKept) continue;
    into.discarded_writes.push_back(
        {.member = member,
         .ago = std::max(now - at, Nanoseconds()),
         .what =
             "discarded the writes that it had committed during a split brain, when it became a standby"});
  }
}

}  // namespace qw::probes
