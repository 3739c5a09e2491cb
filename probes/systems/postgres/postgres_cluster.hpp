#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/members/same_server.hpp"
#include "probes/systems/postgres/postgres_consumers.hpp"
#include "probes/systems/postgres/postgres_discards.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"
#include "probes/systems/postgres/postgres_links.hpp"
#include "probes/systems/postgres/postgres_read_only.hpp"
#include "probes/systems/postgres/postgres_readings.hpp"
#include "probes/systems/postgres/postgres_streams.hpp"
#include "probes/systems/postgres/wire/postgres_text.hpp"

namespace qw::probes {

/// What a member came to in one look.
struct PostgresOutcome {
  std::string member;
  std::string peer;  ///< the address at which it was reached; empty: it was not
  RequestTimes asked;
  Result<PostgresSaid> said;
  bool ended_in_order = false;  ///< it did not answer because it was told to end
};

/// What the looks at one cluster add up to, and the facts that follow.
class PostgresCluster {
 public:
  /// `found`: nobody wrote the members down.
  explicit PostgresCluster(const std::vector<net::HostPort>& members, bool found = false,
                           const ProbeMemory& memory = {});

  /// The timeline whose history is not known yet and is worth asking this primary for.
  std::optional<std::uint32_t> wants_history(const PostgresSaid& said, SteadyTime now) const;
  void learn_history(const PostgresSaid& said, SteadyTime now,
                     const Result<std::vector<wire::TimelineSwitch>>& history);

  Facts read(const std::vector<PostgresOutcome>& outcomes);
  PostgresDiscards& discards() { return *discards_; }
  /// The sender's replicas in the last poll.
  std::span<const PostgresStream> streams_of(const std::string& sender) const {
    return receivers_.contains(sender) ? receivers_.at(sender) : std::span<const PostgresStream>();
  }

 private:
  using Timeline = std::pair<std::string, std::uint64_t>;  ///< system identifier and timeline
  struct History {
    std::vector<wire::TimelineSwitch> switches;
    std::optional<SteadyTime> failed;
  };
  struct Leading {
    Timeline timeline;
    std::uint64_t written = 0;
    bool is_writable = false;
  };
  struct Standby {
    std::uint64_t started = 0;
    std::uint64_t timeline = 0;  ///< that it received last
    std::string sender;          ///< a member, or whom it names; empty: it receives from nobody
    Link link = Link::unknown;   ///< to it, in this look
    std::uint64_t replayed = 0;
  };
  struct Leader {
    std::string name;
    bool heard = false;  ///< every link up to it is up
  };
  struct Histories {
    std::map<Timeline, History> by_timeline;
  };
  /// From the member's last response.
  struct Kept {
    std::optional<Leading> leading;
    std::optional<Standby> standby;
    std::vector<PostgresCommit> waiting_commits;
    PostgresConsumers consumers;
    PostgresReadOnly read_only;
    std::vector<PostgresSlot> slots;  ///< from the last response that listed them
  };

  /// Empty if `name` is not a member.
  const Kept& kept_for(std::string_view name) const;
  void learn(const std::vector<PostgresOutcome>& outcomes);
  std::optional<Leader> find_leader(const PostgresSaid& standby);
  const std::string* only_leader_of(const Timeline& timeline) const;
  void add_claim(const PostgresSaid& said, Facts& into);
  void add_position(const PostgresSaid& said, Facts& into) const;
  std::optional<Nanoseconds> wanted_delay(const PostgresSaid& standby, const Timeline& timeline) const;
  std::optional<std::uint64_t> end_of(const Timeline& timeline) const;
  void add_senders(const PostgresSaid& said, Facts& into) const;
  std::span<const PostgresSlot> primary_slots_for(const PostgresSaid& said) const;
  void add_discards(const std::vector<PostgresOutcome>& outcomes, Facts& into);
  bool hides_history(const PostgresSaid& said) const;
  std::optional<Fork> fork_of(const PostgresSaid& leader) const;

  std::vector<std::string> members_;  ///< as configured
  SameServer same_;
  PostgresStreams streams_;
  PostgresLinks links_;
  std::shared_ptr<Histories> histories_;
  std::shared_ptr<PostgresDiscards> discards_;
  ProbeMemory::ByMember<Kept> kept_;
  std::map<std::string, std::vector<PostgresStream>> receivers_;  ///< of this look, by sender
  std::map<Timeline, std::string> named_leaders_;  ///< as first named, where nobody says that it leads
};

}  // namespace qw::probes
