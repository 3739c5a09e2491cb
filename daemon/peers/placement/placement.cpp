#include "daemon/peers/placement/placement.hpp"

#include <algorithm>
#include <set>

namespace qw::placement {
namespace {

/// Rounds may be late; who has ended none for so many intervals does not ask.
constexpr int kMissedRounds = 3;

bool has_missed_rounds(Nanoseconds elapsed, Nanoseconds interval) {
  return elapsed > kMissedRounds * interval;
}

bool is_starting(const Claim& claim, Nanoseconds interval) {
  return claim.rounds == 0 && !has_missed_rounds(claim.taken, interval);
}

bool works(const Claim& claim, Nanoseconds interval) {
  return claim.rounds > 0 && !has_missed_rounds(claim.last_round, interval);
}

}  // namespace

void Placement::set_targets(const std::vector<PlacedTarget>& targets) {
  std::map<TargetId, Order> orders;
  Standings standings;
  for (const auto& target : targets) {
    auto known = orders_.extract(target.id);
    auto& order = orders[target.id];
    if (known) {
      order = std::move(known.mapped());
    } else {
      arrange(target.id, order);
    }
    order.interval = target.interval;
    standings[target.id] = standings_[target.id];
  }
  orders_ = std::move(orders);
  standings_ = std::move(standings);
}

void Placement::set_peers(std::vector<std::string> peers, const std::set<std::string>& own) {
  std::set<PeerIndex> ours;
  for (std::size_t i = 0; i < peers.size(); ++i) {
    if (own.contains(peers[i])) ours.insert(static_cast<PeerIndex>(i));
  }
  if (peers == peers_ && ours == own_) return;
  peers_ = std::move(peers);
  own_ = std::move(ours);
  index_.clear();
  for (std::size_t i = 0; i < peers_.size(); ++i) index_.emplace(peers_[i], static_cast<PeerIndex>(i));
  looks_.assign(peers_.size(), std::nullopt);
  for (auto& [target, order] : orders_) arrange(target, order);
}

void Placement::arrange(const TargetId& target, Order& order) const {
  const auto all = order_of(target, peers_);
  const auto self = std::ranges::find_if(all, [this](PeerIndex peer) { return own_.contains(peer); });
  order.before.assign(all.begin(), self);
  order.after.clear();
  for (const auto peer : std::ranges::subrange(self, all.end())) {
    if (order.after.size() < kAfter && !own_.contains(peer)) order.after.push_back(peer);
  }
}

void Placement::begin() {
  looks_.assign(peers_.size(), std::nullopt);
}

const Claim* Placement::claim_of(PeerIndex peer, const TargetId& target) const {
  const auto& look = looks_[peer];
  if (!look || !look->answered) return nullptr;
  const auto found = look->claims.find(target);
  return found == look->claims.end() ? nullptr : &found->second;
}

void Placement::note_peer(PeerIndex peer, const TargetId& target, const Order& order, Walk& out) const {
  const auto& reply = looks_[peer];
  if (!reply || !reply->answered) return out.silent.push_back(peer);
  const auto* claim = claim_of(peer, target);
  const bool probes = claim != nullptr && works(*claim, order.interval);
  if (claim && !out.starter && is_starting(*claim, order.interval)) out.starter = peer;
  if (probes && claim->is_impaired && !out.impaired) out.impaired = peer;
  if (probes || reply->standby.contains(target)) ++out.candidates;
  if (out.candidates >= kMostProbing) out.asker = out.impaired;
  if (probes && !claim->is_impaired) out.asker = peer;
}

void Placement::find_relief(const TargetId& target, const Order& order, Walk& out) const {
  for (const auto peer : order.after) {
    if (!looks_[peer]) out.wanted.push_back(peer);
    const auto* claim = claim_of(peer, target);
    if (claim != nullptr && works(*claim, order.interval) && !claim->is_impaired) out.is_relieved = true;
    if (const auto& reply = looks_[peer]; reply && !reply->answered) out.may_be_relieved = true;
  }
}

/// The more peers do not ask the target, the more are looked at together: a small part of a large cluster
/// that is cut off from the rest gets through the silent ones in a few steps.
Placement::Walk Placement::walk(const TargetId& target, const Order& order) const {
  Walk out;
  const auto& standing = standings_.at(target);
  const bool here = standing.here;
  std::size_t passed = 0;
  for (std::size_t i = 0; i < order.before.size(); ++i) {
    const auto peer = order.before[i];
    if (!looks_[peer]) {
      const auto many = std::max<std::size_t>(1, passed);
      for (; i < order.before.size() && out.wanted.size() < many; ++i) {
        if (!looks_[order.before[i]]) out.wanted.push_back(order.before[i]);
      }
      return out;
    }
    note_peer(peer, target, order, out);
    // A daemon that probes the target stops only for another that does.
    if (out.asker || (out.candidates >= kMostProbing && !here)) return out;
    ++passed;
  }
  if (here && standing.is_impaired) find_relief(target, order, out);
  if (here || out.starter) return out;
  for (const auto peer : order.after) {
    if (!looks_[peer]) out.wanted.push_back(peer);
  }
  for (const auto peer : order.after) {
    if (!out.before && claim_of(peer, target)) out.before = peer;
  }
  return out;
}

std::vector<std::string> Placement::next() {
  std::set<PeerIndex> wanted;
  for (const auto& [target, order] : orders_) {
    const auto at = walk(target, order);
    wanted.insert(at.wanted.begin(), at.wanted.end());
  }
  std::vector<std::string> out;
  for (const auto peer : wanted) out.push_back(peers_[peer]);
  return out;
}

void Placement::tell(const std::string& peer, Look look) {
  const auto found = index_.find(peer);
  if (found != index_.end()) looks_[found->second] = std::move(look);
}

std::vector<Move> Placement::end() {
  std::vector<Move> out;
  for (const auto& [target, order] : orders_) {
    const auto at = walk(target, order);
    if (!at.wanted.empty()) continue;
    if (auto move = settle(target, at)) out.push_back(std::move(*move));
  }
  return out;
}

std::optional<Move> Placement::settle(const TargetId& target, const Walk& at) {
  auto& standing = standings_[target];
  const auto name_of = [this](const std::optional<PeerIndex>& peer) {
    return peer ? peers_[*peer] : std::string();
  };
  const auto asked_before = standing.asker;
  standing.decided = true;
  standing.silent.clear();
  standing.reason.clear();
  for (const auto peer : at.silent) standing.silent.push_back(peers_[peer]);
  if (!at.silent.empty()) standing.reason = looks_[at.silent.front()]->reason;
  standing.asker = name_of(at.asker ? at.asker : at.starter);
  if (standing.asker.empty()) standing.asker = name_of(at.impaired);
  standing.is_relieved = at.is_relieved;
  standing.may_be_relieved = at.may_be_relieved;
  if (at.asker && standing.here) {
    standing.here = standing.is_impaired = false;
    return Move{.target = target, .taken = false, .other = standing.asker};
  }
  // Who has only just taken it has no numbers yet: we go on until it has.
  if (at.asker || at.starter || standing.here || at.candidates >= kMostProbing) return std::nullopt;
  standing.here = true;
  ++standing.taken;
  return Move{.target = target, .taken = true, .other = at.before ? peers_[*at.before] : asked_before};
}

bool Placement::asks(const TargetId& target) const {
  const auto found = standings_.find(target);
  return found == standings_.end() || found->second.here;
}

bool Placement::is_overdue(const TargetId& target, Nanoseconds since_last_round) const {
  return has_missed_rounds(since_last_round, orders_.at(target).interval);
}

bool Placement::is_heir(const TargetId& target) const {
  const auto standing = standings_.find(target);
  const auto order = orders_.find(target);
  if (standing == standings_.end() || order == orders_.end() || standing->second.here) return false;
  const auto asker = index_.find(standing->second.asker);
  if (asker == index_.end()) return false;
  const auto& before = order->second.before;
  const auto place = std::ranges::find(before, asker->second);
  return place != before.end() && static_cast<std::size_t>(before.end() - place) <= kHeirs;
}

}  // namespace qw::placement
