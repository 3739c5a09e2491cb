#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "probes/common/members/same_server.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"
#include "probes/systems/postgres/postgres_names.hpp"

namespace qw::probes {

/// One receiver of a sender, and which member it is.
struct PostgresStream {
  PostgresSender row;
  std::optional<std::string> member;  ///< nothing: none
};

/// Who receives from whom. Neither end says it in a way that is sure to be understood: the standby names a
/// host, which may be a service or a virtual address, and the sender an address, behind which there may be
/// several or a gateway. Both together, with the slot and the name that a standby gives itself, mostly do.
class PostgresStreams {
 public:
  /// `members` as configured.
  explicit PostgresStreams(const std::vector<net::HostPort>& members);

  void learn_address(std::string_view member, std::string_view peer) { names_.learn(member, peer); }
  /// What a member says of its own receiver.
  void learn(const PostgresSaid& said);
  /// It did not answer.
  void miss(std::string_view member);
  /// After all members of a look were heard: the receivers of one of them that get a copy of the log. Those
  /// that are members, while nobody can tell which, are left out: members speak for themselves.
  std::vector<PostgresStream> match(const PostgresSaid& sender, const SameServer& same);

  /// From whom it receives: a member, or "host:port" as the standby says.
  std::string sender_of(const PostgresSaid& standby) const;

  void inherit(const PostgresStreams& before);

 private:
  struct Standby {
    std::string name;
    std::string system;
    std::string slot, application;
    std::optional<std::string> named;  ///< the member that it names as its sender
    std::optional<std::string> found;  ///< the member that was last found to list it
    std::optional<std::uint64_t> replayed;
    bool leads = false;
    bool streams = false;  ///< by its own word of this look
    bool fed = false;      ///< by an archive, and by nobody that could list it
  };
  using Standbys = std::vector<const Standby*>;

  Standbys candidates(const PostgresSaid& sender, const SameServer& same) const;
  bool is_at(const Standby& standby, std::string_view address, const SameServer& same) const;

  PostgresNames names_;
  std::vector<Standby> standbys_;  ///< every member: each may be one
};

/// The receivers that have a copy of the log, without those that only copy the data directory.
bool is_replica(const PostgresSender& sender);

}  // namespace qw::probes
