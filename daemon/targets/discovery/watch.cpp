#include "daemon/targets/discovery/watch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <iterator>
#include <utility>

namespace qw::members {
namespace {

/// Of addresses and of problems in one line of the log.
constexpr std::size_t kMaxNamed = 20;
constexpr std::size_t kMaxProblems = 4;
/// A rollout changes several Pods in quick succession, and each change of members reconnects a probe.
constexpr Nanoseconds kCollectChanges = std::chrono::milliseconds(250);

std::string join(const std::vector<std::string>& texts, std::size_t most, std::string_view between) {
  std::string out;
  for (std::size_t i = 0; i < texts.size() && i < most; ++i)
    out += fmt::format("{}{}", i ? between : "", texts[i]);
  if (texts.size() > most) out += fmt::format(" and {} more", texts.size() - most);
  return out;
}

std::vector<std::string> all_of(const config::Found& found) {
  std::vector<std::string> out;
  for (const auto& [key, addresses] : found) out.insert(out.end(), addresses.begin(), addresses.end());
  std::ranges::sort(out);
  return out;
}

std::vector<std::string> without(const std::vector<std::string>& all, const std::vector<std::string>& some) {
  std::vector<std::string> out;
  std::ranges::set_difference(all, some, std::back_inserter(out));
  return out;
}

std::string is_or_are(const std::vector<std::string>& texts, std::string_view what) {
  return fmt::format("{} {} {}", join(texts, kMaxNamed, ", "), texts.size() == 1 ? "is" : "are", what);
}

/// "orders-2 is now at 10.0.0.7 on node-b", for each Pod that has changed under the same name.
std::vector<std::string> describe_pods(const std::vector<Pod>& before, const std::vector<Pod>& now) {
  std::vector<std::string> out;
  for (const auto& pod : now) {
    const auto old = std::ranges::find(before, pod.name, &Pod::name);
    if (pod.overdue && (old == before.end() || !old->overdue)) {
      out.push_back(fmt::format("{} is still terminating after its grace period", pod.name));
    } else if (old == before.end() || *old == pod) {
      continue;
    } else if (pod.address.empty()) {
      out.push_back(fmt::format("{}: {}", pod.name, pod.no_address));
    } else {
      out.push_back(fmt::format("{} is now at {}{}{}", pod.name, pod.address, pod.node.empty() ? "" : " on ",
                                pod.node));
    }
  }
  return out;
}

/// "a, b and 3 more (c is new, d is gone)".
std::string describe_change(const std::vector<std::string>& all, const std::vector<std::string>& added,
                            const std::vector<std::string>& gone, const std::vector<std::string>& pods) {
  std::vector<std::string> changes;
  if (!added.empty()) changes.push_back(is_or_are(added, "new"));
  if (!gone.empty()) changes.push_back(is_or_are(gone, "gone"));
  if (!pods.empty()) changes.push_back(join(pods, kMaxNamed, ", "));
  const auto list = all.empty() ? "none" : join(all, kMaxNamed, ", ");
  return changes.empty() ? list : fmt::format("{} ({})", list, fmt::join(changes, ", "));
}

template <class Entry>
const Entry* find_by_id(const std::vector<Entry>& all, const TargetId& id) {
  const auto found = std::ranges::find(all, id, &Entry::id);
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

Task<std::shared_ptr<Targets>> Watch::prepare(config::Config& config) {
  const auto before = targets_;
  auto next = std::make_shared<Targets>();
  std::erase_if(config.targets, [](const config::TargetConfig& one) { return !one.group.empty(); });
  next->feeds = co_await feeds_.prepare(config, before->feeds);
  for (const auto& one : config.templates) {
    Template added{.id = {.system = one.common.system, .name = one.common.name}, .config = one};
    co_await expand(tools_, added, find_by_id(before->templates, added.id), next->feeds, told_.check,
                    config.targets);
    next->templates.push_back(std::move(added));
  }
  next->targets = targets_of(config, next->feeds, before->targets);
  const auto deadline = tools_.clock.steady() + kPatience;
  co_await look(tools_, next, deadline);
  for (auto& target : next->targets) {
    const auto at = std::ranges::find_if(config.targets, [&](const config::TargetConfig& one) {
      return one.common.system == target.id.system && one.common.name == target.id.name;
    });
    co_await plan(target, *at);
  }
  co_return next;
}

Task<void> Watch::plan(Target& target, config::TargetConfig& into) {
  target.failures = failures_of(target, tools_.clock);
  auto found = sum_up(target, tools_.clock.wall());
  auto plan = co_await plan_with(tools_.disk, target, found);
  if (!plan.problems.empty()) {
    target.failures.push_back({.text = plan.problems, .reason = reason::kConfig});
    // What it has now is right for it, where it has something.
    found = target.found.value_or(Discovered());
    plan = co_await plan_with(tools_.disk, target, found);
  }
  if (!plan.problems.empty()) {
    if (!target.plan) co_return;
    // The group's secrets are unreadable, which its template reports.
    target.failures.pop_back();
    plan = *target.plan;
  }
  if (!target.group.empty()) target.plan = std::make_shared<const config::FoundPlan>(plan);
  into.plan = std::move(plan.plan);
  into.ports = std::move(plan.ports);
  into.pods = std::move(plan.pods);
  into.members_fingerprint = fingerprint(found);
  target.found = std::move(found);
}

void Watch::adopt(std::shared_ptr<Targets> targets) {
  const auto before = std::exchange(targets_, std::move(targets));
  const bool first = !std::exchange(adopted_, true);
  for (auto& target : targets_->targets) {
    const auto* known = find_by_id(before->targets, target.id);
    auto failures =
        std::exchange(target.failures, known != nullptr ? known->failures : std::vector<Failure>());
    if (target.found && known != nullptr && known->found && *known->found != *target.found) {
      tell_change(target.id, *known->found, *target.found);
    } else if (target.found && known == nullptr && !target.group.empty() && !first) {
      tell_change(target.id, {}, *target.found);
    }
    tell_failures(target.id, target.failures, std::move(failures));
    if (known != nullptr) target.warnings = known->warnings;
    report_warnings(target);
  }
  for (auto& one : targets_->templates) {
    if (const auto* known = find_by_id(before->templates, one.id)) one.failures = known->failures;
    tell_failures(one.id, one.failures, failures_of(one, targets_->feeds, tools_.clock));
  }
  if (targets_->feeds != before->feeds) wake();
}

void Watch::wake() {
  woken_ = true;
  wake_.notify_all();
}

Task<void> Watch::run(std::function<Task<void>()> update_targets) {
  const auto executor = co_await asio::this_coro::executor;
  auto due = next_tick(tools_.clock.steady(), kLookEvery);
  while (true) {
    if (!woken_) {
      const bool awake = co_await wake_.wait_until(due);
      if (!awake) co_return;
    }
    if (woken_) {
      const bool awake = co_await async::sleep_until(tools_.clock.steady() + kCollectChanges);
      if (!awake) co_return;
    }
    woken_ = false;
    feeds_.run_only(targets_->feeds, executor, told_.on_bug, [this] { wake(); });
    const bool regular = tools_.clock.steady() >= due;
    const bool outdated = co_await templates_are_outdated(regular);
    if (outdated) co_await update_targets();
    if (regular) {
      co_await look_once();
      feeds_.save(targets_->feeds);
      due = next_tick(tools_.clock.steady(), kLookEvery);
    } else {
      co_await settle_all();
    }
  }
}

Task<bool> Watch::templates_are_outdated(bool check_files) {
  const auto targets = targets_;
  for (const auto& one : targets->templates) {
    const bool outdated = co_await is_outdated(tools_, one, targets->feeds, check_files);
    if (outdated) co_return true;
  }
  co_return false;
}

Task<void> Watch::look_once() {
  const auto deadline = tools_.clock.steady() + kPatience;
  co_await look(tools_, targets_, deadline);
  co_await settle_all();
}

Task<void> Watch::settle_all() {
  const auto targets = targets_;
  for (auto& one : targets->templates)
    tell_failures(one.id, one.failures, failures_of(one, targets->feeds, tools_.clock));
  for (auto& target : targets->targets) co_await settle(targets, target);
}

/// Whoever reloads meanwhile has looked for himself.
Task<void> Watch::settle(std::shared_ptr<Targets> targets, Target& target) {
  if (targets != targets_) co_return;
  report_warnings(target);
  auto failures = failures_of(target, tools_.clock);
  auto found = sum_up(target, tools_.clock.wall());
  if (target.found != found) {
    auto plan = co_await plan_with(tools_.disk, target, found);
    if (targets != targets_) co_return;
    const auto changed = plan.problems.empty() ? told_.changed(target.id, plan, fingerprint(found))
                                               : Result<void>(fail(ErrorKind::config, plan.problems));
    if (changed) {
      if (!target.group.empty()) target.plan = std::make_shared<const config::FoundPlan>(std::move(plan));
      const auto before = std::exchange(target.found, std::move(found)).value_or(Discovered());
      tell_change(target.id, before, *target.found);
    } else {
      failures.push_back({.text = changed.error().message(), .reason = reason::kConfig});
    }
  }
  tell_failures(target.id, target.failures, std::move(failures));
}

void Watch::tell_change(const TargetId& id, const Discovered& before, const Discovered& now) const {
  const auto old = all_of(before.addresses);
  const auto all = all_of(now.addresses);
  auto gone = without(old, all);
  told_.news({.id = id,
              .kind = News::Kind::changed,
              .text = describe_change(all, without(all, old), gone, describe_pods(before.pods, now.pods)),
              .gone = std::move(gone)});
}

void Watch::tell_failures(const TargetId& id, std::vector<Failure>& told,
                          std::vector<Failure> failures) const {
  if (failures == told) return;
  told = std::move(failures);
  std::vector<std::string> texts;
  for (const auto& failure : told) texts.push_back(failure.text);
  told_.news({.id = id,
              .kind = told.empty() ? News::Kind::found_again : News::Kind::failed,
              .text = join(texts, kMaxProblems, "; "),
              .gone = {}});
}

void Watch::report_warnings(Target& target) const {
  const auto before = std::exchange(target.warnings, {});
  for (const auto& warning : warnings_of(target)) {
    const auto& text = target.warnings.emplace_back(warning.print());
    if (told_.warn && std::ranges::count(before, text) == 0) told_.warn(text);
  }
}

std::vector<Standing> Watch::standings() const {
  std::vector<Standing> out;
  const auto add = [](Standing& to, const std::vector<Failure>& failures) {
    for (const auto& failure : failures) to.reasons.insert(failure.reason);
    to.failed = !to.reasons.empty();
  };
  for (const auto& target : targets_->targets) {
    out.push_back({.id = target.id, .found = target.found ? count(target.found->addresses) : 0});
    add(out.back(), target.failures);
  }
  for (const auto& one : targets_->templates) {
    // A group may have the name of its template.
    auto standing = std::ranges::find(out, one.id, &Standing::id);
    if (standing == out.end()) {
      standing = out.insert(out.end(), Standing{.id = one.id});
      for (const auto& [name, group] : one.groups) {
        if (!group.target) continue;
        const auto* target = find_by_id(targets_->targets, {one.id.system, group.target->common.name});
        if (target != nullptr && target->found) standing->found += count(target->found->addresses);
      }
    }
    add(*standing, one.failures);
  }
  return out;
}

}  // namespace qw::members
