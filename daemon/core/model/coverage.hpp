#pragma once
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/labels.hpp"
#include "daemon/core/model/round.hpp"

namespace qw {

/// Which members and listings one probe round observed completely, according to its probe. Problems, causes
/// and plain rules all ask this whether a subject is unknown, so that they agree on what ends an alert.
struct Coverage {
  using Members = std::set<std::string, std::less<>>;

  bool responded = false;  ///< at least one member
  Members unreachable = {};
  /// The members with a request that timed out or failed. The empty name stands for the whole target.
  Members incomplete = {};
  /// The member and the part of each request that the account may not make.
  std::set<std::pair<std::string, std::string>> denied = {};

  // The consumers are sorted values of consumer_key().
  std::vector<std::uint64_t> unmeasured_consumers = {};  ///< listed without their numbers
  std::vector<std::uint64_t> measured_consumers = {};    ///< filled only if the listing is partial
  bool is_listing_partial = false;                       ///< consumers that are not listed may still exist

  /// Rules read only the exported series, but the verdict reads Round::unexported too.
  enum class Reader : std::uint8_t { rules, verdict };
  static Coverage of(const Round& round, Reader reader = Reader::rules);

  /// Whether the round says nothing about the subject with these labels: a consumer, a member, or else the
  /// whole cluster. `is_measured` says whether the round has the caller's series for it. A subject that is
  /// neither measured nor unknown is gone.
  bool is_unknown(const Labels& subject, const std::function<bool()>& is_measured) const;

  std::set<std::string> denied_parts() const;
  /// Whether a missing permission may hide the subject. The parts in `denied_before` cannot, because the
  /// subject was observed without them. Otherwise, a permanent gap would keep the alerts of removed subjects.
  bool has_lost_permission(const Labels& subject, const std::set<std::string>& denied_before) const;

  bool operator==(const Coverage&) const = default;
};

}  // namespace qw
