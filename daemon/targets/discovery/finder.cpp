#include "daemon/targets/discovery/finder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "config/pod_source.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/effective_thresholds.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/targets/discovery/pod_api.hpp"

namespace qw::members {
namespace {

void sort_out(std::vector<std::string>& texts) {
  std::ranges::sort(texts);
  const auto again = std::ranges::unique(texts);
  texts.erase(again.begin(), again.end());
}

void append(std::vector<std::string>& to, const std::vector<std::string>& from) {
  to.insert(to.end(), from.begin(), from.end());
}

std::vector<std::string> fixed_of(const config::AddressSources& sources) {
  std::vector<std::string> out;
  for (const auto& address : sources.addresses) {
    const auto good = sources.rule.canonical ? sources.rule.canonical(address) : Result<std::string>(address);
    if (good) out.push_back(*good);  // others were a problem of the configuration
  }
  return out;
}

bool same_places(const Target& one, const Target& other) {
  return std::ranges::equal(one.keys, other.keys,
                            [](const Key& a, const Key& b) { return a.sources.same_places(b.sources); });
}

/// After a timeout, the keys keep the addresses that they have.
Task<bool> poll_directory(async::WorkerPool& disk, std::string directory, std::vector<Key*> keys) {
  std::vector<std::pair<FileList, Look>> lists;
  lists.reserve(keys.size());
  for (const auto* key : keys) lists.emplace_back(key->files, Look());
  auto job = [lists = std::move(lists)]() mutable {
    for (auto& [list, found] : lists) found = list.look();
    return std::move(lists);
  };
  auto polling = async::run(&disk, std::move(job), {.lane = "member files in " + directory});
  auto polled = co_await std::move(polling);
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (polled) {
      keys[i]->files = std::move((*polled)[i].first);
      keys[i]->in_files = std::move((*polled)[i].second);
    } else {
      keys[i]->in_files.problems = {
          fmt::format("{}: the file system does not respond", fmt::join(keys[i]->sources.files, ", "))};
    }
  }
  co_return polled.has_value();
}

/// One job per directory, so that a mount that hangs does not affect the files elsewhere.
Task<void> look_at_files(async::WorkerPool& disk, std::vector<Target>& targets) {
  std::map<std::string, std::vector<Key*>> by_directory;
  for (auto& target : targets) {
    for (auto& key : target.keys) {
      std::set<std::string> directories;
      for (const auto& file : key.sources.files) directories.insert(file.substr(0, file.rfind('/') + 1));
      if (!directories.empty()) by_directory[fmt::format("{}", fmt::join(directories, " "))].push_back(&key);
    }
  }
  std::vector<Task<bool>> polls;
  for (auto& [directory, keys] : by_directory)
    polls.push_back(poll_directory(disk, directory, std::move(keys)));
  if (!polls.empty()) co_await async::all(std::move(polls));
}

Task<void> look_for_names(const Clock& clock, net::Resolver& resolver, std::vector<Target>& targets,
                          SteadyTime deadline) {
  std::vector<Key*> asked;
  std::vector<Task<NameList>> tasks;
  const auto now = clock.steady();
  for (auto& target : targets) {
    for (auto& key : target.keys) {
      if (!key.names.due(now)) continue;
      asked.push_back(&key);
      tasks.push_back(NameList::look(key.names, resolver, now, deadline));
    }
  }
  if (tasks.empty()) co_return;
  auto lists = co_await async::all(std::move(tasks));
  for (std::size_t i = 0; i < lists.size(); ++i) asked[i]->names = std::move(lists[i]);
}

/// By the cluster's own configuration. A member that was removed may still report the old size, so the
/// smallest one counts.
std::optional<std::size_t> reported_cluster_size(const Facts& facts) {
  std::optional<std::size_t> size;
  const auto add = [&size](std::size_t reported) { size = std::min(size.value_or(reported), reported); };
  for (const auto& membership : facts.memberships) {
    if (membership.scope.empty()) add(membership.voters + membership.learners);
  }
  for (const auto& view : facts.views) {
    if (view.nodes) add(*view.nodes);
  }
  return size;
}

/// DNS drops a member that fails its health check, which is when it most needs to be probed.
void keep_counted_members(const Tools& tools, Target& target) {
  const auto round = tools.last_round ? tools.last_round(target.id) : nullptr;
  if (round) target.cluster_size = reported_cluster_size(*round->facts).value_or(target.cluster_size);
  for (auto& key : target.keys) {
    const auto dropped = key.names.dropped_count();
    if (dropped == 0) continue;
    const auto known = sum_up(target, tools.clock.wall()).addresses.at(key.sources.key).size();
    const auto listed = known - std::min(known, dropped);
    // A name that never listed the whole cluster, such as that of a load balancer, may change freely.
    const bool is_incomplete = listed < target.cluster_size && target.cluster_size <= known;
    key.names.keep_dropped(is_incomplete ? target.cluster_size - listed : 0);
  }
}

/// The API server is not contacted, and the service account of a Pod cannot be checked from outside.
void check_api_logins(const config::TargetConfig& target, Checked& out) {
  for (const auto& sources : target.sources) {
    const auto& source = sources.kubernetes;
    if (!source) continue;
    if (source->api_server.empty()) {
      out.notes.push_back("note: without `api_server`, Kubernetes discovery works only in a Pod.");
    } else if (const auto login = read_api_login(*source); !login) {
      out.problems.push_back(fmt::format("{}: {}", source->where, login.error().failure.text));
    }
  }
}

}  // namespace

