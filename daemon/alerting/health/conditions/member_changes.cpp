#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/ranges.h>
#include "daemon/alerting/health/conditions/finders.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::journal {

void find_silent_members(const Round& round, Findings& out) {
  // A member may have been asked twice in a round.
  std::set<std::string> silent;
  for (const auto& one : round.facts->unanswered) {
    const auto member = subject_of(one.member);
    if (!silent.insert(member).second) continue;
    out.holds({.kind = Kind::target,
               .severity = Severity::warning,
               .what = "member_silent",
               .subject = member,
               .text = "probe failed: " + sanitize(one.error.message(), kMaxText),
               .evidence = {{"reason", std::string(name(one.error.kind()))}}});
  }
  if (out.open_subjects("member_silent").empty()) return;
  std::set<std::string> heard;
  for (const auto& member : members_in(*round.facts)) heard.insert(subject_of(member));
  for (const auto& member : out.open_subjects("member_silent")) {
    if (!silent.contains(member))
      out.fine(Kind::target, "member_silent", member,
               heard.contains(member) ? "member is responding again"
                                      : "member is no longer reported as unreachable");
  }
}

void find_warnings(const Round& round, Findings& out) {
  std::map<std::string, std::set<std::string>> by_member;
  for (const auto& warning : round.facts->warnings)
    by_member[subject_of(warning.member)].insert(sanitize(warning.text, kMaxText));
  std::set<std::string> warned;
  for (const auto& [member, texts] : by_member) {
    warned.insert(member);
    const auto text = fmt::format("{}", fmt::join(texts, "; "));
    out.holds({.kind = Kind::target,
               .severity = Severity::info,
               .what = "warned",
               .subject = member,
               .text = sanitize(text, kMaxText),
               .evidence = {}});
  }
  out.fine_except(Kind::target, "warned", warned, "warning cleared");
}

void find_unmonitored_parts(const Round& round, Memory& memory, Findings& out) {
  // A shorter gap is only a hint, because a restart or a failover causes one.
  constexpr Nanoseconds kLasting = std::chrono::minutes(1);
  auto before = std::exchange(memory.gaps, {});
  for (const auto& part : out.open_subjects("incomplete")) before.try_emplace(part, round.started - kLasting);
  std::set<std::string> lasting;
  for (const auto& warning : round.facts->warnings) {
    if (warning.part.empty()) continue;
    const auto since = before.try_emplace(warning.part, round.started).first->second;
    if (!memory.gaps.emplace(warning.part, since).second || round.started - since < kLasting) continue;
    lasting.insert(warning.part);
    out.holds({.kind = Kind::target,
               .severity = Severity::warning,
               .what = "incomplete",
               .subject = warning.part,
               .text = sanitize("not monitored: " + warning.text, kMaxText),
               .evidence = {}});
  }
  out.fine_except(Kind::target, "incomplete", lasting, "monitored again");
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
  out.happened({.kind = Kind::target,
                .severity = Severity::warning,
                .what = "another_cluster",
                .subject = "",
                .text = "cluster ID changed: the cluster was restored from a backup, upgraded into a new "
                        "cluster or rebuilt",
                .evidence = {{"cluster", sanitize(memory.cluster, kMaxSubject)},
                             {"cluster_before", sanitize(before, kMaxSubject)}}});
}

}  // namespace qw::journal
