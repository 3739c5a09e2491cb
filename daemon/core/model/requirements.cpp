#include "daemon/core/model/requirements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/model/risk_names.hpp"

namespace qw {
namespace {

constexpr std::size_t kMaxStopNotes = 6;

std::string with_scope(const Requirement& requirement, const std::string& text) {
  if (requirement.scope.empty()) return text;
  if (requirement.more_scopes == 0) return fmt::format("{}: {}", requirement.scope, text);
  return fmt::format("{} and {} more: {}", requirement.scope, requirement.more_scopes, text);
}

std::string with_remedy(const Requirement& requirement, const std::string& text) {
  return requirement.remedy.empty() ? text : fmt::format("{}; {}", text, requirement.remedy);
}

/// A manager such as Patroni describes the same servers, so its failover and its risks apply to this target.
bool names_manager(const Requirement& requirement) {
  return requirement.store_system == "application";
}

/// The weights of the members that are left after a stop.
struct Remainder {
  std::uint64_t ready = 0, uncertain = 0, all = 0;
  std::vector<std::string_view> survivors, others;
};

class StopPrediction {
 public:
  StopPrediction(const Risks& cluster, const HostSet& hosts, std::span<const std::string> accepted)
      : cluster_(&cluster), hosts_(&hosts), accepted_(accepted) {
    for (const auto& [member, host] : cluster.hosts) {
      if (host.empty()) unlocated_.insert(member);
      if (!hosts.contains(host)) continue;
      stopped_.insert(member);
      stopped_hosts_.insert(host);
    }
    has_member_ = is_affected_ = !stopped_.empty() || (!unlocated_.empty() && !cluster.managed);
    if (!has_member_) unlocated_.clear();
    if (has_member_) stopped_.insert(cluster.terminating.begin(), cluster.terminating.end());
  }

  void check_members(const Requirement& requirement) {
    if (!applies(requirement)) return;
    const auto left = remainder_of(requirement);
    if (left.ready >= requirement.needed) return note_takeover(requirement, left);

    const bool is_certain =
        left.ready + left.uncertain < requirement.needed && !unlocated_.contains(requirement.trigger);
    // Members that are invisible although the cluster has no fault will stay invisible.
    const bool is_structural =
        left.all - (cluster_->settled && !is_certain ? left.uncertain : 0) < requirement.needed;
    std::string detail;
    if (!requirement.members.empty())
      detail = fmt::format("{} needed, {} would remain", requirement.needed, left.ready);
    if (!left.others.empty())
      detail += fmt::format("; {}: {}", is_certain ? "not in sync or unreachable" : "not verified",
                            name_some(left.others, 3));
    add_unmet(requirement, is_certain, is_structural, detail);
    if (is_certain && is_structural) note_weakness(requirement);
  }

  void check_store(const Requirement& requirement, const RisksByTarget& stores,
                   const WaiversByTarget& waivers) {
    if (!requirement.trigger.empty() && !may_stop(requirement.trigger)) return;
    const auto name = fmt::format("{} {}", requirement.store_system, requirement.store_target);
    const auto store = stores.find({requirement.store_system, requirement.store_target});
    if (store == stores.end() || !store->second) {
      is_affected_ = true;
      return add_unmet(requirement, false, false, "this daemon has no results for " + name);
    }

    auto others = stores;
    others.erase(store->first);  // ends a cycle
    const bool is_manager = names_manager(requirement);
    std::vector<std::string> accepted;
    if (is_manager && waivers.contains(store->first)) accepted = waivers.at(store->first);
    std::erase_if(accepted, std::not_fn(risk::is_named_in));
    const auto outcome = predict_stop(*store->second, *hosts_, others, accepted);
    is_affected_ = is_affected_ || outcome.has_value();
    if (outcome && outcome->answer != StopAnswer::yes) {
      const bool is_certain = outcome->answer == StopAnswer::no;
      add_unmet(requirement, is_certain, outcome->permanent, "it depends on " + name);
      // A store that is built for redundancy has its own alert.
      if (is_certain && outcome->permanent && outcome->weakness.empty()) note_weakness(requirement);
    } else if (has_member_ && is_manager && !outcome) {
      add_unmet(requirement, false, true, name + " has no member on this host");
    } else if (has_member_ && !is_manager && !is_working(*store->second)) {
      add_unmet(requirement, false, false, name + " may not be working");
    } else if (outcome && is_manager && outcome->failover) {
      notes_.push_back(name + " would fail over" + (outcome->may_lose_data ? ", which can lose writes" : ""));
      out_.failover = true;
      out_.may_lose_data = out_.may_lose_data || outcome->may_lose_data;
      out_.pause = std::max(out_.pause, outcome->pause);
    }
    if (outcome && outcome->accepted) note_accepted("a risk of " + name);
  }