std::vector<Target> targets_of(const config::Config& config, const Feeds& feeds,
                               const std::vector<Target>& before) {
  std::vector<Target> out;
  for (const auto& one : config.targets) {
    if (one.sources.empty()) continue;
    Target target{.id = {.system = one.common.system, .name = one.common.name},
                  .read_with = one.read_with,
                  .group = one.group,
                  .config_fingerprint = one.fingerprint};
    for (const auto& sources : one.sources) target.keys.emplace_back(sources);
    const auto known = std::ranges::find(before, target.id, &Target::id);
    if (known != before.end() && known->group == target.group && same_places(*known, target)) {
      target.keys = known->keys;
      target.found = known->found;
      target.cluster_size = known->cluster_size;
      if (known->config_fingerprint == one.fingerprint) target.plan = known->plan;
    }
    for (std::size_t i = 0; i < target.keys.size(); ++i) {
      if (const auto& source = one.sources[i].kubernetes) target.keys[i].feed = find_feed(feeds, *source);
    }
    out.push_back(std::move(target));
  }
  return out;
}

Task<void> look(Tools tools, std::shared_ptr<Targets> all, SteadyTime deadline) {
  if (all->targets.empty()) co_return;
  co_await look_at_files(tools.disk, all->targets);
  co_await look_for_names(tools.clock, tools.resolver, all->targets, deadline);
  for (auto& target : all->targets) keep_counted_members(tools, target);
}

Discovered sum_up(const Target& target, WallTime now) {
  Discovered found;
  for (const auto& key : target.keys) {
    auto& list = found.addresses[key.sources.key];
    list = fixed_of(key.sources);
    append(list, key.in_files.addresses);
    append(list, key.names.found().addresses);
    for (auto& pod : key.feed ? key.feed->pods().members(target.group, now) : std::vector<Pod>()) {
      // The system's own check of its addresses reports a name that is no valid host name.
      list.push_back(config::pod_member(key.sources, pod.name).value_or(pod.name));
      found.pods.push_back(std::move(pod));
    }
    sort_out(list);
  }
  std::ranges::sort(found.pods);
  const auto again = std::ranges::unique(found.pods);
  found.pods.erase(again.begin(), again.end());
  return found;
}

