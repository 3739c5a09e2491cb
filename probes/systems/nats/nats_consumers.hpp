#pragma once
#include <map>
#include <span>
#include "probes/common/bookmarks.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/nats/nats_state.hpp"

namespace qw::probes {

/// Tracks the durable consumers. Only a consumer's leader is used, because followers report stale numbers for
/// hours.
class NatsConsumers {
 public:
  NatsConsumers(const ProbeContext& context, QueueOptions options)
      : options_(std::move(options)), bookmarks_(context, "consumers") {}

  /// Consumers with one replica are stored, because no server lists them while theirs is down.
  Task<void> load();
  void save(Facts& facts) { bookmarks_.save(facts); }
  /// `answers` is not empty.
  void add(std::span<const Answer<NatsState>> answers, const NatsMembers& members, Facts& into);

 private:
  using Key = std::pair<std::string, std::string>;  ///< topic and consumer
  /// What the servers report about one consumer in this round.
  struct Listed {
    const Answer<NatsState>* leader = nullptr;
    const wire::NatsStream* stream = nullptr;
    const wire::NatsConsumer* consumer = nullptr;
    bool leader_named = false;
  };
  struct Counts {
    std::optional<std::string> created = std::nullopt;
    std::uint64_t all = 0, reached = 0, repeated = 0;
    std::uint64_t passed = 0;  ///< the last sequence that was delivered or removed
    std::uint64_t lost = 0;
    std::optional<SteadyTime> first_expires =
        std::nullopt;  ///< when the stream's first message reaches max_age
  };
  struct Known {
    Counts counts;
    std::string member;    ///< its last leader
    std::string alone_on;  ///< the server's name, if it has one replica in a cluster
    SteadyTime led;        ///< when it last had a leader, or was first seen
    bool expires_with_backlog = false;
  };

  static std::map<Key, Listed> list(std::span<const Answer<NatsState>> answers);
  void update_bookmarks();
  void describe(const Listed& listed, Known& known, Backlog& backlog) const;
  static void count(const Listed& listed, Counts& counts, Backlog& backlog);
  static std::optional<QueueState> state_without_leader(const Known& known, const Listed* listed,
                                                        const wire::NatsStream* stream,
                                                        const NatsMembers& members, SteadyTime now);

  QueueOptions options_;
  Bookmarks bookmarks_;
  std::map<Key, Known> known_;
  bool changed_ = false;  ///< whether the consumers with one replica differ from the bookmarks
};

}  // namespace qw::probes
