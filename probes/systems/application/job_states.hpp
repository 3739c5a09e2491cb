#pragma once
#include "probes/systems/application/instance_state.hpp"

/// A job is a queue or a replication scope whose own state `only_if` tests, such as one connector of many.
namespace qw::probes {

/// Sets `failed_jobs` and `job_failures`. A job that has values but no state fails.
void test_jobs(const ApplicationOptions& options, InstanceState& state);

/// Whether the values under `keys`, which `listing` selected, belong to jobs that meet `only_if`.
bool are_jobs_running(const ApplicationOptions& options, const InstanceState& state,
                      const wire::Selector& listing, std::span<const std::string_view> keys);

}  // namespace qw::probes
