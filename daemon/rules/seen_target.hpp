#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "daemon/model/round.hpp"
#include "daemon/rules/alert_state.hpp"

namespace qw::rules {

/// What the rounds of one target say about the data that rules look at.
struct SeenTarget {
  using Names = std::set<std::string, std::less<>>;

  bool answered = false;
  std::shared_ptr<const Names> names;  ///< metrics of the last good round; null: there was none
  std::set<std::string, std::less<>> silent;
  std::optional<Millis> watched_since;
  std::shared_ptr<const HiddenConsumers> hidden_consumers;
  const PageLayout* layout = nullptr;  ///< of which `names` are; compared, never followed
  PageLayoutPtr kept;

  struct Heard {
    bool news = false;     ///< it or a member stopped or began to answer, or it is the first round
    bool changed = false;  ///< health() gives something else
    /// The metrics that it has or had until now; null: the same as in the round before.
    std::shared_ptr<const Names> names = nullptr;
  };
  Heard hear(const Round& round, Millis now);
  TargetHealth health(const TargetId& id) const;
};

}  // namespace qw::rules
