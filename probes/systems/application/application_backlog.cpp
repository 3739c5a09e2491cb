#include "probes/systems/application/application_backlog.hpp"

#include <fmt/format.h>

#include "probes/systems/application/job_states.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;
using QueueAndGroup = std::pair<std::string, std::string>;
using Answers = std::span<const Answer<InstanceState>* const>;

constexpr std::array kListingParts{Part::pending, Part::age, Part::consumed, Part::produced};
constexpr std::string_view kUnnamedQueue = "default";

/// An instance that fails `only_if` may report stale values. A condition with a "*" is about scopes or jobs.
bool has_current_values(const ApplicationOptions& options, const InstanceState& state) {
  return !state.parts.empty() &&
         (options.selectors[Part::only_if].stars() > 0 || state.meets_only_if(options, ""));
}

bool lists_queues(const ApplicationOptions& options, Part part) {
  return !options.selectors[part].empty() &&
         options.selectors[part].stars() == options.queue_selector().stars();
}

/// Whether the response has queues, or shows that there are none.
bool has_queue_listing(const ApplicationOptions& options, const InstanceState& state) {
  return has_current_values(options, state) && std::ranges::any_of(kListingParts, [&](Part part) {
           return lists_queues(options, part) && state.statuses[part].has_listing;
         });
}

/// The keys of all queues for which a selector found something.
std::set<std::string_view> queue_keys(const ApplicationOptions& options, const InstanceState& state) {
  std::set<std::string_view> keys;
  for (const auto part : kListingParts) {
    if (!lists_queues(options, part)) continue;
    for (const auto& [key, value] : state.parts[part]) keys.insert(key);
  }
  return keys;
}

/// Empty if the selector for the name finds nothing.
std::string find_queue_name(const ApplicationOptions& options, const SelectedNumbers& values,
                            std::string_view key) {
  if (!options.selectors[Part::queue].empty()) return values.find(Part::queue, {&key, 1});
  const bool lists_groups_only =
      options.selectors[Part::group].stars() == 1 && options.queue_selector().stars() == 1;
  const auto name = lists_groups_only ? "" : key.substr(0, key.find(wire::kKeySeparator));
  return std::string(name.empty() ? kUnnamedQueue : name);
}

/// Nullopt if a selector for a name finds nothing.
std::optional<QueueAndGroup> name_queue(const ApplicationOptions& options, SelectedNumbers& values,
                                        std::string_view key) {
  const auto separator = key.find(wire::kKeySeparator);
  std::optional group = std::string(separator == std::string_view::npos ? "" : key.substr(separator + 1));
  if (!options.selectors[Part::group].empty()) group = values.text(Part::group, {&key, 1});
  auto queue = find_queue_name(options, values, key);
  // This adds the gap.
  if (queue.empty()) values.text(Part::queue, {&key, 1});
  if (queue.empty() || !group) return std::nullopt;
  return QueueAndGroup(std::move(queue), std::move(*group));
}

/// The leaders that list queues. They have the most recent values, and a former leader may keep stale ones.
std::vector<const Answer<InstanceState>*> find_listing_leaders(const ApplicationOptions& options,
                                                               Answers answers, const Facts& facts) {
  std::vector<const Answer<InstanceState>*> leaders;
  for (const auto* answer : answers) {
    const bool leads = std::ranges::any_of(facts.claims, [answer](const LeadershipClaim& claim) {
      return claim.claim == Claim::leader && claim.member == answer->member;
    });
    const auto& state = answer->state;
    if (leads && has_queue_listing(options, state) &&
        (state.has_value(Part::pending, Part::produced) || queue_keys(options, state).empty()))
      leaders.push_back(answer);
  }
  return leaders;
}

}  // namespace

class ApplicationBacklog::Reader {
 public:
  Reader(const ApplicationOptions& options, const ProvenSelectors& proven, KnownQueues& known, Facts& into)
      : options_(options),
        proven_(proven),
        known_(known),
        into_(into),
        included_names_(options.monitored_queues.plain_names()),
        before_(std::exchange(known.by_name, {})) {}

