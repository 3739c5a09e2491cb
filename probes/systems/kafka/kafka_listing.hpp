#pragma once
#include <memory>
#include <vector>

#include "probes/common/listings/background_listing.hpp"
#include "probes/systems/kafka/kafka_groups.hpp"

namespace qw::probes {

inline constexpr ListingSubject kKafkaSubject{
    .part = GapPart::consumer_groups, .things = "consumer groups", .remedy = "select fewer with 'groups'"};

/// Lists the groups and their offsets beside the probe rounds, for a cluster that is too large for one round.
/// It has its own connections and metadata, so a slow listing does not make a broker unreachable.
class KafkaListing {
 public:
  KafkaListing(const ProbeContext& context, const KafkaAccess& access, NameFilter groups, NameFilter topics);

  /// Unless a listing is running. `brokers` are those that have responded in this round.
  void start(std::vector<net::HostPort> brokers, Nanoseconds expected);
  /// Adds the listing if it has ended, and otherwise defers to the last one.
  Task<void> report(ListingPace& pace, Facts& into, SteadyTime deadline);
  /// For a round in which no broker responded.
  void forget() { listing_.forget(); }

 private:
  struct State;
  static Task<void> list(std::shared_ptr<State> state, std::vector<net::HostPort> brokers);

  std::shared_ptr<State> state_;
  BackgroundListing listing_;
};

}  // namespace qw::probes
