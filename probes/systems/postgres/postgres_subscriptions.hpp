#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Finds the subscriptions of one server that apply no changes, from their workers and their error counters.
class PostgresSubscriptions {
 public:
  void add_readings(const PostgresSaid& server, Facts& into);
  /// Unknown until a subscription has failed.
  Link link() const { return is_visible_ ? link_ : Link::unknown; }

 private:
  /// A worker restarts after each error, so only a series of errors is a failure.
  struct ErrorSeries {
    /// `is_retrying`: an attempt is running, so the series continues however long that takes.
    void observe(std::uint64_t count, bool is_retrying, SteadyTime now);
    bool is_failing(SteadyTime now) const;

    std::uint64_t errors = 0;
    unsigned rises = 0;
    SteadyTime last_rise = {}, last_attempt = {};
    Nanoseconds period = {};  ///< between the last two rises
  };
  struct Subscription {
    ErrorSeries apply = {}, copy = {};
    /// The errors at the last two polls in which it was enabled. An error is counted at about the time that
    /// it disables the subscription, so only the earlier number is certain to exclude it.
    std::uint64_t errors_while_enabled = 0, earlier_errors = 0;
  };

  static std::string find_failure(const wire::SubscriptionErrors& row, Subscription& known, SteadyTime now);

  std::map<std::uint64_t, Subscription> subscriptions_;  ///< by OID
  std::string stopped_before_;
  Link link_ = Link::unknown;
  bool is_visible_ = true;
};

extern const MetricFamily kPostgresSubscriptionStopped;

}  // namespace qw::probes
