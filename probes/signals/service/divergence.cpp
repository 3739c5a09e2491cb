#include "probes/signals/service/divergence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {
namespace {

/// A server does not read both counters at one instant, so a single contradiction proves nothing.
constexpr int kEvidenceNeeded = 3;
constexpr int kMaxEvidence = 6;
/// The comparison is quadratic.
constexpr std::size_t kMaxComparedStates = 32;

bool lacks_changes(const AppliedState& member, const AppliedState& peer) {
  return member.position >= peer.position && member.changes < peer.changes;
}

}  // namespace

void Divergence::observe(const Facts& facts) {
  readings_.clear();
  const auto before = std::exchange(evidence_, {});
  const auto states =
      std::span(facts.applied_states).first(std::min(facts.applied_states.size(), kMaxComparedStates));
  for (const auto& member : states) {
    std::size_t peers = 0;
    std::size_t conflicts = 0;
    std::string detail;
    for (const auto& peer : states) {
      if (peer.member == member.member || peer.lineage != member.lineage) continue;
      ++peers;
      const bool contradict = lacks_changes(member, peer) || lacks_changes(peer, member);
      const auto known = before.empty() ? before.end() : before.find({member.member, peer.member});
      const int evidence = (known == before.end() ? 0 : known->second) + (contradict ? 1 : -1);
      if (evidence > 0) evidence_[{member.member, peer.member}] = std::min(evidence, kMaxEvidence);
      if (evidence < kEvidenceNeeded) continue;
      ++conflicts;
      detail = fmt::format("revision {} at position {}, but {} has revision {} at position {}",
                           member.changes, member.position, peer.member, peer.changes, peer.position);
    }
    if (peers == 0) continue;
    const bool diverged = 2 * conflicts > peers;
    readings_.push_back(
        {&kMemberDiverged, {{"member", member.member}}, diverged ? 1.0 : 0.0, diverged ? detail : ""});
  }
}

}  // namespace qw::signals
