#pragma once
#include <array>
#include <deque>
#include <map>
#include <set>
#include "probes/common/readings.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> dns_families();

/// Addresses of IPv4, of IPv6, and the name that an alias points to: each is compared by itself.
using DnsRecords = std::array<std::set<std::string>, 3>;

struct DnsAnswer {
  std::string member;
  bool authoritative = false;
  SteadyTime at;
  DnsRecords records;
  Nanoseconds shortest_ttl{}, longest_ttl{};
};

/// The members of the target that a name follows.
struct DnsLeader {
  std::string name;
  DnsRecords addresses;
  std::set<std::string> others;  ///< the addresses of those that do not lead
};

/// What servers answer for one name, against what they should. No I/O.
class DnsName {
 public:
  /// The answers of one look, in place of the last.
  void hear(std::vector<DnsAnswer> answers);
  /// In each round. Null: no single leader is known.
  void follow(const DnsLeader* leader, SteadyTime now);
  /// `out` has the name.
  void add(SteadyTime now, Nanoseconds budget, const Readings& out, std::vector<Warning>& warnings);

 private:
  struct Look {
    DnsRecords reference;  ///< of the authoritative servers, else of most resolvers
    Nanoseconds longest_ttl{};
  };
  DnsRecords find_reference() const;
  std::set<std::string> accepted(std::size_t kind) const;
  /// Why it is not right; empty: it is. Nothing: nobody knows what is right.
  std::optional<std::string> find_flaw(const DnsAnswer& answer) const;
  bool is_another_view(const DnsAnswer& answer) const;

  std::vector<DnsAnswer> answers_;
  std::deque<Look> looks_;  ///< the last few, the newest first
  bool follows_ = false, knows_leader_ = false;
  DnsLeader leader_;
  std::optional<SteadyTime> led_since_;  ///< nothing: since before we looked
  struct Server {
    std::optional<SteadyTime> wrong_since;
    std::optional<SteadyTime> last_stale;
    std::uint64_t stale = 0;
  };
  std::map<std::string, Server> servers_;
};

}  // namespace qw::probes
