#pragma once
#include <algorithm>
#include <string_view>

/// The RISK in --accept=TARGET:RISK. Playbooks contain these names, so they must not change.
namespace qw::risk {

inline constexpr const char* kQuorum = "quorum";
inline constexpr const char* kFailover = "failover";        ///< nothing would start a failover
inline constexpr const char* kSuccessor = "successor";      ///< no replica could be promoted
inline constexpr const char* kPromotion = "promotion";      ///< the promotion itself would fail
inline constexpr const char* kReplicas = "replicas";        ///< too few would acknowledge writes
inline constexpr const char* kSingleCopy = "single-copy";   ///< data without a replica
inline constexpr const char* kPersistence = "persistence";  ///< a restart would lose the data
inline constexpr const char* kStore = "store";              ///< another cluster that this one needs
inline constexpr const char* kListing = "listing";          ///< topics or queues are not visible
inline constexpr const char* kBatch = "batch";              ///< several hosts at once
inline constexpr const char* kPlacement = "placement";      ///< the hosts of the members
inline constexpr const char* kService = "service";          ///< no member would serve clients

/// Appended if the evidence is missing, so that such a waiver never covers the certain harm.
inline constexpr std::string_view kUnverified = "-unverified";

/// Whether the waiver ends in ":RISK". A scope may contain colons too.
inline bool is_named_in(std::string_view waiver) {
  constexpr std::string_view kNames[] = {kQuorum,   kFailover,   kSuccessor,   kPromotion,
                                         kReplicas, kSingleCopy, kPersistence, kStore,
                                         kListing,  kBatch,      kPlacement,   kService};
  if (waiver.ends_with(kUnverified)) waiver.remove_suffix(kUnverified.size());
  return waiver.contains(':') && std::ranges::count(kNames, waiver.substr(waiver.rfind(':') + 1)) > 0;
}

}  // namespace qw::risk
