#include "daemon/alerting/causes/sharing.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/observation_text.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::causes {
namespace {

/// A daemon's newest observation is from its latest round, so it would have renewed a failure that still
/// holds.
constexpr Nanoseconds kSupersededAfter = std::chrono::seconds(15);
/// One fetch may fail.
constexpr Nanoseconds kKeptWithoutFetch = std::chrono::seconds(15);
/// Two witnesses tell a host from a path, and the third is a spare.
constexpr unsigned kMaxWitnesses = 3;
/// For the inference, whatever the number of peers.
constexpr std::size_t kMaxPeerObservations = 2000;

bool is_probe_step(Step step) {
  return step == Step::connect || step == Step::request || step == Step::probe || step == Step::echo;
}

/// Observations with the same key replace each other.
std::string key_of(const Observation& observation) {
  // A daemon reports these beside another result of the same probe, such as a refusal or packet loss.
  const bool is_additional =
      observation.outcome == Outcome::slow || (observation.step == Step::connect && !observation.failed());
  std::string key;
  for (const auto* field : {&observation.origin, &observation.reporter, &observation.system,
                            &observation.target, &observation.member})
    key.append(*field).push_back('\t');
  key.push_back(
      static_cast<char>(is_probe_step(observation.step) && !is_additional ? Step::probe : observation.step));
  if (observation.step == Step::lead) key += observation.detail;
  return key;
}

/// These concern only the daemon that made them. Each daemon finds a wrong clock by itself.
bool is_private(const Observation& observation) {
  return observation.step == Step::resolve || observation.step == Step::login ||
         observation.step == Step::clock;
}

bool needs_attention(const Observation& observation) {
  return observation.failed() || observation.step == Step::lead;
}

std::uint64_t fingerprint_of_failures(const Observations& observations) {
  std::uint64_t sum = 0;
  for (const auto& observation : observations) {
    if (needs_attention(observation))
      sum += stable_hash(observation.origin + observation.reporter + observation.member) +
             std::to_underlying(observation.outcome);
  }
  return sum;
}

/// Lets only a few observations of each group pass.
class Quota {
 public:
  bool admits(int group, std::string_view name, const Observation& observation) {
    return ++counts_[{group, name, observation.step, observation.outcome, observation.reporter.empty()}] <=
           kMaxWitnesses;
  }

 private:
  std::map<std::tuple<int, std::string_view, Step, Outcome, bool>, unsigned> counts_;
};

/// Failures first. Every daemon prefers the same witnesses, so that these reach the whole mesh.
std::vector<const Observation*> in_order_of_preference(std::span<const Observation* const> observations) {
  struct Ranked {
    std::uint64_t rank;
    const Observation* observation;
  };
  std::vector<Ranked> ranked;
  for (const auto* observation : observations) {
    if (is_private(*observation)) continue;
    const auto witness =
        stable_hash(observation->reporter.empty() ? observation->observer : observation->reporter) >> 1U;
    ranked.push_back({.rank = needs_attention(*observation) ? witness : witness | 1ULL << 63U,
                      .observation = observation});
  }
  std::ranges::sort(ranked, [](const Ranked& a, const Ranked& b) {
    if (a.rank != b.rank) return a.rank < b.rank;
    if (const int order = a.observation->member.compare(b.observation->member); order != 0) return order < 0;
    if (a.observation->step != b.observation->step) return a.observation->step < b.observation->step;
    return a.observation->outcome != b.observation->outcome ? a.observation->outcome < b.observation->outcome
                                                            : a.observation->at > b.observation->at;
  });
  std::vector<const Observation*> ordered;
  ordered.reserve(ranked.size());
  for (const auto& [rank, observation] : ranked) ordered.push_back(observation);
  return ordered;
}

/// Several daemons may have the same report of a member.
bool is_repeat(const Observation& observation, const Observation& other) {
  return observation.step == other.step && observation.outcome == other.outcome &&
         observation.member == other.member && observation.observer == other.observer &&
         observation.reporter == other.reporter && observation.detail == other.detail;
}

/// Decides what is worth passing on. It must see the failures first.
class Relevance {
 public:
  bool admits(const Observation& observation) {
    if (!needs_attention(observation)) return admits_success(observation);
    if (!quota_.admits(0, observation.member, observation)) return false;
    if (observation.failed()) {
      hosts_.insert({observation.observer, observation.host});
      members_.insert(observation.member);
      paths_.insert(std::minmax<std::string_view>({observation.observer, observation.host}));
    }
    return true;
  }

