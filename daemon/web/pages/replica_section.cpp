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
  const auto find_listed = [&view](const Replica& replica, bool is_note) {
    return std::ranges::find_if(view.problems, [&](const auto& problem) {
      return problem->kind == journal::Kind::replication &&
             (problem->severity == journal::Severity::info) == is_note &&
             problem->target == replica.round->target && problem->subject == replica.row.member;
    });
  };
  // A replica with a problem already has a card.
  std::erase_if(behind,
                [&](const Replica& replica) { return find_listed(replica, false) != view.problems.end(); });
  if (behind.empty()) return {};
  const auto& worst = behind.front();
  const auto& target = worst.round->target;
  // A note can explain the lag, for example a paused replay.
  const auto reason = find_listed(worst, true);
  return fmt::format("{} {} lagging: {} {} {}{}{}.", count(behind.size(), "replica"),
                     behind.size() == 1 ? "is" : "are", target.system, target.name,
                     with_host_names(worst.round->tuning.get(), worst.row.member),
                     behind.size() == 1 ? "" : " is furthest behind",
                     reason == view.problems.end() ? "" : ": " + (*reason)->text);
}

}  // namespace qw::status
