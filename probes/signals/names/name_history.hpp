#pragma once
#include <array>
#include <deque>
#include <map>
#include <set>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// By NameRecordType. Each type is compared separately.
using RecordSets = std::array<std::set<std::string>, 3>;

/// Compares the servers' answers for one name with the correct answer, across rounds.
class NameHistory {
 public:
  /// Once per round. `answers` are those for `name`.
  void observe(const WatchedName& name, const std::vector<NameAnswer>& answers, SteadyTime now);
  void report(SteadyTime now, std::vector<Reading>& readings, std::vector<Warning>& hints);

 private:
  struct Answer : NameAnswer {
    RecordSets sets;

    bool has_address() const { return !sets[0].empty() || !sets[1].empty(); }
    /// An authoritative server does not follow a CNAME into another zone.
    bool is_only_alias() const { return authoritative && !has_address() && !sets[2].empty(); }
  };
  /// One query of all servers.
  struct Poll {
    SteadyTime at;
    RecordSets reference;  ///< from the authoritative servers, else from most resolvers
    bool private_reference = false;
    std::optional<Nanoseconds> ttl;  ///< the highest for the record that a failover changes
  };
  struct Server {
    std::optional<SteadyTime> wrong_since;
    std::optional<SteadyTime> last_stale;
    std::uint64_t stale = 0;
    SteadyTime last_answer;
  };

  Poll summarise(SteadyTime at) const;
  bool is_reference(const Answer& answer) const;
  /// The authoritative answer with a higher serial for the same zone, if any.
  const Answer* newer_than(const Answer& answer) const;
  std::set<std::string> accepted(std::size_t type) const;
  /// Why the answer is wrong; empty if it is correct, and nothing if the correct answer is unknown.
  std::optional<std::string> find_flaw(const Answer& answer) const;
  std::optional<std::string> compare_with_leader(const Answer& answer) const;
  bool is_another_view(const Answer& answer) const;

  void add_server(const Answer& answer, const std::string& flaw, SteadyTime now, std::vector<Reading>& out);
  void add_missing(std::vector<Reading>& out) const;
  void add_conflict(std::vector<Reading>& out) const;
  void add_ttl(std::vector<Reading>& out) const;

  WatchedName name_;
  std::vector<Answer> answers_;
  std::deque<Poll> polls_;               ///< the newest first
  std::optional<RecordSets> leader_;     ///< the addresses of the last known leader
  std::optional<SteadyTime> led_since_;  ///< nothing: since before the first round
  std::map<std::string, Server> servers_;
};

}  // namespace qw::signals
