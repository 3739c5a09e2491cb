#pragma once
#include <optional>
#include <string_view>

#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// `spilo` is Patroni under Zalando's operator.
enum class PostgresManager : std::uint8_t { none, patroni, spilo, other };

/// Whether anything would promote a standby. It remembers the result while the servers are down.
class PostgresFailover {
 public:
  /// One row: whether the role can read all settings, and the signs of a manager, a service, Patroni and
  /// Spilo.
  static const std::string_view kStatement;

  bool is_due(SteadyTime now) const { return now >= next_ && !is_service_; }
  void observe(const PostgresSaid& server);
  /// Takes the result of kStatement on one server.
  void observe_signs(const Result<PostgresTable>& signs, SteadyTime now);
  /// Zero if no failover can come. Nothing if one may.
  std::optional<Nanoseconds> failover_time(bool has_other_members) const;
  bool is_service() const { return is_service_; }
  bool has_spilo() const { return has_spilo_; }
  bool has_manager() const { return has_manager_ || is_service_; }
  bool has_patroni() const { return has_patroni_; }

 private:
  SteadyTime next_;
  bool is_known_ = false;
  /// Never reset: a manager's own session may be absent for a moment.
  bool has_manager_ = false, is_service_ = false, has_standby_ = false, has_patroni_ = false,
       has_spilo_ = false;
};

}  // namespace qw::probes
