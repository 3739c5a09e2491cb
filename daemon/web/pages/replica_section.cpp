#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

struct Replica {
  const Round* round;
  ReplicaRow row;
};

/// The furthest behind first.
std::vector<Replica> find_lagging_replicas(const store::Snapshot& snapshot) {
  std::vector<Replica> out;
  for (const auto& round : snapshot.rounds) {
    for (auto& row : replicas_of(round->samples)) {
      if (!describe(row).empty()) out.push_back({.round = round.get(), .row = std::move(row)});
    }
  }
  std::ranges::sort(out, {}, [](const Replica& replica) {
    return std::tuple<bool, double, const TargetId&, std::string>(
        replica.row.link_up != 0.0, -replica.row.seconds.value_or(0), replica.round->target,
        numeric_order(replica.row.member));
  });
  return out;
}

}  // namespace

std::string replicas_behind(const View& view) {
  auto behind = find_lagging_replicas(*view.snapshot);
  // A replica with a warning or a critical condition already has a card.
  std::erase_if(behind, [&](const Replica& replica) {
    return std::ranges::any_of(view.conditions, [&](const journal::Condition& condition) {
      return condition.kind == journal::Kind::replication && condition.severity != journal::Severity::info &&
             condition.target == replica.round->target && condition.subject == replica.row.member;
    });
  });
  if (behind.empty()) return {};
  const auto& worst = behind.front();
  const auto& target = worst.round->target;
  // An informational condition can explain the lag, for example a paused replay.
  const auto reason = std::ranges::find_if(view.conditions, [&](const journal::Condition& condition) {
    return condition.kind == journal::Kind::replication && condition.severity == journal::Severity::info &&
           condition.target == target && condition.subject == worst.row.member;
  });
  return fmt::format("{} {} lagging: {} {} {}{}{}.", count(behind.size(), "replica"),
                     behind.size() == 1 ? "is" : "are", target.system, target.name,
                     with_host_names(worst.round->tuning.get(), worst.row.member),
                     behind.size() == 1 ? "" : " is furthest behind",
                     reason == view.conditions.end() ? "" : ": " + reason->text);
}

}  // namespace qw::status
