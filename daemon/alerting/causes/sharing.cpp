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
std::string key_of(const Observation& one) {
  // A daemon reports these beside another result of the same probe, such as a refusal or packet loss.
  const bool is_additional = one.outcome == Outcome::slow || (one.step == Step::connect && !one.failed());
  std::string key;
  for (const auto* field : {&one.origin, &one.reporter, &one.system, &one.target, &one.member})
    key.append(*field).push_back('\t');
  key.push_back(static_cast<char>(is_probe_step(one.step) && !is_additional ? Step::probe : one.step));
  if (one.step == Step::lead) key += one.detail;
  return key;
}

/// These concern only the daemon that made them. Each daemon finds a wrong clock by itself.
bool is_private(const Observation& one) {
  return one.step == Step::resolve || one.step == Step::login || one.step == Step::clock;
}

bool needs_attention(const Observation& one) {
  return one.failed() || one.step == Step::lead;
}

std::uint64_t fingerprint_of_failures(const Observations& observations) {
  std::uint64_t sum = 0;
  for (const auto& one : observations) {
    if (needs_attention(one))
      sum += stable_hash(one.origin + one.reporter + one.member) + std::to_underlying(one.outcome);
  }
  return sum;
}

/// Lets only a few observations of each group pass.
class Quota {
 public:
  bool admits(int group, std::string_view name, const Observation& one) {
    return ++counts_[{group, name, one.step, one.outcome, one.reporter.empty()}] <= kMaxWitnesses;
  }

 private:
  std::map<std::tuple<int, std::string_view, Step, Outcome, bool>, unsigned> counts_;
};

/// Failures first. Every daemon prefers the same witnesses, so that these reach the whole mesh.
std::vector<const Observation*> in_order_of_preference(std::span<const Observation* const> observations) {
  struct Ranked {
    std::uint64_t rank;
    const Observation* one;
  };
  std::vector<Ranked> ranked;
  for (const auto* one : observations) {
    if (is_private(*one)) continue;
    const auto witness = stable_hash(one->reporter.empty() ? one->observer : one->reporter) >> 1U;
    ranked.push_back({.rank = needs_attention(*one) ? witness : witness | 1ULL << 63U, .one = one});
  }
  std::ranges::sort(ranked, [](const Ranked& a, const Ranked& b) {
    if (a.rank != b.rank) return a.rank < b.rank;
    if (const int order = a.one->member.compare(b.one->member); order != 0) return order < 0;
    if (a.one->step != b.one->step) return a.one->step < b.one->step;
    return a.one->outcome != b.one->outcome ? a.one->outcome < b.one->outcome : a.one->at > b.one->at;
  });
  std::vector<const Observation*> ordered;
  ordered.reserve(ranked.size());
  for (const auto& [rank, one] : ranked) ordered.push_back(one);
  return ordered;
}

/// Several daemons may have the same report of a member.
bool is_repeat(const Observation& one, const Observation& other) {
  return one.step == other.step && one.outcome == other.outcome && one.member == other.member &&
         one.observer == other.observer && one.reporter == other.reporter && one.detail == other.detail;
}

/// Decides what is worth passing on. It must see the failures first.
class Relevance {
 public:
  bool admits(const Observation& one) {
    if (!needs_attention(one)) return admits_success(one);
    if (!quota_.admits(0, one.member, one)) return false;
    if (one.failed()) {
      hosts_.insert({one.observer, one.host});
      members_.insert(one.member);
      paths_.insert(std::minmax<std::string_view>({one.observer, one.host}));
    }
    return true;
  }

 private:
  bool admits_success(const Observation& one) {
    if (one.origin.empty() && one.step == Step::echo) return true;
    const bool is_remote = one.observer != one.host;
    const bool from_suspect = is_remote && hosts_.contains(one.observer);
    const bool to_suspect = is_remote && hosts_.contains(one.host);
    return (from_suspect && to_suspect &&
            paths_.contains(std::minmax<std::string_view>({one.observer, one.host}))) ||
           (members_.contains(one.member) && quota_.admits(1, one.member, one)) ||
           (to_suspect && quota_.admits(2, one.host, one)) ||
           (from_suspect && quota_.admits(3, one.observer, one));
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
  for (auto& one : observations) {
    auto& at = newest.try_emplace(one.origin, one.at).first->second;
    at = std::max(at, one.at);
    const auto [place, is_new] = places.try_emplace(key_of(one), out.size());
    if (is_new) {
      out.push_back(std::move(one));
    } else if (one.at > out[place->second].at) {
      out[place->second] = std::move(one);
    }
  }
  std::erase_if(out, [&newest](const Observation& one) {
    return needs_attention(one) && newest.at(one.origin) - one.at > kSupersededAfter;
  });
  return out;
}

bool PeerObservations::update(const Round& round) {
  const auto known = by_target_.find(round.target);
  if (known == by_target_.end() && round.facts->observations.empty()) return false;
  Observations all;
  all.reserve(round.facts->observations.size() + (known == by_target_.end() ? 0 : known->second.size()));
  for (const auto& one : round.facts->observations) {
    if (one.origin.empty() || is_private(one)) continue;
    auto& added = all.emplace_back(one);
    // A daemon that does not know its own host is named by its address in the mesh.
    for (auto* const host : {&added.origin, &added.observer})
      *host = std::string(machine_of(round.tuning.get(), *host));
    if (added.origin.empty() || added.observer.empty()) all.pop_back();
  }
  std::uint64_t before = 0;
  if (known != by_target_.end()) {
    before = fingerprint_of_failures(known->second);
    for (auto& one : known->second) {
      if (round.finished - one.at <= kKeptWithoutFetch) all.push_back(std::move(one));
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
    std::ranges::copy_if(observations, std::back_inserter(out), [&](const Observation& one) {
      return one.origin != own && now - one.at <= kOldestShared;
    });
  }
  return out;
}

bool PeerObservations::has_failures() const {
  return std::ranges::any_of(
      by_target_, [](const auto& one) { return std::ranges::any_of(one.second, needs_attention); });
}

Observations select_shared(std::span<const Observation* const> observations) {
  // Own failures, own successes, relayed failures and relayed successes.
  std::array<std::vector<const Observation*>, 4> classes;
  Relevance relevance;
  const Observation* previous = nullptr;
  std::size_t count = 0;
  for (const auto* one : in_order_of_preference(observations)) {
    const auto* const before = std::exchange(previous, one);
    if ((before != nullptr && is_repeat(*before, *one)) || !relevance.admits(*one)) continue;
    classes.at((one->origin.empty() ? 0U : 2U) + (needs_attention(*one) ? 0U : 1U)).push_back(one);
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
