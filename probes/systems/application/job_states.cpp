#include "probes/systems/application/job_states.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;

constexpr std::size_t kJobsNamed = 3;
constexpr std::size_t kJobTextBytes = 60;

/// The job's name if a pointer selects it, and otherwise its key.
std::string name_job(const ApplicationOptions& options, const InstanceState& state, std::string_view key) {
  const auto& condition = options.selectors[Part::only_if];
  std::string name;
  for (const auto part : {Part::queue, Part::group, Part::scope}) {
    const auto& selector = options.selectors[part];
    if (selector.stars() == 0 || selector.stars() > condition.stars()) continue;
    if (part == Part::scope && !name.empty()) break;
    if (const auto found = state.value(part, key_for(selector, key)))
      name += (name.empty() ? "" : "/") + *found;
  }
  return name.empty() ? print_key(key) : name;
}

std::string describe_failed_jobs(const ApplicationOptions& options, const InstanceState& state) {
  const auto& states = state.parts[Part::only_if];
  const auto shown = [&options](std::string_view text) {
    return "'" + mask_secrets(text, options.token.parts, kJobTextBytes) + "'";
  };
  std::string jobs;
  std::size_t named = 0;
  for (const auto& key : state.failed_jobs) {
    if (++named > kJobsNamed) break;
    const auto found = states.find(key);
    jobs += fmt::format("{}{} for {}", jobs.empty() ? "" : ", ",
                        found == states.end() ? "missing" : shown(found->second),
                        shown(name_job(options, state, key)));
  }
  if (named > kJobsNamed)
    jobs += fmt::format(", and {} more fail too", state.failed_jobs.size() - kJobsNamed);
  const auto& condition = options.selectors[Part::only_if];
  return fmt::format("'only_if' is not met: {}{} is {}", condition.pointer, condition.metric, jobs);
}

}  // namespace

void test_jobs(const ApplicationOptions& options, InstanceState& state) {
  if (!options.tests_jobs()) return;
  const auto& states = state.parts[Part::only_if];
  for (const auto& [key, value] : states) {
    if (!is_among(value, options.only_if_values)) state.failed_jobs.insert(key);
  }
  for (const auto part : {Part::lag, Part::pending, Part::age, Part::consumed}) {
    // A state that lies beyond the limit is unknown, and leaves a gap instead.
    if (!options.tests_jobs_of(options.selectors[part]) || state.statuses[Part::only_if].is_partial) continue;
    for (const auto& [key, value] : state.parts[part]) {
      const auto job = key_for(options.selectors[Part::only_if], key);
      if (!states.contains(job)) state.failed_jobs.emplace(job);
    }
  }
  if (!state.failed_jobs.empty()) state.job_failures = describe_failed_jobs(options, state);
}

bool are_jobs_running(const ApplicationOptions& options, const InstanceState& state,
                      const wire::Selector& listing, std::span<const std::string_view> keys) {
  return !options.tests_jobs_of(listing) || std::ranges::all_of(keys, [&](std::string_view key) {
    const auto job = key_for(options.selectors[Part::only_if], key);
    return state.parts[Part::only_if].contains(job) && !state.failed_jobs.contains(job);
  });
}

}  // namespace qw::probes
