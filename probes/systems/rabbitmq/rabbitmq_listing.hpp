#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/systems/rabbitmq/rabbitmq_queue_list.hpp"

namespace qw::probes {

/// The broker's largest page. One request for all queues costs it no less CPU time, and 30 kB for each queue.
inline constexpr std::uint64_t kRabbitmqPageSize = 500;
inline constexpr std::uint64_t kRabbitmqMostPages = 40;

struct RabbitmqVhosts {
  std::set<std::string> all;
  std::vector<std::string> hidden;  ///< the user has no permissions on them
};

/// What one listing requests.
struct RabbitmqPlan {
  /// Virtual host and name of queues to request one by one. If one is not found, the queues are listed.
  std::vector<std::pair<std::string, std::string>> names;
  /// Only topics that start with one of these are requested. Empty: all topics.
  std::vector<std::string> prefixes;
  std::shared_ptr<const RabbitmqVhosts> vhosts;  ///< as last read; null: unknown
  wire::RabbitmqExchanges exchanges;             ///< those whose bindings are known
  bool layout = false;                           ///< read the virtual hosts and the bindings again
  bool totals = false;                           ///< if no queue has statistics, request the bare depths
  std::optional<SteadyTime> deadline;            ///< nullopt: each request has its own
};

/// Filled while the listing runs.
struct RabbitmqListing {
  RabbitmqQueueList queues, totals;
  std::uint64_t pages = 0;     ///< that the broker has
  std::optional<Error> error;  ///< why `queues` is incomplete
  std::shared_ptr<const RabbitmqVhosts> vhosts;
  wire::RabbitmqExchanges exchanges;                           ///< the dead-letter exchanges of `queues`
  std::optional<std::vector<wire::RabbitmqBinding>> bindings;  ///< of `exchanges`; nullopt: not read
  bool bindings_failed = false;
  Nanoseconds layout_took{};
};

/// Leaves out the default exchange, whose bindings follow from the names of the queues.
void note_dead_letter_exchange(const wire::RabbitmqQueue& queue, wire::RabbitmqExchanges& into);

Task<void> list_rabbitmq_queues(std::shared_ptr<HttpMember> node, const Clock* clock, RabbitmqPlan plan,
                                std::shared_ptr<RabbitmqListing> into);

/// A regular expression for the broker that matches at least the names of the queues whose topic starts with
/// one of `prefixes`. Empty if that may be any name.
std::string rabbitmq_name_regex(const std::vector<std::string>& prefixes,
                                const std::set<std::string>& vhosts);

}  // namespace qw::probes
