#include "probes/systems/postgres/postgres_links.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kDefaultInterval = std::chrono::seconds(10);
// A reply is under way for a while, and so is our question.
constexpr Nanoseconds kGrace = std::chrono::seconds(1);
// After half of wal_receiver_timeout the receiver asks its sender for a message.
constexpr Nanoseconds kAnswerTime = std::chrono::seconds(5);

}  // namespace

PostgresLinks::PostgresLinks(const std::vector<std::string>& members, const ProbeMemory& memory)
    : members_(memory.keep_each<Member>(members)) {}

void PostgresLinks::learn(const PostgresSaid& sender, std::span<const PostgresStream> streams) {
  auto& replies = members_.at(sender.member)->replies;
  for (auto& [name, reply] : replies) reply.listed = false;
  for (const auto& [row, standby] : streams) {
    if (!standby) continue;
    auto& reply = replies[*standby];
    if (reply.when != row.replied) reply.first_seen = sender.asked.received;
    reply.when = row.replied;
    reply.listed = true;
    reply.flowing = row.state == "streaming" || row.state == "catchup";
  }
  for (auto& [name, reply] : replies) reply.last_look = sender.asked.received;
}

void PostgresLinks::learn(const PostgresSaid& standby) {
  if (standby.in_recovery) members_.at(standby.member)->interval = standby.status_interval;
}

Link PostgresLinks::seen_by(const std::string& sender, const std::string& standby) const {
  const auto member = members_.find(sender);
  if (member == members_.end()) return Link::unknown;
  const auto found = member->second->replies.find(standby);
  if (found == member->second->replies.end()) return Link::unknown;
  const Reply& reply = found->second;
  if (!reply.listed || !reply.flowing) return Link::down;
  const Nanoseconds interval = members_.at(standby)->interval.value_or(kDefaultInterval);
  const bool silent = interval > Nanoseconds{} && reply.last_look - reply.first_seen > 2 * interval + kGrace;
  return silent ? Link::down : Link::up;
}

Link PostgresLinks::link_of(const PostgresSaid& standby, const std::string& sender) const {
  if (standby.hides("receiver")) return Link::unknown;
  const auto& receiver = standby.receiver;
  // An archive feeds it, or may do so as far as our role can see.
  if (!receiver && standby.fed_by_archive.value_or(true)) return Link::unknown;
  if (!receiver || receiver->status != "streaming") return Link::down;
  const bool silent = standby.receiver_timeout > Nanoseconds{} && receiver->silent_for &&
                      *receiver->silent_for > standby.receiver_timeout / 2 + kAnswerTime;
  return silent || seen_by(sender, standby.member) == Link::down ? Link::down : Link::up;
}

}  // namespace qw::probes
