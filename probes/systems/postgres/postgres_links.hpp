#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/postgres/postgres_streams.hpp"

namespace qw::probes {

/// Whether a standby still hears its sender. Neither end knows for sure when the wire is cut: the receiver
/// goes on "streaming" until wal_receiver_timeout (60 s), and so does the sender until wal_sender_timeout.
/// But an idle receiver replies every wal_receiver_status_interval, so a sender whose receiver has sent no
/// other reply for two of them has lost it. The reply carries the standby's time; that it changed is seen on
/// our own clock.
class PostgresLinks {
 public:
  PostgresLinks(const std::vector<std::string>& members, const ProbeMemory& memory);

  /// Takes in what a sender said of its receivers.
  void learn(const PostgresSaid& sender, std::span<const PostgresStream> streams);
  /// The same from the standby's side: how often it replies.
  void learn(const PostgresSaid& standby);

  /// Of the standby to its sender, as the sender sees it; unknown where it never told of that standby.
  Link seen_by(const std::string& sender, const std::string& standby) const;
  /// As the standby says itself, unless `sender`, from which it receives, knows better. Unknown where it
  /// follows nobody by design.
  Link link_of(const PostgresSaid& standby, const std::string& sender) const;

 private:
  struct Reply {
    std::string when;
    SteadyTime first_seen;
    SteadyTime last_look;
    bool listed = false;
    bool flowing = false;  ///< its state is one in which the log is sent
  };
  struct Member {
    std::map<std::string, Reply> replies;  ///< from its standbys, by member
    std::optional<Nanoseconds> interval;   ///< of its own replies
  };
  ProbeMemory::ByMember<Member> members_;
};

}  // namespace qw::probes
