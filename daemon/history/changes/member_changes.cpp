#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/ranges.h>
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {

void find_warnings(const Round& round, Findings& out) {
  std::map<std::string, std::set<std::string>> by_member;
  for (const auto& warning : round.facts->warnings)
    by_member[subject_of(warning.member)].insert(shorten(warning.text, kMaxText));
  for (const auto& [member, texts] : by_member) {
    const auto text = fmt::format("{}", fmt::join(texts, "; "));
    out.notes.push_back({.kind = Kind::target,
                         .severity = Severity::info,
                         .what = "warned",
                         .subject = member,
                         .text = text,
                         .evidence = {}});
  }
}

void find_another_cluster(const Round& round, Memory& memory, Findings& out) {
  // Without permission to read the cluster's ID, a probe may report a substitute, as for MongoDB.
  if (std::ranges::any_of(round.facts->warnings, [](const Warning& one) {
        return one.reason == GapReason::permission && one.part == name(GapPart::membership);
      }))
    return;
  std::set<std::string> led;
  for (const auto& claim : round.facts->claims) {
    if (claim.scope.empty() && claim.claim == Claim::leader && !claim.tenure.lineage.empty())
      led.insert(claim.tenure.lineage);
  }
  // Two that are led at once are a split.
  if (led.size() != 1 || *led.begin() == memory.cluster) return;
  const auto before = std::exchange(memory.cluster, *led.begin());
  if (before.empty()) return;
  out.events.push_back({.kind = Kind::target,
                        .severity = Severity::warning,
                        .what = "another_cluster",
                        .subject = "",
                        .text =
                            "cluster ID changed: the cluster was restored from a backup, upgraded into a new "
                            "cluster or rebuilt",
                        .evidence = {{"cluster", sanitize(memory.cluster, kMaxSubject)},
                                     {"cluster_before", sanitize(before, kMaxSubject)}}});
}

}  // namespace qw::journal
