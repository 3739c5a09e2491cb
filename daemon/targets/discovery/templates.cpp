#include "daemon/targets/discovery/templates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "config/files.hpp"
#include "config/pod_source.hpp"

namespace qw::members {
namespace {

std::vector<const config::PodSource*> pod_sources_of(const config::TargetConfig& target) {
  std::vector<const config::PodSource*> out;
  for (const auto& sources : target.sources) {
    if (sources.kubernetes) out.push_back(sources.kubernetes.get());
  }
  return out;
}

std::set<std::string> all_groups(const Template& from, const Feeds& feeds, WallTime now) {
  std::set<std::string> out;
  for (const auto* source : pod_sources_of(from.config)) {
    const auto names = find_feed(feeds, *source)->pods().group_names(now, source->forget_after);
    out.insert(names.begin(), names.end());
  }
  return out;
}

/// At the limit, the groups that are monitored already come first.
std::set<std::string> selected_groups(const Template& from, const Template* before, const Feeds& feeds,
                                      WallTime now) {
  auto all = all_groups(from, feeds, now);
  if (all.size() <= kMaxGroups) return all;
  std::set<std::string> out;
  for (const auto& name : all) {
    if (before != nullptr && before->groups.contains(name)) out.insert(name);
  }
  for (const auto& name : all) {
    if (out.size() < kMaxGroups) out.insert(name);
  }
  return out;
}

/// A target that is written out for one cluster of the namespace replaces the template for that cluster.
bool replaces_group(const config::TargetConfig& written, const Template& from) {
  const auto own = pod_sources_of(from.config);
  return written.group.empty() && std::ranges::any_of(pod_sources_of(written), [&own](const auto* source) {
           return source->api_server == own.front()->api_server &&
                  source->namespace_name == own.front()->namespace_name;
         });
}

async::JobOptions template_lane(const Template& from) {
  return {.lane = fmt::format("secrets of template {} {}", from.id.system, from.id.name)};
}

void check_group(config::GroupTarget& group, const config::GroupTarget* before, const CheckTarget& check) {
  const auto* old = before != nullptr && before->target ? &*before->target : nullptr;
  if (group.problem.empty() && check) {
    const bool same = old != nullptr && old->fingerprint == group.target->fingerprint &&
                      old->secrets_fingerprint == group.target->secrets_fingerprint;
    const auto usable = same ? Result<void>() : check(*group.target);
    if (!usable) group.problem = usable.error().message();
  }
  if (!group.problem.empty()) group.target = old != nullptr ? std::optional(*old) : std::nullopt;
}

}  // namespace

Task<void> expand(const Tools& tools, Template& from, const Template* before, const Feeds& feeds,
                  const CheckTarget& check, std::vector<config::TargetConfig>& targets) {
  const auto names = selected_groups(from, before, feeds, tools.clock.wall());
  auto job = [config = from.config, names] {
    std::map<std::string, config::GroupTarget> read;
    for (const auto& name : names) read.emplace(name, config::read_group(config, name));
    return read;
  };
  auto groups = co_await async::run(&tools.disk, std::move(job), template_lane(from));
  from.timed_out = !groups;
  if (groups) {
    from.groups = std::move(*groups);
  } else {
    for (const auto& name : names)
      from.groups[name].problem = "cannot read the target's files: the file system does not respond";
  }
  const auto name_is_taken = [&](config::GroupTarget& group) {
    if (!group.target) return false;
    const auto& common = group.target->common;
    const auto other = std::ranges::find_if(targets, [&common](const config::TargetConfig& candidate) {
      return candidate.common.system == common.system && candidate.common.name == common.name;
    });
    if (other == targets.end()) return false;
    group.problem = replaces_group(*other, from)
                        ? ""
                        : fmt::format("another {} target is named {}; use a name such as 'prefix-{}'",
                                      common.system, common.name, config::kGroupPlaceholder);
    group.target.reset();
    return true;
  };
  for (auto& [name, group] : from.groups) {
    if (name_is_taken(group)) continue;
    const bool known = before != nullptr && before->groups.contains(name);
    check_group(group, known ? &before->groups.at(name) : nullptr, check);
    if (group.target && !name_is_taken(group)) targets.push_back(*group.target);
  }
}

Task<bool> is_outdated(const Tools& tools, const Template& from, const Feeds& feeds, bool check_files) {
  if (!std::ranges::equal(selected_groups(from, &from, feeds, tools.clock.wall()), from.groups, {}, {},
                          [](const auto& group) -> const std::string& { return group.first; }))
    co_return true;
  if (!check_files) co_return false;
  if (from.timed_out) co_return true;
  std::vector<config::FileRead> files;
  for (const auto& [name, group] : from.groups)
    files.insert(files.end(), group.files.begin(), group.files.end());
  if (files.empty()) co_return false;
  auto job = [files = std::move(files)] {
    return std::ranges::any_of(
        files, [](const config::FileRead& file) { return config::stamp_of(file.path) != file.stamp; });
  };
  const auto changed = co_await async::run(&tools.disk, std::move(job), template_lane(from));
  // While the file system hangs, the targets keep the secrets that they have.
  co_return changed.value_or(false);
}

std::vector<Failure> failures_of(const Template& from, const Feeds& feeds, const Clock& clock) {
  std::set<Failure> out;
  const auto sources = pod_sources_of(from.config);
  for (const auto* source : sources) {
    if (const auto failure = find_feed(feeds, *source)->failure(clock.steady())) out.insert(*failure);
  }
  const auto& first = *sources.front();
  const auto count = all_groups(from, feeds, clock.wall()).size();
  // A mistyped namespace or selector would otherwise monitor nothing, and look healthy.
  if (count == 0 && out.empty()) {
    out.insert(
        {.text = fmt::format("no Pod in namespace {} has the label {}{}{}", first.namespace_name,
                             first.group_by, first.selector.empty() ? "" : " and matches ", first.selector),
         .reason = reason::kNoPods});
  }
  if (count > kMaxGroups) {
    out.insert({.text = fmt::format("the label {} has more than {} values; narrow the selector",
                                    first.group_by, kMaxGroups),
                .reason = reason::kLimit});
  }
  for (const auto& [name, group] : from.groups) {
    if (!group.problem.empty())
      out.insert(
          {.text = fmt::format("{}={}: {}", first.group_by, name, group.problem), .reason = reason::kConfig});
  }
  return {out.begin(), out.end()};
}

}  // namespace qw::members
