#pragma once
#include <span>

#include "probes/common/members/failover_requirements.hpp"
#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

struct PatroniMember {
  std::string name;
  std::span<const wire::Selection> values = {};  ///< of Patroni::selectors(); empty if it is unreachable
};

/// What a Patroni cluster needs to stay writable.
class Patroni {
 public:
  explicit Patroni(std::optional<LockReference> lock) : lock_(std::move(lock)) {}

  /// The values to select from each member's status.
  static std::vector<wire::Selector> selectors();
  /// Adds nothing if the leader is not Patroni. `client` is connected to the leader.
  Task<void> add_facts(HttpMember& client, const PatroniMember& leader,
                       std::span<const PatroniMember> replicas, const Question& question, Facts& into,
                       SteadyTime deadline);

 private:
  std::optional<LockReference> lock_;
  SettingsSchedule schedule_;
  std::vector<wire::Selection> config_;    ///< empty if it is unknown
  std::optional<std::uint64_t> position_;  ///< of the leader, in the previous round
};

}  // namespace qw::probes
