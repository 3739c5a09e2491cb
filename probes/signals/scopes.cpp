#include "probes/signals/scopes.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kScopes{
    "quorumwatch_scopes", MetricType::gauge,
    "Number of shards, partitions and locks seen in the last probe round. Absent if the target has none.",
    ""};
constexpr MetricFamily kScopesLeftOut{
    metric::kScopesLeftOut, MetricType::gauge,
    "Scopes whose series were dropped. At most 200 scopes are exported, unhealthy ones first.", ""};
constexpr const MetricFamily* kScopeFamilies[] = {&kScopes, &kScopesLeftOut};

// A group keeps its counters through an outage of this length, and is then deleted.
constexpr Nanoseconds kForgottenAfter = std::chrono::hours(1);
constexpr std::size_t kMaxDeleted = 512;

bool has_groups(const Facts& facts) {
  const auto scoped = [](const auto& fact) { return !fact.scope.empty(); };
  return std::ranges::any_of(facts.claims, scoped) || std::ranges::any_of(facts.memberships, scoped) ||
         std::ranges::any_of(facts.positions, scoped);
}

bool has_unlisted_queues(const Facts& facts) {
  return std::ranges::any_of(facts.warnings, [](const Warning& warning) {
    return warning.reason != GapReason::none && warning.part == name(GapPart::queues);
  });
}

/// Reuses the capacity that `out` has from the previous group, and empties `places`.
template <class Fact>
void take_out(const std::vector<Fact>& all, std::vector<std::size_t>& places, std::vector<Fact>& out) {
  out.resize(places.size());
  for (std::size_t i = 0; i < places.size(); ++i) out[i] = all[places[i]];
  places.clear();
}

/// The most that any clock is proven to be ahead or behind.
Nanoseconds proven_clock_error(const Facts& facts) {
  Nanoseconds most{};
  for (const auto& clock : facts.clocks)
    most = std::max(
        {most, clock.remote - clock.local_received, clock.local_sent - clock.remote - clock.resolution});
  return most;
}

}  // namespace

void Scopes::Group::begin() {
  replication.begin();
  leadership.begin();
  observed = false;
}

void Scopes::Group::take_share(const Facts& all, Facts& part) {
  take_out(all.claims, claims, part.claims);
  take_out(all.memberships, memberships, part.memberships);
  take_out(all.positions, positions, part.positions);
}

void Scopes::Group::observe(const Facts& facts) {
  replication.observe(facts);
  leadership.observe(facts);
}

void Scopes::Group::keep_only(MemberNames those) {
  members = std::move(those);
  leadership.keep_only(members);
  replication.keep_only(members);
}

ScopeSamples Scopes::Group::report(std::string_view name, SteadyTime now, const ScopeSamples& of_views) {
  ScopeSamples out(name);
  leadership.report(now, replication, of_views, out);
  if (leadership.is_led_by_stranger()) replication.note_outside_leader();
  replication.report(now, out);
  if (observed) last_observed = now;
  return out;
}

void Scopes::begin() {
  whole_.begin();
  for (auto& [name, group] : groups_) group.begin();
  for (auto& [name, lock] : locks_) lock.begin();
  first_poll_ = true;
  unevaluated_ = failing_left_out_ = 0;
  for (const auto& name : std::exchange(recovered_, {})) groups_.erase(name);
}

void Scopes::observe(const Facts& facts) {
  if (first_poll_) omitted_ = facts.traits.omitted_scopes;
  if (groups_.empty() && !has_groups(facts)) {
    whole_.observe(facts);
  } else {
    observe_groups(facts);
  }
  first_poll_ = false;
  if (facts.grants.empty()) return;
  const auto clock_error = proven_clock_error(facts);
  for (const auto& grant : facts.grants) locks_[grant.scope].observe(grant, clock_error);
}

void Scopes::admit_leaderless(const Facts& facts) {
  std::unordered_set<std::string_view> led{""};
  for (const auto& claim : facts.claims) {
    if (claim.claim == Claim::leader || claim.hears_leader) led.insert(claim.scope);
  }
  for (const auto& claim : facts.claims) {
    if (groups_.size() >= kMaxEvaluated + kMaxLeaderless) return;
    if (led.contains(claim.scope) || groups_.contains(claim.scope)) continue;
    const bool over_limit = groups_.size() >= kMaxEvaluated;
    groups_[claim.scope].over_limit = over_limit;
  }
}

void Scopes::share_out(const Facts& facts) {
  if (first_poll_ && groups_.size() + facts.claims.size() > kMaxEvaluated) admit_leaderless(facts);
  std::unordered_map<std::string_view, Group*> by_name(groups_.size() + 1);  // null: not evaluated
  by_name[""] = &whole_;
  for (auto& [name, group] : groups_) by_name[name] = &group;
  const auto share = [&](const auto& all, std::vector<std::size_t> Group::* places) {
    for (std::size_t i = 0; i < all.size(); ++i) {
      const auto [entry, is_new] = by_name.try_emplace(all[i].scope);
      auto*& group = entry->second;
      if (is_new && groups_.size() < kMaxEvaluated) group = &groups_[all[i].scope];
      if (group) {
        group->observed = true;
        (group->*places).push_back(i);
      } else if (is_new && first_poll_) {
        ++unevaluated_;
      }
    }
  };
  share(facts.claims, &Group::claims);
  share(facts.memberships, &Group::memberships);
  share(facts.positions, &Group::positions);
}

