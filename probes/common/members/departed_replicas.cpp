#include "probes/common/members/departed_replicas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_replicas.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/service/stored_history.hpp"

namespace qw::probes {
namespace {

/// A shorter stream may be a copy for a test or a migration.
constexpr Nanoseconds kReplicaEstablished = std::chrono::minutes(10);
/// An hour, after the five minutes for which the alert waits.
constexpr Nanoseconds kDepartureReportedFor = std::chrono::minutes(65);
/// Limits how often the file is written while nothing changes.
constexpr Nanoseconds kReplicaRefresh = std::chrono::hours(1);
/// A daemon that has not probed the target for this long may have left the alert to another daemon.
constexpr Nanoseconds kReplicaKept = std::chrono::hours(24);
constexpr std::size_t kMaxUnlistedReplicas = 1024;

/// A bookmark's key is one of these states and a number, because replicas can share an address.
constexpr std::string_view kNewReplica = "new:";
constexpr std::string_view kStreamingReplica = "streaming:";
constexpr std::string_view kDepartedReplica = "departed:";

struct UnlistedReplica {
  std::string address;
  std::string_view state;
  WallTime since;  ///< when the state began or, for a streaming replica, was last confirmed
};
using UnlistedReplicaList = std::vector<UnlistedReplica>;

UnlistedReplicaList read_unlisted_replicas(const Bookmarks::Values& values, WallTime now) {
  UnlistedReplicaList replicas;
  for (const auto& [key, value] : values) {
    const auto stored = StoredHistory::parse(value);
    for (const auto state : {kNewReplica, kStreamingReplica, kDepartedReplica}) {
      const auto kept_for = state == kDepartedReplica ? kDepartureReportedFor : kReplicaKept;
      if (stored && key.starts_with(state) && std::chrono::abs(now - stored->at) < kept_for)
        replicas.push_back({.address = stored->identity, .state = state, .since = stored->at});
    }
  }
  return replicas;
}

Bookmarks::Values print_unlisted_replicas(const UnlistedReplicaList& replicas) {
  Bookmarks::Values values;
  for (const auto& replica : replicas) {
    values.emplace(fmt::format("{}{:04}", replica.state, values.size()),
                   StoredHistory{.identity = replica.address, .position = {}, .at = replica.since}.print());
  }
  return values;
}

UnlistedReplicaList follow_unlisted_replicas(UnlistedReplicaList before, const Facts& facts, WallTime now) {
  auto [addresses, unmatched] = find_unlisted_replicas(facts);
  UnlistedReplicaList replicas;
  // Of several replicas at one address, those that were streaming are matched first.
  std::ranges::reverse(before);
  for (auto& replica : before) {
    const bool is_new = replica.state == kNewReplica;
    if (const auto found = addresses.find(replica.address); found != addresses.end()) {
      addresses.erase(found);
      if (is_new && unmatched > 0) continue;
      if (replica.state == kDepartedReplica ||
          now - replica.since >= (is_new ? kReplicaEstablished : kReplicaRefresh)) {
        replica.state = kStreamingReplica;
        replica.since = now;
      }
    } else if (is_new ||
               std::ranges::contains(facts.positions, replica.address, &ReplicaPosition::reported_by)) {
      continue;  // The stream was short, or the target lists the replica by now.
    } else if (replica.state != kDepartedReplica) {
      replica.state = kDepartedReplica;
      replica.since = now;
    }
    replicas.push_back(std::move(replica));
  }
  std::ranges::reverse(replicas);

  if (unmatched > 0) return replicas;
  for (const auto address : addresses) {
    // A replica that is rebuilt, such as a Pod, returns with another address.
    const auto replaced = std::ranges::find(replicas, kDepartedReplica, &UnlistedReplica::state);
    if (replaced != replicas.end()) replicas.erase(replaced);
    if (replicas.size() < kMaxUnlistedReplicas)
      replicas.push_back({.address = std::string(address), .state = kNewReplica, .since = now});
  }
  return replicas;
}

class DepartedReplicaProbe final : public Probe {
 public:
  DepartedReplicaProbe(std::unique_ptr<Probe> probe, const ProbeContext& context)
      : probe_(std::move(probe)), clock_(&context.clock), bookmarks_(context, "unlisted replicas") {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool is_first_poll = question.about() == Look::About::members && question.only.empty();
    auto facts = co_await probe_->ask(std::move(question), deadline);
    if (!facts || !is_first_poll || facts->positions.empty() || facts->traits.fencing == Fencing::fenced)
      co_return facts;
    co_await bookmarks_.load();
    if (bookmarks_.is_loaded()) report(*facts);
    co_return facts;
  }

 private:
  void report(Facts& facts) {
    const auto now = clock_->wall();
    auto replicas = read_unlisted_replicas(bookmarks_.values(), now);
    // Without a leader, no server could report the replicas.
    if (std::ranges::contains(facts.positions, Role::leader, &ReplicaPosition::role))
      replicas = follow_unlisted_replicas(std::move(replicas), facts, now);
    bookmarks_.values() = print_unlisted_replicas(replicas);
    bookmarks_.save(facts);

    std::set<std::string_view> departed;
    for (const auto& replica : replicas) {
      if (replica.state == kDepartedReplica) departed.insert(replica.address);
    }
    if (departed.empty()) return;
    facts.warnings.push_back(
        gap(GapPart::membership, GapReason::missing,
            "an unlisted replica has stopped streaming, and may have been promoted: " + name_some(departed)));
  }

  std::unique_ptr<Probe> probe_;
  const Clock* clock_;
  Bookmarks bookmarks_;
};

}  // namespace

std::unique_ptr<Probe> with_departed_replicas(std::unique_ptr<Probe> probe, const ProbeContext& context) {
  return std::make_unique<DepartedReplicaProbe>(std::move(probe), context);
}

}  // namespace qw::probes