  /// Adds the member's queues, except those that an earlier member listed.
  void read_member(const Answer<InstanceState>& answer, bool names_member, bool is_listed_anywhere) {
    const auto& state = answer.state;
    if (!has_current_values(options_, state)) return;
    SelectedNumbers values(options_, answer, proven_, GapPart::queues, into_);
    auto& listing = listings_[answer.member];
    listing.is_complete = values.check_selectors({Part::pending, Part::age, Part::consumed, Part::produced,
                                                  Part::consumers, Part::queue, Part::group});
    if (options_.tests_jobs_of(options_.queue_selector())) {
      values.check_selectors({Part::only_if});
      for (const auto& key : state.failed_jobs) listing.failed.insert(find_queue_name(options_, values, key));
    }
    if (!has_queue_listing(options_, state)) {
      listing.is_complete = listing.is_complete && check_empty_listing(values, listing, is_listed_anywhere);
      return;
    }

    std::map<QueueAndGroup, std::vector<std::string_view>> queues;
    for (const auto key : queue_keys(options_, state)) {
      auto names = name_queue(options_, values, key);
      listing.is_complete = listing.is_complete && names;
      if (names && options_.monitored_queues.wants(names->first)) queues[std::move(*names)].push_back(key);
    }
    for (const auto& [names, keys] : queues) {
      const auto& [queue, group] = names;
      Backlog backlog{.topic = names_member ? queue + "@" + answer.member : queue,
                      .group = group,
                      .member = answer.member,
                      .asked = answer.times};
      auto* const known = remember(backlog, queue, listing);
      if (known == nullptr) continue;
      if (!options_.queues.worked.wants(queue) || (!group.empty() && !options_.queues.worked.wants(group))) {
        backlog.use = QueueUse::parking;
        backlog.basis = UseBasis::listed;
      }
      // Each member may count from its own start.
      backlog.lineage = answer.member;
      backlog.is_discovered = !is_named(queue, group);
      if (are_jobs_running(options_, state, options_.queue_selector(), keys)) {
        measure_queue(values, keys, *known, listing, backlog);
      } else {
        backlog.state = QueueState::unmeasured;
      }
      into_.backlogs.push_back(std::move(backlog));
    }
  }

  /// Adds the known queues that no member listed, unless they were deleted. Only the members in `owners` can
  /// show that a queue is gone that they listed last.
  void add_unlisted(const std::set<std::string>& owners) {
    std::size_t kept = 0;
    bool has_gap = false;
    for (auto& [names, known] : before_) {
      if (is_deleted(known, owners) || ++kept > wire::kMaxSelected) continue;
      if (known.awaits_counters && !std::exchange(has_gap, true))
        into_.warnings.push_back(gap(
            GapPart::queues, GapReason::unreadable,
            fmt::format("the queue '{}' had a backlog, and vanished when the service seemed to restart: {}",
                        known.queue, kRestartAdvice),
            known.member));
      into_.backlogs.push_back(
          {.topic = names.first, .group = names.second, .state = QueueState::unmeasured});
      known_.by_name.emplace(names, std::move(known));
    }
  }

 private:
  static constexpr std::string_view kRestartAdvice =
      "counters that restart with their process need 'count'; if the queue was deleted or recreated, restart "
      "the daemon";

  /// What the response of one member shows about the queues that it omits.
  struct Listing {
    bool is_complete = false;
    bool has_known_queue = false;
    bool has_restarted = false;
    std::set<std::string> failed;  ///< queues whose job does not meet `only_if`, and may omit its values
  };

  /// Whether the target spells out the name. `queues.include` names only queues, and not their groups.
  bool is_named(const std::string& queue, const std::string& group) const {
    return options_.queue_selector().stars() == 0 ||
           (group.empty() && std::ranges::count(included_names_, queue) > 0);
  }

  /// Returns whether the member really has no queues. A broken exporter lists nothing too.
  bool check_empty_listing(SelectedNumbers& values, const Listing& listing, bool is_listed_anywhere) {
    const auto is_listing = [this](Part part) { return lists_queues(options_, part); };
    const auto first = *std::ranges::find_if(kListingParts, is_listing);
    if (values.is_confirmed_empty(first)) return true;
    // Without a "*", a member that had the queue is expected to keep it.
    const bool lost_only_queue =
        options_.selectors[first].stars() == 0 && !options_.shares_queues && !before_.empty();
    if (!listing.failed.empty() || (is_listed_anywhere && !lost_only_queue)) return false;
    for (const auto part : kListingParts) {
      if (is_listing(part)) values.add_missing_value(part, "");
    }
    return false;
  }

  /// Null if another member has listed the queue in this round.
  KnownQueue* remember(const Backlog& backlog, const std::string& queue, Listing& listing) {
    const QueueAndGroup names(backlog.topic, backlog.group);
    const auto [entry, is_new] =
        known_.by_name.try_emplace(names, KnownQueue{.queue = queue, .member = backlog.member});
    if (!is_new) return nullptr;
    if (const auto before = before_.extract(names); before && before.mapped().member == backlog.member) {
      entry->second.difference = before.mapped().difference;
      listing.has_known_queue = true;
    }
    return &entry->second;
  }

