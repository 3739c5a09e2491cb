#pragma once
#include <map>
#include "probes/systems/mysql/mysql_said.hpp"

namespace qw::probes {

extern const MetricFamily kDivergedTransactions, kMysqlStopped, kMysqlWritable;

/// Who leads and who follows. No server knows that it leads, and many replicas are left writable: so the
/// words of all are read together, with the last ones of those that are silent. No I/O.
class MysqlReplication {
 public:
  /// Claims, positions and readings of those that answered.
  void add(std::span<const MysqlAnswer> answers, Facts& into);
  void keep_only(const std::vector<net::HostPort>& members);

 private:
  struct Server {
    std::string name;
    MysqlSaid said;
    SteadyTime heard;
    bool promoted = false;  ///< it was made writable while it did not follow
    std::optional<std::uint64_t> own =
        std::nullopt;  ///< transactions that it had written when it last followed
    bool leads = false;
    bool was_replica = false;        ///< it has had a source since it last led
    bool writes_as_replica = false;  ///< it has logged its own transactions while it replicated
    bool opened = false;             ///< it was made writable, and has received nothing since
    std::uint64_t received = 0;      ///< transactions of its source that it has
    std::optional<SteadyTime> starves_since =
        std::nullopt;  ///< its source has more, of which it knows nothing
  };
  void hear(const MysqlAnswer& answer);
  void note_starving(Server& server) const;
  const Server* find(const std::string& address, const std::string& origin) const;
  const Server* source_of(const Server& server) const;
  const Server* other_leader(const Server& server) const;
  bool writes_in_a_ring(const Server& server) const;
  bool writes_apart(const Server& server) const;
  bool is_detached_replica(const Server& server) const;
  Claim claim_of(const Server& server) const;
  void add_claim(const Server& server, Asked asked, Facts& into) const;
  void add_position(const Server& server, Asked asked, Facts& into) const;

  std::map<std::string, Server> servers_;
};

}  // namespace qw::probes
