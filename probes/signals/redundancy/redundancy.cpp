#include "probes/signals/redundancy/redundancy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/managed_services.hpp"
#include "daemon/core/model/risk_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kStopRisk{"quorumwatch_stop_risk", MetricType::gauge,
                                 "What stopping the host would do to the cluster: 0 if no obstacle is known, "
                                 "1 if the result is unknown, 2 if "
                                 "it would cause an outage or lose data. Updated every 15 seconds; use "
                                 "ok-to-stop as the gate for maintenance.",
                                 "host"};
constexpr MetricFamily kSinglePoint{
    "quorumwatch_single_point_of_failure", MetricType::gauge,
    "1 if a cluster that is built for redundancy would not survive the loss of the host, even with all "
    "members "
    "healthy. reason has the consequence and the remedy. At most 10 series for each target.",
    "host reason"};
constexpr const MetricFamily* kRedundancyFamilies[] = {&kStopRisk, &kSinglePoint};

constexpr Nanoseconds kRiskInterval = std::chrono::seconds(15);
constexpr std::size_t kMaxWeakHosts = 10, kMaxWeaknessBytes = 400;
/// Holders renew after about half of the TTL, and the rest should allow for ten round trips.
constexpr int kRoundTripsPerTtl = 20;

Requirement unpredictable(std::string reason, std::string remedy = {}) {
  return {.if_unmet = IfUnmet::unknown, .consequence = std::move(reason), .remedy = std::move(remedy)};
}

/// Whether the probe could not state which members the cluster needs.
bool lacks_member_list(const Facts& facts) {
  return std::ranges::all_of(facts.requirements, [](const Requirement& requirement) {
    return requirement.if_unmet == IfUnmet::unknown && requirement.members.empty();
  });
}

/// Whether the cluster may have voters besides the `known` members.
bool may_have_other_voters(const Facts& facts, std::size_t known) {
  std::size_t counted = 0;
  for (const auto& membership : facts.memberships)
    counted = std::max<std::size_t>(counted, membership.voters);
  for (const auto& view : facts.views) counted = std::max<std::size_t>(counted, view.nodes.value_or(0));
  const bool lacks_voters = std::ranges::any_of(facts.requirements, [](const Requirement& requirement) {
    return requirement.risk == risk::kQuorum && requirement.members.empty() && requirement.trigger.empty();
  });
  return counted == 0 ? lacks_voters : counted > known && (lacks_voters || lacks_member_list(facts));
}

bool has_only_managed_endpoints(const Risks& risks) {
  bool found = false;
  for (const auto& [member, host] : risks.hosts) {
    if (host.empty()) continue;
    if (!is_managed_endpoint(member)) return false;
    found = true;
  }
  return found;
}

void locate_members(const Round& round, Risks& into) {
  const auto& facts = *round.facts;
  const auto add = [&](const std::string& member, bool is_probed) {
    if (member.empty() || into.hosts.contains(member)) return;
    // Without a port, a name that only other members report may be a node ID.
    const bool is_address = is_probed || host_of(member) != member;
    const auto host = is_address ? machine_of(round.tuning.get(), member) : "";
    into.hosts.emplace(member, member.starts_with('/') || member.starts_with("unix:") ? "localhost" : host);
  };
  for (const auto& response : facts.responded) add(response.member, true);
  for (const auto& failure : facts.unanswered) add(failure.member, true);
  for (const auto& requirement : facts.requirements) {
    add(requirement.trigger, false);
    for (const auto& required : requirement.members) add(required.member, false);
  }
  if (facts.requirements.empty()) {
    for (const auto& member : members_in(facts)) add(member, true);
    for (const auto& view : facts.views) {
      for (const auto& peer : view.peers) add(peer.address, true);
    }
  }
  if (into.hosts.empty() || may_have_other_voters(facts, into.hosts.size())) into.hosts.emplace("", "");
  into.managed = facts.traits.managed_service || has_only_managed_endpoints(into);

  // Discovery leaves out a Pod as soon as it starts to terminate, while its peers still count on it.
  std::set<std::string_view> with_pod;
  for (const auto& pod : facts.traits.pods) {
    with_pod.insert(pod.member);
    if (pod.overdue) into.terminating.insert(pod.member);
  }
  for (auto& [member, host] : into.hosts) {
    if (with_pod.empty() || with_pod.contains(member) || host.empty()) continue;
    host.clear();
    into.settled = false;
  }
}

/// A name in a Kubernetes Service does not show which node the Pod runs on.
void unlocate_services(Risks& into) {
  bool found = false;
  for (auto& [member, host] : into.hosts) {
    if (!(host + ".").contains(".svc.") || host.starts_with("kubernetes.default.")) continue;
    host.clear();
    found = true;
  }
  if (!found) return;
  auto unknown = unpredictable("the nodes of its Pods are unknown", "use Pod discovery instead of DNS names");
  unknown.risk = risk::kPlacement;
  into.requirements.insert(into.requirements.begin(), std::move(unknown));
}