  std::optional<StopOutcome> finish() {
    if (!is_affected_) return std::nullopt;
    if (out_.answer != StopAnswer::yes) return out_;
    std::set<std::string> seen;
    std::erase_if(notes_, [&seen](const std::string& note) { return !seen.insert(note).second; });
    if (!out_.accepted) notes_.insert(notes_.begin(), "no known obstacle");
    if (notes_.size() > kMaxStopNotes + 1) {
      notes_[kMaxStopNotes] = fmt::format("and {} more effects", notes_.size() - kMaxStopNotes);
      notes_.resize(kMaxStopNotes + 1);
    }
    if (out_.pause > Nanoseconds{})
      notes_.push_back("the failover may pause writes for about " + format_duration(*out_.pause));
    out_.reason = fmt::to_string(fmt::join(notes_, "; "));
    return out_;
  }

 private:
  bool may_stop(std::string_view member) const {
    return stopped_.contains(member) || unlocated_.contains(member);
  }

  bool applies(const Requirement& requirement) const {
    if (!requirement.trigger.empty()) return may_stop(requirement.trigger);
    if (requirement.members.empty()) return has_member_;
    return std::ranges::any_of(requirement.members, [this](const RequiredMember& member) {
      return member.readiness != Readiness::down && may_stop(member.member);
    });
  }

  /// A failover needs the store, even if none of the store's members stops.
  static bool is_working(const Risks& store) {
    return std::ranges::all_of(store.requirements, [](const Requirement& requirement) {
      if (requirement.if_unmet == IfUnmet::notice || !requirement.trigger.empty()) return true;
      std::uint64_t ready = 0;
      for (const auto& member : requirement.members)
        ready += member.readiness == Readiness::ready ? member.weight : 0;
      // Without members, it only states that the loss of a store's host cannot be predicted.
      const bool is_unsupported = requirement.members.empty() && !requirement.remedy.empty();
      return ready >= requirement.needed || is_unsupported;
    });
  }

  Remainder remainder_of(const Requirement& requirement) const {
    Remainder out;
    for (const auto& [member, readiness, weight] : requirement.members) {
      if (stopped_.contains(member)) continue;
      out.all += weight;
      if (readiness == Readiness::ready && !unlocated_.contains(member)) {
        out.ready += weight;
        out.survivors.push_back(member);
        continue;
      }
      if (readiness != Readiness::behind && readiness != Readiness::down) out.uncertain += weight;
      out.others.push_back(member);
    }
    return out;
  }

  /// Whether a fault may have caused the very harm that the missing evidence hides.
  bool may_hide_fault(const Requirement& requirement) const {
    if (requirement.members.empty()) return requirement.trigger.empty() && !cluster_->settled;
    return std::ranges::any_of(requirement.members, [this](const RequiredMember& member) {
      return (member.readiness == Readiness::behind || member.readiness == Readiness::down) &&
             !stopped_.contains(member.member);
    });
  }

  bool is_accepted(const std::string& scope, const std::string& suffix) const {
    return std::ranges::any_of(
        accepted_, [&](const std::string& waiver) { return waiver == suffix || waiver == scope + suffix; });
  }

  void note_accepted(const std::string& text) {
    out_.accepted = true;
    notes_.insert(notes_.begin(), "accepted: " + text);
  }

  void add_unmet(const Requirement& requirement, bool is_certain, bool is_structural,
                 const std::string& detail) {
    const bool is_harm = requirement.if_unmet == IfUnmet::harm;
    const bool is_hedged = !is_certain && requirement.if_unmet != IfUnmet::unknown;
    auto text = with_scope(requirement, (is_hedged ? "cannot rule out that " : "") + requirement.consequence);
    if (requirement.if_unmet == IfUnmet::notice) return notes_.push_back(text);
    if (is_harm && !detail.empty()) text += fmt::format(" ({})", detail);

    const auto answer = is_harm && is_certain ? StopAnswer::no : StopAnswer::unknown;
    const bool is_lasting = is_structural && (is_harm ? cluster_->settled || !requirement.redundant
                                                      : !requirement.remedy.empty());
    const bool is_permanent = is_lasting && (answer == StopAnswer::no || !may_hide_fault(requirement));
    const auto scope = requirement.more_scopes == 0 ? requirement.scope : "";
    const auto suffix = fmt::format(":{}{}", requirement.risk.empty() ? risk::kService : requirement.risk,
                                    answer == StopAnswer::no ? "" : risk::kUnverified);
    const bool has_waiver = is_permanent && !names_manager(requirement);
    if ((is_lasting && is_accepted(scope, "")) || (has_waiver && is_accepted(scope, suffix)))
      return note_accepted(text);

    if (std::pair(answer, is_permanent) <= std::pair(out_.answer, out_.permanent)) return;
    out_.answer = answer;
    out_.permanent = is_permanent;
    out_.waiver = has_waiver ? scope + suffix : "";
    // A remedy protects against the loss of one host, so it may already be in place if several stop.
    const bool has_remedy = is_permanent && is_certain && stopped_hosts_.size() <= 1;
    out_.reason = !is_harm || has_remedy ? with_remedy(requirement, text) : text;
  }

