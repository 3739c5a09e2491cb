#include "daemon/app/commands/find_members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <ostream>
#include <string_view>
#include <utility>

#include "config/target_reader.hpp"
#include "daemon/targets/discovery/watch.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

Task<void> find_into(members::Watch& watch, config::Config& config) {
  const auto found = co_await watch.prepare(config);
  watch.adopt(found);
}

bool is_among(const config::TargetConfig& target, std::span<const std::string> requested) {
  return requested.empty() || std::ranges::any_of(requested, [&target](const std::string& name) {
           return is_named(target, name);
         });
}

/// Removes the targets that need no discovery.
void keep_requested(config::Config& config, std::span<const std::string> requested) {
  if (requested.empty()) return;
  const bool all_written = std::ranges::all_of(requested, [&config](const std::string& name) {
    return std::ranges::any_of(config.targets,
                               [&name](const auto& target) { return is_named(target, name); });
  });
  if (all_written) config.templates.clear();
  // Any written target may replace a discovered one of its name.
  if (config.templates.empty())
    std::erase_if(config.targets, [requested](const auto& target) { return !is_among(target, requested); });
}

bool is_from(const config::TargetConfig& target, const config::TargetConfig& entry) {
  return target.definition->file == entry.definition->file &&
         target.definition->path == entry.definition->path;
}

}  // namespace

bool is_named(const config::TargetConfig& target, const std::string& requested) {
  return target.common.name == requested || target.common.system + "/" + target.common.name == requested;
}

FoundTargets find_members(config::Config config, std::span<const std::string> requested, std::ostream& err) {
  keep_requested(config, requested);
  asio::io_context io(1);
  const SystemClock clock;
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  async::WorkerPool pool(4);
  std::vector<TargetId> failed;
  const auto report = [&](const members::News& change) {
    failed.push_back(change.id);
    err << fmt::format("quorumwatch: {} {}: service discovery is incomplete: {}\n", change.id.system,
                       change.id.name, change.text);
  };
  members::Watch watch(
      {.clock = clock, .resolver = resolver, .pool = pool, .disk = pool},
      {.changed = {},
       .news = report,
       .check = [&](const config::TargetConfig& target) { return check_target(target, net, clock); },
       .warn = [&err](const std::string& text) { err << "quorumwatch: warning: " << text << '\n'; }});
  async::TaskGroup tasks(io.get_executor(), [&err](std::string_view task, const std::string& what) {
    err << fmt::format("quorumwatch: {}: {}\n", task, what);
  });
  tasks.spawn("members", find_into(watch, config));
  while (tasks.size() > 0) io.run_one();

  FoundTargets out;
  for (auto& target : config.targets) {
    const auto selects = [&](const auto& entry) {
      return is_among(entry, requested) && is_from(target, entry);
    };
    if (is_among(target, requested) || std::ranges::any_of(config.templates, selects))
      out.targets.push_back(std::move(target));
  }
  // The failure of a template does not matter to a target that was selected by its own name and found.
  out.complete = std::ranges::none_of(config.templates, [&](const auto& entry) {
    return std::ranges::count(failed, id_of(entry)) > 0 &&
           (is_among(entry, requested) || out.targets.empty());
  });
  return out;
}

}  // namespace qw
