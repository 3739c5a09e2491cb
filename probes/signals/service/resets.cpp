#include "probes/signals/service/resets.hpp"

#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {
namespace {

/// The log of a new cluster doubles within its first elections, so a stale leader could look like a reset.
constexpr std::uint64_t kShortestLog = 32;

}  // namespace

bool continues(const DataHistory& history, std::string_view identity, std::optional<std::uint64_t> position) {
  if (!identity.empty() && !history.identity.empty() && history.identity != identity) return false;
  return !position || !history.position || *position < kShortestLog || *history.position >= *position / 2;
}

bool is_restored(const DataHistory& history, std::optional<std::uint64_t> position) {
  return history.portable && position >= kShortestLog && history.position >= position;
}

void Resets::observe(const Facts& facts) {
  readings_.clear();
  for (const auto& replaced : facts.replaced_histories) {
    if (replaced.ago >= kReportedFor) continue;
    // The bookmarks keep the position only if the identity has stayed.
    Reading reading{&kClusterReset, {{"reason", replaced.position ? "log" : "identity"}}, 1};
    if (!replaced.scope.empty()) reading.labels.emplace_back("scope", replaced.scope);
    readings_.push_back(std::move(reading));
  }
  for (const auto& discarded : facts.discarded_writes) {
    if (discarded.ago >= kDiscardReportedFor) continue;
    Reading reading{&kDiscardedWrites, {{"member", discarded.member}, {"reason", discarded.what}}, 1};
    if (!discarded.scope.empty()) reading.labels.emplace_back("scope", discarded.scope);
    readings_.push_back(std::move(reading));
  }
}

}  // namespace qw::signals
