#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/listings/background_listing.hpp"
#include "probes/systems/nats/nats_backlogs.hpp"

namespace qw::probes {

/// With at most this many consumers on each server, they are part of the probe's own request.
inline constexpr std::uint64_t kFewNatsConsumers = 500;
inline constexpr std::string_view kNatsStreamsPage = "/jsz?accounts=1&streams=1&raft=1";

/// The servers' responses in one probe round.
struct NatsRound {
  std::vector<Answer<NatsState>> answers;
  NatsMembers members;
  std::map<std::string, HttpMember*> clients;  ///< by member
  Question question = {};
};

/// Gets the consumers of a round: from its answers if they are few, or else from a listing in the background,
/// as often as its cost allows.
class NatsListing {
 public:
  NatsListing(const ProbeContext& context, std::string path, NameFilter filter, const QueueOptions& options)
      : clock_(context.clock),
        pool_(context.pool),
        path_(std::move(path)),
        filter_(std::move(filter)),
        backlogs_(context, options),
        background_(context) {}

  Task<void> add_backlogs(NatsRound round, Facts& into, SteadyTime deadline);
  /// After a canceled round, whose list may never have reached the signals.
  void forget() { background_.forget(); }

  /// One server's part of a listing.
  struct Part {
    Answer<NatsState> answer;  ///< without consumers, until they have arrived
    std::optional<Error> error;
  };

 private:
  void start(NatsRound& round);
  void read(NatsMembers members, Facts& into);

  const Clock& clock_;
  async::WorkerPool* pool_;
  std::string path_;
  NameFilter filter_;
  NatsBacklogs backlogs_;
  BackgroundListing background_;
  ListingPace pace_;
  std::shared_ptr<std::vector<Part>> parts_;  ///< of the listing that is running
  std::set<std::string> unlisted_;            ///< members that the running listing leaves out
  std::size_t unavailable_ = 0;               ///< backlogs of the last listing that were not up
  std::vector<Requirement> requirements_;     ///< of the consumers in the last listing
  std::optional<SteadyTime> listed_at_;       ///< when that listing began
};

}  // namespace qw::probes