 private:
  bool admits_success(const Observation& observation) {
    if (observation.origin.empty() && observation.step == Step::echo) return true;
    const bool is_remote = observation.observer != observation.host;
    const bool from_suspect = is_remote && hosts_.contains(observation.observer);
    const bool to_suspect = is_remote && hosts_.contains(observation.host);
    return (from_suspect && to_suspect &&
            paths_.contains(std::minmax<std::string_view>({observation.observer, observation.host}))) ||
           (members_.contains(observation.member) && quota_.admits(1, observation.member, observation)) ||
           (to_suspect && quota_.admits(2, observation.host, observation)) ||
           (from_suspect && quota_.admits(3, observation.observer, observation));
  }

  Quota quota_;
  std::set<std::string_view> hosts_, members_;
  std::set<std::pair<std::string_view, std::string_view>> paths_;
};

}  // namespace

Observations newest_observations(Observations observations) {
  std::unordered_map<std::string, SteadyTime> newest;   // by origin
  std::unordered_map<std::string, std::size_t> places;  // by key
  Observations out;
  for (auto& observation : observations) {
    auto& at = newest.try_emplace(observation.origin, observation.at).first->second;
    at = std::max(at, observation.at);
    const auto [place, is_new] = places.try_emplace(key_of(observation), out.size());
    if (is_new) {
      out.push_back(std::move(observation));
    } else if (observation.at > out[place->second].at) {
      out[place->second] = std::move(observation);
    }
  }
  std::erase_if(out, [&newest](const Observation& observation) {
    return needs_attention(observation) && newest.at(observation.origin) - observation.at > kSupersededAfter;
  });
  return out;
}

bool PeerObservations::update(const Round& round) {
  const auto known = by_target_.find(round.target);
  if (known == by_target_.end() && round.facts->observations.empty()) return false;

  Observations all;
  all.reserve(round.facts->observations.size() + (known == by_target_.end() ? 0 : known->second.size()));
  for (const auto& observation : round.facts->observations) {
    if (observation.origin.empty() || is_private(observation)) continue;
    auto& added = all.emplace_back(observation);
    // A daemon that does not know its own host is named by its address in the mesh.
    for (auto* const host : {&added.origin, &added.observer})
      *host = std::string(machine_of(round.tuning.get(), *host));
    if (added.origin.empty() || added.observer.empty()) all.pop_back();
  }

  std::uint64_t before = 0;
  if (known != by_target_.end()) {
    before = fingerprint_of_failures(known->second);
    for (auto& observation : known->second) {
      if (round.finished - observation.at <= kKeptWithoutFetch) all.push_back(std::move(observation));
    }
    by_target_.erase(known);
  }

  all = newest_observations(std::move(all));
  if (all.size() > kMaxPeerObservations) {
    std::ranges::partition(all, needs_attention);
    all.resize(kMaxPeerObservations);
  }

  const bool changed = fingerprint_of_failures(all) != before;
  if (!all.empty()) by_target_[round.target] = std::move(all);
  return changed;
}

Observations PeerObservations::current(std::string_view own, SteadyTime now) const {
  Observations out;
  for (const auto& [target, observations] : by_target_) {
    std::ranges::copy_if(observations, std::back_inserter(out), [&](const Observation& observation) {
      // Another daemon on the same node may be the one that has the `host` target.
      return (observation.origin != own || observation.system == kHostSystem) &&
             now - observation.at <= kOldestShared;
    });
  }
  return out;
}

bool PeerObservations::has_failures() const {
  return std::ranges::any_of(
      by_target_, [](const auto& entry) { return std::ranges::any_of(entry.second, needs_attention); });
}

Observations select_shared(std::span<const Observation* const> observations) {
  // Own failures, own successes, relayed failures and relayed successes.
  std::array<std::vector<const Observation*>, 4> classes;
  Relevance relevance;
  const Observation* previous = nullptr;
  std::size_t count = 0;
  for (const auto* observation : in_order_of_preference(observations)) {
    const auto* const before = std::exchange(previous, observation);
    if ((before != nullptr && is_repeat(*before, *observation)) || !relevance.admits(*observation)) continue;
    classes.at((observation->origin.empty() ? 0U : 2U) + (needs_attention(*observation) ? 0U : 1U))
        .push_back(observation);
    ++count;
  }
  // The classes take turns, so that a flood in one of them does not displace the others.
  count = std::min(count, kMaxSharedObservations);
  Observations out;
  out.reserve(count);
  for (std::size_t turn = 0; out.size() < count; ++turn) {
    for (const auto& list : classes) {
      if (turn < list.size() && out.size() < count) out.push_back(*list[turn]);
    }
  }
  return out;
}

}  // namespace qw::causes
