#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "probes/common/members/same_server.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"
#include "probes/systems/postgres/postgres_names.hpp"

namespace qw::probes {

/// A row of pg_stat_replication, and the member that it describes.
struct PostgresStream {
  PostgresSender row;
  std::optional<std::string> member;  ///< nothing: the receiver is not a member
};

/// Matches standbys with their senders. Neither end identifies the other reliably: the standby names a host,
/// which may be a service or a virtual address, and the sender reports an address, which may be shared or
/// belong to a gateway. The slot and the application name usually resolve this.
class PostgresStreams {
 public:
  /// `members` as configured.
  explicit PostgresStreams(const std::vector<net::HostPort>& members, const ProbeMemory& memory = {});

  void learn_address(std::string_view member, std::string_view peer) { names_.learn(member, peer); }
  /// Records what a member reports about its own WAL receiver.
  void learn(const PostgresSaid& server);
  /// Records that the member did not respond.
  void miss(std::string_view member);
  /// The sender's physical replicas. Call it after learn() for all members of a poll. Rows that belong to
  /// members but cannot be matched to a single one are omitted, because members report their own positions.
  std::vector<PostgresStream> match(const PostgresSaid& sender, const SameServer& same);

  /// The standby's sender: a member, or the "host:port" that the standby reports.
  std::string sender_of(const PostgresSaid& standby) const;

 private:
  struct Standby {
    explicit Standby(std::string member) : name(std::move(member)) {}

    std::string name;
    std::string system;
    std::string slot, application;
    /// The member that it names as its sender, and the member that last listed it. Both may have left since.
    std::optional<std::string> named, found;
    std::optional<std::uint64_t> replayed;
    bool leads = false;
    bool streams = false;  ///< as it reported in this poll
    bool fed = false;      ///< from an archive only, so no sender lists it
  };
  using Standbys = std::vector<const Standby*>;

  /// Null if `name` is not a member.
  Standby* find_member(std::string_view name) const;
  Standbys candidates(const PostgresSaid& sender, const SameServer& same) const;
  bool is_at(const Standby& standby, std::string_view address, const SameServer& same) const;

  PostgresNames names_;
  std::vector<std::shared_ptr<Standby>> standbys_;  ///< all members, since each may become a standby
};

/// Whether the receiver is a physical replica, rather than a logical subscriber or a base backup.
bool is_replica(const PostgresSender& sender);

}  // namespace qw::probes