void add_short_ttls(const Facts& facts, std::vector<RiskySetting>& into) {
  if (facts.grants.empty() || facts.round_trips.empty()) return;
  // The median, because a single slow member or request is not a property of the network.
  std::vector<Nanoseconds> times;
  for (const auto& trip : facts.round_trips) times.push_back(trip.value);
  std::ranges::sort(times);
  const auto least = times[(times.size() - 1) / 2] * kRoundTripsPerTtl;

  std::set<std::string_view> locks;
  for (const auto& grant : facts.grants) {
    if (grant.ttl && *grant.ttl < least && !grant.holder.empty()) locks.insert(grant.scope);
  }
  if (locks.empty()) return;
  into.push_back(
      {"lock TTL", fmt::format("the TTL of {} is less than {} round trips from this host, so a lock can "
                               "expire while its holder still works; raise the TTL above {}",
                               name_some(locks, 3), kRoundTripsPerTtl, spoken_duration(seconds(least)))});
}

}  // namespace

std::span<const MetricFamily* const> Redundancy::families() {
  return kRedundancyFamilies;
}

std::shared_ptr<const Risks> Redundancy::observe(const Round& round, const RisksByTarget& stores) {
  const auto& facts = *round.facts;
  const bool follows_listing = std::exchange(listed_last_round_, facts.traits.lists_risks);
  if (std::exchange(unreachable_, facts.unanswered.size()) != facts.unanswered.size()) due_ = {};
  if (!facts.traits.lists_risks && (round.success || !risks_)) return risks_;
  // The first listing has no earlier positions to compare with.
  due_ = round.success && risks_ ? round.started + kRiskInterval : SteadyTime();

  Risks next;
  // Only two successive rounds show that a replica keeps up now.
  if (follows_listing || !round.success) next.as_of = round.started;
  next.settings = facts.risky_settings;
  next.failover_time = facts.traits.failover_time;
  add_short_ttls(facts, next.settings);
  if (is_cluster(round.target.system)) {
    locate_members(round, next);
    add_requirements(round, next);
    // A cluster that has never responded may have members besides the listed ones.
    if (!risks_ && !round.success) next.hosts.emplace("", "");
    // During a fault, a round may not name the members that the cluster itself had reported.
    if (risks_ && (!round.success || (!next.settled && lacks_member_list(facts))))
      next.hosts.insert(risks_->hosts.begin(), risks_->hosts.end());
    unlocate_services(next);
    predict_each_host(stores, next);
  }
  risks_ = std::make_shared<const Risks>(std::move(next));
  return risks_;
}

void Redundancy::add_requirements(const Round& round, Risks& into) {
  const auto& facts = *round.facts;
  const MemberReadiness readiness(facts);
  into.settled = into.settled && round.success && facts.unanswered.empty() && into.terminating.empty() &&
                 std::ranges::count(facts.positions, Link::down, &ReplicaPosition::link) == 0;
  if (!round.success) return into.requirements.push_back(unpredictable("all members are unreachable"));

  std::set<std::string> leaderless;
  if (facts.requirements.empty() && readiness.lacks_leader("")) leaderless.emplace();
  into.requirements = facts.requirements;
  for (auto& requirement : into.requirements) {
    into.as_of = std::min(into.as_of, requirement.as_of.value_or(into.as_of));
    if (readiness.lacks_leader(requirement.scope)) leaderless.insert(requirement.scope);
    for (auto& member : requirement.members)
      member.readiness = readiness.of(member, requirement.scope, earlier_);
  }
  if (!leaderless.empty()) {
    into.settled = false;
    auto election = unpredictable("no single leader is reachable");
    election.scope = *leaderless.begin();
    into.requirements.insert(into.requirements.begin(), std::move(election));
  } else if (into.requirements.empty()) {
    into.requirements.push_back(unpredictable("the probe does not report which members this cluster needs",
                                              into.settled ? "check with the system's own tools" : ""));
  }
  into.leaders = readiness.leaders();
  earlier_ = readiness.leader_positions();
}

void Redundancy::predict_each_host(const RisksByTarget& stores, Risks& into) {
  HostSet hosts;
  for (const auto& [member, host] : into.hosts) hosts.insert(host);
  hosts.erase("");
  const bool is_spread = hosts.size() > 1;
  for (const auto& [id, store] : stores) {
    for (const auto& [host, outcome] : store->by_host) hosts.insert(host);
  }

  // A fault has its own alert, and neither starts nor ends a weakness of the design.
  if (into.settled) weaknesses_.clear();
  for (const auto& host : hosts) {
    auto outcome = predict_stop(into, {host}, stores);
    if (!outcome) continue;
    if (into.settled && is_spread && !outcome->weakness.empty() && weaknesses_.size() < kMaxWeakHosts)
      weaknesses_.emplace(host, shorten(outcome->weakness, kMaxWeaknessBytes));
    into.by_host.emplace(host, std::move(*outcome));
  }
}

void Redundancy::report(Samples& out) const {
  if (!risks_) return;
  for (const auto& [host, outcome] : risks_->by_host)
    out.add(kStopRisk, std::to_underlying(outcome.answer), {{"host", host}});
  for (const auto& [host, reason] : weaknesses_)
    out.add(kSinglePoint, 1, {{"host", host}, {"reason", reason}});
}

}  // namespace qw::signals