  void measure_queue(SelectedNumbers& values, SelectedNumbers::Keys keys, KnownQueue& known, Listing& listing,
                     Backlog& backlog) const {
    auto waiting = values.count(Part::pending, keys);
    backlog.added = values.count(Part::produced, keys);
    backlog.done = values.count(Part::consumed, keys);
    backlog.consumers = values.count(Part::consumers, keys);
    // Beside `count`, the two may be counters that started at different times.
    const bool subtracts = options_.selectors[Part::pending].empty() &&
                           !options_.selectors[Part::consumed].empty() && backlog.added;
    if (subtracts && known.difference.observe(*backlog.added, backlog.done)) listing.has_restarted = true;
    if (subtracts && backlog.done) {
      waiting = known.difference.waiting();
      if (known.difference.is_uncertain()) {
        backlog.counted = false;
        // The lower bound is less than the earlier backlog, which is no progress.
        backlog.evicts = true;
        values.add_gap(Part::produced, keys.front(), GapReason::unreadable, "restarted with a backlog",
                       kRestartAdvice);
      } else if (!waiting) {
        values.add_gap(Part::consumed, keys.front(), GapReason::unreadable, "is ahead of 'produced'",
                       "select positions in the same log, or add 'count'");
      }
    }
    // An empty queue has no oldest message.
    if (waiting != 0U) backlog.oldest = values.duration(Part::age, keys, options_.age_unit);

    if (waiting) {
      backlog.waiting = *waiting;
    } else if (backlog.oldest) {
      backlog.waiting = *backlog.oldest > Nanoseconds{} ? 1 : 0;
      backlog.counted = false;
    } else {
      backlog.state = QueueState::unmeasured;
    }
  }

  bool is_deleted(KnownQueue& known, const std::set<std::string>& owners) const {
    const auto own = listings_.find(known.member);
    if (own == listings_.end()) {
      const auto omits = [&known](const auto& entry) {
        return entry.second.is_complete && !entry.second.failed.contains(known.queue);
      };
      return !owners.contains(known.member) && std::ranges::any_of(listings_, omits);
    }
    const auto& listing = own->second;
    if (!listing.is_complete || listing.failed.contains(known.queue)) return false;
    // A client library lists a counter only after its first increase, so a restart hides idle queues.
    const bool may_have_restarted =
        listing.has_restarted ||
        (!listing.has_known_queue && !options_.vouches_for_listing(options_.queue_selector()));
    if (may_have_restarted && known.difference.at_most() > 0) known.awaits_counters = true;
    return !known.awaits_counters;
  }

  const ApplicationOptions& options_;
  const ProvenSelectors& proven_;
  KnownQueues& known_;
  Facts& into_;
  std::vector<std::string> included_names_;
  decltype(KnownQueues::by_name) before_;    ///< the known queues that have not been listed in this round
  std::map<std::string, Listing> listings_;  ///< by member
};

ApplicationBacklog::ApplicationBacklog(const ProbeContext& context, const ApplicationOptions& options)
    : options_(&options),
      known_(context.memory.keep_each<KnownQueues>(options.shares_queues ? std::vector<std::string>(1)
                                                                         : options.access.member_names())),
      history_(context) {}

void ApplicationBacklog::add_backlogs(Answers answers, const ProvenSelectors& proven, WallTime now,
                                      Facts& into) {
  const auto& options = *options_;
  const bool is_listed_anywhere = std::ranges::any_of(
      answers, [&options](const auto* answer) { return has_queue_listing(options, answer->state); });
  if (options.shares_queues) {
    Reader reader(options, proven, *known_.at(""), into);
    auto sources = find_listing_leaders(options, answers, into);
    std::set<std::string> owners;
    if (sources.empty()) {
      sources.assign(answers.begin(), answers.end());
      for (const auto* answer : answers) owners.insert(answer->member);
      for (const auto& failure : into.unanswered) owners.insert(failure.member);
      // A follower may name the queues without their values.
      const auto has_values = [](const auto* answer) {
        return answer->state.has_value(Part::pending, Part::produced);
      };
      if (std::ranges::any_of(sources, has_values))
        std::erase_if(sources, [&](const auto* answer) {
          return !answer->state.parts.empty() && !has_values(answer) &&
                 !queue_keys(options, answer->state).empty();
        });
    }
    for (const auto* source : sources)
      reader.read_member(*source, /*names_member=*/false, is_listed_anywhere);
    reader.add_unlisted(owners);
  } else {
    const bool names_member = options.access.found || known_.size() > 1;
    for (const auto* answer : answers) {
      Reader reader(options, proven, *known_.at(answer->member), into);
      reader.read_member(*answer, names_member, is_listed_anywhere);
      reader.add_unlisted({});
    }
    for (const auto& failure : into.unanswered)
      Reader(options, proven, *known_.at(failure.member), into).add_unlisted({});
  }
  history_.update(into, now);
}

}  // namespace qw::probes
