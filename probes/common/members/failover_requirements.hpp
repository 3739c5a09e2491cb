#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "probes/common/members/quorums.hpp"
#include "probes/probe.hpp"

/// Requirements that all systems with a primary and replicas have in common.
namespace qw::probes {

/// Stands for members that the cluster counts but the target does not list. They may run on any host.
void add_unlisted(std::uint64_t counted, std::uint64_t listed, std::vector<RequiredMember>& into);

/// For a primary that the system itself does not replace. `has_manager`: another program may promote one of
/// the `replicas`.
void add_external_failover(const std::string& primary, bool has_manager, std::vector<RequiredMember> replicas,
                           std::vector<Requirement>& into);

/// For a replica from which other replicas receive.
Requirement cascade_notice(const std::string& source);

/// For Traits::managed_primary. A copy of a cluster has the same identifier, and often the same name.
std::uint32_t hash_managed_primary(std::string_view identifier, std::string_view cluster,
                                   std::string_view member);

/// When to read settings that only requirements need. A server logs each request that it denies, so such a
/// request is repeated only once for each `ok-to-stop`.
class SettingsSchedule {
 public:
  bool is_due(const Question& question, SteadyTime now) const;
  bool is_denied() const { return is_denied_; }
  void observe(SteadyTime now, bool is_denied) {
    last_ = now;
    is_denied_ = is_denied;
  }

 private:
  std::optional<SteadyTime> last_;
  bool is_denied_ = false;
};

}  // namespace qw::probes
