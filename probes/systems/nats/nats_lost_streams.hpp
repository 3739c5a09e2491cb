#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "probes/common/bookmarks.hpp"
#include "probes/systems/nats/nats_listing.hpp"

namespace qw::probes {

/// Finds streams that a restart has emptied. NATS has no cluster ID, and clients may delete a stream at any
/// time, so a stream is lost only if none of the server processes that stored it has seen it go.
class NatsLostStreams {
 public:
  NatsLostStreams(const ProbeContext& context, std::string path, NameFilter filter);

  /// Adds a ReplacedHistory for each stream that was lost recently.
  Task<void> update(const NatsRound& round, Facts& into, SteadyTime deadline);

 private:
  /// Hashes of process IDs, by a hash of their server's name.
  using Processes = std::map<std::uint64_t, std::uint64_t>;
  struct Stream {
    std::uint64_t last = 0;  ///< its last sequence, or somewhat less
    Processes holders = {};
    std::uint64_t witness = 0;  ///< a process of the same cluster that does not store it; 0 if there is none
    WallTime seen = {};
  };
  /// What the servers report in one round.
  struct Listing {
    std::map<std::string, Stream> streams;  ///< by topic
    Processes running;
  };
  enum class Fate : std::uint8_t { kept, deleted, unknown, lost };

  void restore();
  void store(const std::string& topic, const Stream& stream);
  Listing list(const NatsRound& round) const;
  static Fate fate_of(const Stream& before, const Stream* now, const Processes& running);
  /// Returns whether a stream seems lost, so that the servers' readiness is needed.
  bool compare(const Listing& listing);
  Task<bool> are_ready(const NatsRound& round, SteadyTime deadline) const;
  void report(Facts& into);

  const Clock& clock_;
  async::WorkerPool* pool_;
  std::string path_;
  NameFilter filter_;
  Bookmarks bookmarks_;
  std::map<std::string, Stream> streams_;  ///< by topic
  Processes ready_;                        ///< those that had loaded their streams in the last round
};

}  // namespace qw::probes
