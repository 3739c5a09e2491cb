#pragma once
#include <memory>
#include <span>
#include <string_view>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// The current round-trip time between two members.
struct MemberPair {
  std::string_view member, peer, source;
  Nanoseconds value{};
};

/// The round-trip times between the members of a cluster, and the baseline of each. A measurement is kept
/// until the next one arrives or it expires, because most sources measure less often than they are probed.
class MemberRoundTrips {
 public:
  MemberRoundTrips();
  ~MemberRoundTrips();
  MemberRoundTrips(MemberRoundTrips&&) noexcept;
  MemberRoundTrips& operator=(MemberRoundTrips&&) noexcept;

  void observe(const Facts& facts);
  void keep_only(const MemberNames& members);
  /// Returns all current pairs, including those that are not exported. They are valid until the next call of
  /// any method.
  std::span<const MemberPair> report(SteadyTime now, Samples& out);

  static std::span<const MetricFamily* const> families();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace qw::signals