void Scopes::observe_groups(const Facts& facts) {
  share_out(facts);
  Facts part;
  part.traits = facts.traits;
  const bool incomplete = has_unlisted_queues(facts);
  // Only needed to decide whether the leader of a scope has lost the members that do not respond.
  if (!facts.unanswered.empty()) part.views = facts.views;

  for (auto& [name, group] : groups_) {
    group.take_share(facts, part);
    part.unanswered.clear();
    for (const auto& failed : facts.unanswered) {
      if (failed.scope == name || group.members.contains(failed.member)) part.unanswered.push_back(failed);
    }
    // The members that respond could not list this queue. The unreachable ones alone would suggest a lost
    // quorum.
    if (incomplete && !group.observed && part.unanswered.size() < group.members.size())
      part.unanswered.clear();
    group.observe(part);
    // A member that responds without reporting this scope has left it.
    if (first_poll_) group.keep_only(members_in(part));
  }

  whole_.take_share(facts, part);
  part.unanswered = facts.unanswered;
  part.shard_replicas = facts.shard_replicas;
  whole_.observe(part);
}

void Scopes::resume_absence(std::string_view scope, SteadyTime since) {
  if (scope.empty()) whole_.leadership.resume_absence(since);
  if (const auto group = groups_.find(scope); group != groups_.end())
    group->second.leadership.resume_absence(since);
  if (const auto lock = locks_.find(scope); lock != locks_.end()) lock->second.resume_absence(since);
}

void Scopes::keep_only(const MemberNames& members) {
  whole_.keep_only(members);
}

std::vector<std::string> Scopes::ask_again() const {
  auto requested = whole_.leadership.ask_again();
  for (const auto& [name, group] : groups_) {
    if (requested.empty()) requested = group.leadership.ask_again();
  }
  return requested;
}

void Scopes::report(SteadyTime now, const ScopeSamples& of_views, Samples& out) {
  whole_.report("", now, of_views).write(out);
  // A group whose members all respond without it was deleted, and must not take the place of a living one.
  const auto is_deleted = [](const auto& entry) { return entry.second.members.empty(); };
  const bool is_crowded =
      unevaluated_ > 0 || std::cmp_greater(std::ranges::count_if(groups_, is_deleted), kMaxDeleted);
  std::erase_if(groups_, [&](const auto& entry) {
    // Where the probe chooses the scopes, those that it dropped would crowd out the next ones.
    return !entry.second.observed && (omitted_ > 0 || (is_crowded && is_deleted(entry)) ||
                                      entry.second.last_observed + kForgottenAfter < now);
  });

  std::vector<ScopeSamples> all;
  const ScopeSamples no_views;
  for (auto& [name, group] : groups_) {
    if (!group.members.empty()) all.push_back(group.report(name, now, no_views));
    if (group.over_limit && (group.members.empty() || all.back().urgency() == Urgency::none))
      recovered_.push_back(name);
  }
  for (auto& [name, lock] : locks_) {
    // No series may be there twice.
    if (!groups_.contains(name)) lock.report(now, all.emplace_back(name));
  }

  std::erase_if(all, [](const ScopeSamples& scope) { return scope.empty(); });
  const auto seen = all.size() + unevaluated_ + omitted_;
  if (seen == 0) return;

  if (all.size() > kMaxExported) {
    std::ranges::stable_sort(all, {},
                             [](const ScopeSamples& scope) { return -std::to_underlying(scope.urgency()); });
    failing_left_out_ = static_cast<std::size_t>(
        std::ranges::count(std::span(all).subspan(kMaxExported), Urgency::failing, &ScopeSamples::urgency));
    all.resize(kMaxExported);
  }

  for (const auto& scope : all) scope.write(out);
  out.add(kScopes, static_cast<double>(seen));
  out.add(kScopesLeftOut, static_cast<double>(seen - all.size()));
}

void Scopes::add_gaps(std::vector<Warning>& into) const {
  whole_.leadership.add_gaps(into);
  const auto before = into.size();
  whole_.replication.add_gaps(into);
  // The text does not name the scope, so further scopes would repeat it.
  for (auto group = groups_.begin(); group != groups_.end() && into.size() == before; ++group)
    group->second.replication.add_gaps(into);

  const auto is_unused = [](const auto& entry) { return entry.second.is_unused(); };
  if (const auto unused = std::ranges::count_if(locks_, is_unused); unused > 0)
    into.push_back(hint("no live holder has ever been seen for the lock " +
                        std::ranges::find_if(locks_, is_unused)->first +
                        (unused > 1 ? " and " + std::to_string(unused - 1) + " more" : "") +
                        ": check the name, and that the application is running"));
  if (unevaluated_ > 0)
    into.push_back(gap(GapPart::scopes, GapReason::limit,
                       std::to_string(unevaluated_) +
                           " shards or replicated queues beyond the first 4,096 are checked "
                           "only for a missing leader: split the target into several"));
  if (failing_left_out_ > 0)
    into.push_back(gap(GapPart::scopes, GapReason::limit,
                       (omitted_ > 0 ? "at least " : "") + std::to_string(failing_left_out_) +
                           " failing shards, replicated queues or locks have no series because a target "
                           "exports at most 200: split the target into several"));
}

std::span<const MetricFamily* const> Scopes::families() {
  return kScopeFamilies;
}

}  // namespace qw::signals
