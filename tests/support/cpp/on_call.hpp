#pragma once
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/series/store.hpp"

namespace qw::test {

/// Who is paged: one target under the shipped rules (dashboards/alerts), which are evaluated after each of
/// its rounds as the daemon does it.
class OnCall {
 public:
  using Names = std::set<std::string, std::less<>>;

  /// Shared rules are read only once, and keep their lazily parsed templates until the process ends.
  enum class Rules : std::uint8_t { shared, own };

  explicit OnCall(Rules use = Rules::shared);
  void hear(const RoundPtr& round);
  /// Resets the outage clock, so that the next failover is judged as if the earlier ones were long ago.
  void separate_failovers();
  /// Whether an alert of that name has ever fired.
  bool paged(std::string_view alert) const { return fired_.contains(alert); }
  const Names& fired() const { return fired_; }
  /// The alerts that are pending or firing after the last round, except for a split brain that is over.
  const Names& active() const { return active_; }
  /// Whether an alert of that name has ever been pending or firing.
  bool raised(std::string_view alert) const { return raised_.contains(alert); }
  /// Of a split brain, of whatever kind.
  bool paged_for_a_split() const {
    return paged("QuorumwatchSplitBrain") || paged("QuorumwatchClusterIdentitySplit");
  }

 private:
  store::Store store_{store::Store::Options()};
  promql::StoreIndex index_{store_};
  rules::RuleEngine engine_;
  Names fired_, raised_, active_;
};

}  // namespace qw::test