  void note_weakness(const Requirement& requirement) {
    if (requirement.if_unmet != IfUnmet::harm || !requirement.redundant || !out_.weakness.empty()) return;
    // The text becomes a label, so it leaves out the number of scopes.
    const auto* separator = requirement.more_scopes > 0 ? " and others: " : ": ";
    out_.weakness = (requirement.scope.empty() ? "" : requirement.scope + separator) +
                    with_remedy(requirement, requirement.consequence);
  }

  void note_takeover(const Requirement& requirement, const Remainder& left) {
    if (requirement.takeover == Takeover::none) return;
    const auto found = cluster_->leaders.find(requirement.scope);
    const auto* leader = found == cluster_->leaders.end() ? nullptr : &found->second;
    const bool is_lossy = requirement.takeover == Takeover::asynchronous;
    if (requirement.trigger.empty() && (leader != nullptr ? !may_stop(leader->member) : !is_lossy)) return;

    std::vector<std::string> successors(left.survivors.begin(), left.survivors.end());
    for (auto& name : successors) {
      if (is_lossy && leader != nullptr && leader->lag.contains(name))
        name += fmt::format(" (now {} behind)", leader->lag.at(name));
    }
    const auto text = fmt::format("{}{} would take over{}", successors.size() > 1 ? "one of " : "",
                                  name_some(successors, 3),
                                  is_lossy ? ", and writes that are not yet replicated would be lost" : "");
    notes_.insert(is_lossy ? notes_.begin() : notes_.end(), with_scope(requirement, text));
    out_.failover = true;
    out_.may_lose_data = out_.may_lose_data || is_lossy;
    out_.pause = std::max(out_.pause, requirement.pause ? requirement.pause : cluster_->failover_time);
  }

  const Risks* cluster_;
  const HostSet* hosts_;
  std::span<const std::string> accepted_;
  std::set<std::string_view> stopped_, unlocated_, stopped_hosts_;
  bool has_member_ = false;
  bool is_affected_ = false;  ///< also through a store
  std::vector<std::string> notes_;
  StopOutcome out_;
};

}  // namespace

void merge_requirements(std::vector<Requirement>& requirements) {
  std::vector<Requirement> merged;
  std::map<Requirement, std::size_t> positions;
  for (auto& requirement : requirements) {
    auto key = requirement;
    key.more_scopes = 0;
    const bool is_derived =
        std::ranges::count(key.members, Readiness::derived, &RequiredMember::readiness) > 0;
    if (!is_derived) key.scope.clear();
    const auto [entry, is_new] = positions.try_emplace(std::move(key), merged.size());
    if (is_new) {
      merged.push_back(std::move(requirement));
    } else if (auto& first = merged[entry->second]; first.scope != requirement.scope) {
      first.more_scopes += 1 + requirement.more_scopes;
    } else {
      first.more_scopes += requirement.more_scopes;
    }
  }
  requirements = std::move(merged);
}

bool is_valid_host(std::string_view text) {
  std::string name(text);
  if (std::ranges::count(name, ':') > 1) std::ranges::replace(name, ':', '0');  // an IPv6 address
  return is_node_name(name) && !name.starts_with('-');
}

bool is_cluster(std::string_view system) {
  constexpr std::array<std::string_view, 6> kOthers{"certificates", "clocks",    "dns",
                                                    "host",         "multipath", "nodes"};
  return std::ranges::count(kOthers, system) == 0;
}

RisksByTarget stores_of(std::span<const Requirement> requirements,
                        const std::function<std::shared_ptr<const Risks>(const TargetId&)>& find) {
  RisksByTarget out;
  std::vector<std::span<const Requirement>> pending{requirements};
  for (std::size_t i = 0; i < pending.size(); ++i) {
    for (const auto list = pending[i]; const auto& requirement : list) {
      if (requirement.store_target.empty()) continue;
      const TargetId id{requirement.store_system, requirement.store_target};
      const auto store = find(id);
      if (store && out.emplace(id, store).second) pending.emplace_back(store->requirements);
    }
  }
  return out;
}

std::optional<StopOutcome> predict_stop(const Risks& cluster, const HostSet& hosts,
                                        const RisksByTarget& stores, std::span<const std::string> accepted,
                                        const WaiversByTarget& of_stores) {
  StopPrediction prediction(cluster, hosts, accepted);
  for (const auto& requirement : cluster.requirements) {
    if (requirement.store_target.empty()) {
      prediction.check_members(requirement);
    } else {
      prediction.check_store(requirement, stores, of_stores);
    }
  }
  return prediction.finish();
}

}  // namespace qw
