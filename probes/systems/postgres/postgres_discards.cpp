#include "probes/systems/postgres/postgres_discards.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "daemon/core/base/percent.hpp"
#include "probes/common/service/stored_history.hpp"

namespace qw::probes {
namespace {

/// The first poll may count commits from before the promotion, and a single commit may be an ANALYZE.
constexpr unsigned kPollsOfClients = 3;
constexpr Nanoseconds kDiscardKept = std::chrono::hours(1);
/// While no daemon watched for longer, a repair and a later switchover may have exchanged the sides.
constexpr Nanoseconds kStoredSideKept = std::chrono::hours(24);

/// A bookmark's key is one of these and a member.
constexpr std::string_view kSidePrefix = "side:";
constexpr std::string_view kDiscardPrefix = "discard:";

}  // namespace

void PostgresDiscards::observe_primary(const PostgresSaid& primary, const std::string& rival) {
  auto& side = sides_[primary.member];
  side.rival = rival;
  if (primary.writes == ClientWrites::some && side.polls_with_commits < kPollsOfClients)
    ++side.polls_with_commits;
}

void PostgresDiscards::observe_standby(const PostgresSaid& standby, std::string_view sender) {
  const auto side = sides_.find(standby.member);
  if (side == sides_.end() || sender.empty()) return;
  if (sender == side->second.rival && side->second.polls_with_commits >= kPollsOfClients)
    discards_[standby.member] = {.at = standby.asked.received, .wall = standby.received_wall};
  sides_.erase(side);
  // The other side was kept, and a later switchover loses nothing.
  std::erase_if(sides_, [&standby](const auto& other) { return other.second.rival == standby.member; });
}

void PostgresDiscards::add_facts(SteadyTime now, Facts& into) const {
  for (const auto& [member, discard] : discards_) {
    if (now - discard.at > kDiscardKept) continue;
    into.discarded_writes.push_back(
        {.member = member,
         .ago = std::max(now - discard.at, Nanoseconds()),
         .what =
             "discarded the writes that it had committed during a split brain, when it became a standby"});
  }
}

Bookmarks::Values PostgresDiscards::bookmarks(const Clock& clock) const {
  Bookmarks::Values values;
  // The time is coarse, so that the file is rarely written.
  const WallTime hour = std::chrono::floor<std::chrono::hours>(clock.wall());
  for (const auto& [member, side] : sides_) {
    values[std::string(kSidePrefix) + percent_encode(member)] =
        StoredHistory{.identity = side.rival, .position = side.polls_with_commits, .at = hour}.print();
  }
  for (const auto& [member, discard] : discards_) {
    if (clock.steady() - discard.at > kDiscardKept) continue;
    values[std::string(kDiscardPrefix) + percent_encode(member)] =
        StoredHistory{.identity = {}, .position = {}, .at = discard.wall}.print();
  }
  return values;
}

void PostgresDiscards::restore(const Bookmarks::Values& values, const Clock& clock) {
  for (const auto& [key, value] : values) {
    const auto stored = StoredHistory::parse(value);
    if (!stored) continue;
    const auto age = std::chrono::abs(clock.wall() - stored->at);
    const auto member = percent_decode_leniently(std::string_view(key).substr(key.find(':') + 1));
    if (key.starts_with(kSidePrefix) && age <= kStoredSideKept) {
      const auto polls = std::min<std::uint64_t>(stored->position.value_or(0), kPollsOfClients);
      auto& side = sides_.try_emplace(member, Side{.rival = stored->identity}).first->second;
      side.polls_with_commits = std::max(side.polls_with_commits, static_cast<unsigned>(polls));
    } else if (key.starts_with(kDiscardPrefix) && age <= kDiscardKept) {
      discards_.try_emplace(member, Discard{.at = clock.steady() - age, .wall = stored->at});
    }
  }
}

}  // namespace qw::probes