std::vector<Failure> failures_of(const Target& target, const Clock& clock) {
  std::set<Failure> out;
  const auto add = [&out](const std::vector<std::string>& texts, std::string_view why) {
    for (const auto& text : texts) out.insert({.text = text, .reason = why});
  };
  for (const auto& key : target.keys) {
    add(key.in_files.problems, reason::kFile);
    add(key.in_files.absent, reason::kFile);
    add(key.names.found().problems, reason::kDns);
    // The template reports the feed's failure for all of its groups.
    if (!key.feed || !target.group.empty()) continue;
    if (const auto failure = key.feed->failure(clock.steady())) out.insert(*failure);
  }
  return {out.begin(), out.end()};
}

std::vector<config::Problem> warnings_of(const Target& target) {
  std::vector<config::Problem> out;
  // A target without a leader, such as a list of hosts or clocks, may span any number of clusters.
  if (!threshold_applies(Threshold::no_leader, target.id.system)) return out;
  for (const auto& key : target.keys) {
    if (!key.in_files.mixed_labels) continue;
    out.push_back(*key.in_files.mixed_labels);
    out.back().text += fmt::format(
        ", but labels are ignored and all groups form the target {}; if they are separate clusters, give "
        "each its own file and target, or they are reported as a split brain",
        config::quote(target.id.name));
  }
  return out;
}

std::size_t count(const config::Found& found) {
  std::size_t out = 0;
  for (const auto& [key, addresses] : found) out += addresses.size();
  return out;
}

std::uint64_t fingerprint(const Discovered& found) {
  std::string text;
  for (const auto& [key, addresses] : found.addresses)
    text += fmt::format("{}: {}\n", key, fmt::join(addresses, " "));
  for (const auto& pod : found.pods)
    text += fmt::format("{} {} {} {} {}{}\n", pod.name, pod.address, pod.node, pod.no_address, pod.overdue,
                        pod.node_address);
  return stable_hash(text);
}

Task<config::FoundPlan> plan_with(async::WorkerPool& disk, const Target& target, const Discovered& found) {
  // The job reads the target's secret files. Discovered targets share a lane, since there may be hundreds.
  auto lane = fmt::format("secrets of {} {}", target.id.system, target.group.empty() ? target.id.name : "");
  // A pointer, because FoundPlan's std::any would make the constructors of a Result ambiguous.
  auto job = [read = target.read_with, addresses = found.addresses] {
    return std::make_shared<config::FoundPlan>(read(addresses));
  };
  auto reading = async::run(&disk, std::move(job), {.lane = std::move(lane)});
  const auto outcome = co_await std::move(reading);
  if (!outcome) {
    config::FoundPlan failed;
    failed.problems = "cannot read the target's files: the file system does not respond";
    co_return failed;
  }
  const auto& plan = *outcome;
  if (std::ranges::any_of(target.keys, [](const Key& key) { return key.feed != nullptr; }))
    plan->pods = std::make_shared<const std::vector<Pod>>(found.pods);
  co_return std::move(*plan);
}

Checked check_files(const config::Config& config, config::Secrets secrets) {
  Checked out;
  for (const auto* list : {&config.targets, &config.templates}) {
    if (secrets == config::Secrets::skip) break;
    for (const auto& target : *list) check_api_logins(target, out);
  }
  sort_out(out.notes);
  for (auto& target : targets_of(config, {}, {})) {
    const auto before = out.problems.size();
    for (auto& key : target.keys) {
      key.in_files = key.files.look();
      append(out.problems, key.in_files.problems);
      append(out.notes, key.in_files.absent);
      append(out.notes, key.in_files.unmatched);
    }
    for (auto& warning : warnings_of(target)) out.warnings.push_back(std::move(warning));
    if (out.problems.size() != before) continue;
    const auto plan = target.read_with(sum_up(target, {}).addresses);
    if (!plan.problems.empty()) out.problems.push_back(plan.problems);
  }
  return out;
}

}  // namespace qw::members
