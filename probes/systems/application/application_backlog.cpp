#include "probes/systems/application/application_backlog.hpp"

#include "probes/systems/application/selected_values.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;
using QueueAndGroup = std::pair<std::string, std::string>;

constexpr std::string_view kUnnamedQueue = "default";

/// An instance that fails `only_if` may report stale values. A condition with a "*" is about scopes instead.
bool has_current_values(const ApplicationOptions& options, const InstanceState& state) {
  return !state.parts.empty() &&
         (options.selectors[Part::only_if].stars() > 0 || state.meets_only_if(options, ""));
}

/// The keys of all queues for which a selector found something.
std::set<std::string_view> queue_keys(const ApplicationOptions& options, const InstanceState& state) {
  std::set<std::string_view> keys;
  for (const auto part : {Part::pending, Part::age, Part::consumed, Part::produced}) {
    if (options.selectors[part].stars() != options.queue_selector().stars()) continue;
    for (const auto& [key, value] : state.parts[part]) keys.insert(key);
  }
  return keys;
}

/// Nullopt if a selector for a name finds nothing.
std::optional<QueueAndGroup> name_queue(const ApplicationOptions& options, SelectedNumbers& values,
                                        std::string_view key) {
  const auto separator = key.find(wire::kKeySeparator);
  std::optional queue = key.substr(0, separator);
  std::optional group = separator == std::string_view::npos ? std::string_view() : key.substr(separator + 1);
  const auto& group_selector = options.selectors[Part::group];
  if (!group_selector.empty()) group = values.text(Part::group, key);
  // The only "*" lists the groups of one queue.
  if (group_selector.stars() == 1 && separator == std::string_view::npos) queue = std::string_view();
  if (!options.selectors[Part::queue].empty()) queue = values.text(Part::queue, key);
  if (!queue || !group) return std::nullopt;
  return QueueAndGroup(queue->empty() ? kUnnamedQueue : *queue, *group);
}

void measure_queue(const ApplicationOptions& options, SelectedNumbers& values, std::string_view key,
                   Backlog& backlog) {
  auto waiting = values.count(Part::pending, key);
  backlog.added = values.count(Part::produced, key);
  backlog.done = values.count(Part::consumed, key);
  backlog.consumers = values.count(Part::consumers, key);
  // Beside `count`, the two may be counters that started at different times.
  if (options.selectors[Part::pending].empty() && backlog.added && backlog.done) {
    if (*backlog.added >= *backlog.done) {
      waiting = *backlog.added - *backlog.done;
    } else {
      values.add_gap(Part::consumed, key, GapReason::unreadable, "is ahead of 'produced'",
                     "select positions in the same log, or add 'count'");
    }
  }
  // An empty queue has no oldest message.
  if (waiting != 0U) backlog.oldest = values.duration(Part::age, key, options.age_unit);

  if (waiting) {
    backlog.waiting = *waiting;
  } else if (backlog.oldest) {
    backlog.waiting = *backlog.oldest > Nanoseconds{} ? 1 : 0;
    backlog.counted = false;
  } else {
    backlog.state = QueueState::unmeasured;
  }
}

/// The leader has the most recent values.
const Answer<InstanceState>* choose_source(const ApplicationOptions& options,
                                           std::span<const Answer<InstanceState>* const> answers,
                                           const Facts& facts) {
  const auto rank = [&](const Answer<InstanceState>* answer) {
    const bool leads = std::ranges::any_of(facts.claims, [answer](const LeadershipClaim& claim) {
      return claim.claim == Claim::leader && claim.member == answer->member;
    });
    return std::tuple(has_current_values(options, answer->state),
                      answer->state.has_value(Part::pending, Part::produced), leads);
  };
  return answers.empty() ? nullptr : *std::ranges::max_element(answers, {}, rank);
}

}  // namespace

ApplicationBacklog::ApplicationBacklog(const ProbeContext& context, const ApplicationOptions& options)
    : options_(&options),
      known_(context.memory.keep_each<KnownQueues>(options.shares_queues ? std::vector<std::string>(1)
                                                                         : options.access.member_names())),
      history_(context) {}

void ApplicationBacklog::add_backlogs(std::span<const Answer<InstanceState>* const> answers, WallTime now,
                                      Facts& into) {
  if (options_->shares_queues) {
    add_member(choose_source(*options_, answers, into), *known_.at(""), into);
  } else {
    for (const auto* answer : answers) add_member(answer, *known_.at(answer->member), into);
    for (const auto& failure : into.unanswered) add_member(nullptr, *known_.at(failure.member), into);
  }
  history_.update(into, now);
}

void ApplicationBacklog::add_member(const Answer<InstanceState>* answer, KnownQueues& known,
                                    Facts& into) const {
  const auto& options = *options_;
  std::set<QueueAndGroup> listed;
  bool is_complete = false;
  if (answer != nullptr && has_current_values(options, answer->state)) {
    const auto& state = answer->state;
    SelectedNumbers values(options, *answer, GapPart::queues, into);
    const auto keys = queue_keys(options, state);
    is_complete = !keys.empty() && state.failures.lower_bound(Part::pending) == state.failures.end();
    if (keys.empty()) {
      for (const auto part : {Part::pending, Part::age, Part::consumed, Part::produced})
        values.text(part, "");
    }

    const bool names_member = !options.shares_queues && (options.access.found || known_.size() > 1);
    for (const auto key : keys) {
      const auto names = name_queue(options, values, key);
      is_complete = is_complete && names;
      if (!names || !options.monitored_queues.wants(names->first)) continue;
      const auto& [queue, group] = *names;
      Backlog backlog{.topic = names_member ? queue + "@" + answer->member : queue,
                      .group = group,
                      .member = answer->member,
                      .asked = answer->times};
      if (!listed.emplace(backlog.topic, group).second) {
        const auto part = options.selectors[Part::queue].empty() ? Part::group : Part::queue;
        values.add_gap(part, queue, GapReason::unreadable, "finds the same name twice",
                       "select names that are unique");
        continue;
      }
      if (!options.queues.worked.wants(queue) || (!group.empty() && !options.queues.worked.wants(group))) {
        backlog.use = QueueUse::parking;
        backlog.basis = UseBasis::listed;
      }
      // Each member may count from its own start.
      backlog.lineage = answer->member;
      backlog.is_discovered = options.queue_selector().stars() > 0;
      measure_queue(options, values, key, backlog);
      into.backlogs.push_back(std::move(backlog));
    }
  }

  for (const auto& names : known.names) {
    if (is_complete || listed.size() >= wire::kMaxSelected) break;
    if (listed.insert(names).second)
      into.backlogs.push_back({.topic = names.first, .group = names.second, .state = QueueState::unmeasured});
  }
  known.names = std::move(listed);
}

}  // namespace qw::probes
