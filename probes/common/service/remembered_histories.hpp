#pragma once
#include <memory>

#include "probes/probe.hpp"

namespace qw::probes {

/// Keeps each DataHistory that `probe` reports in bookmarks, and adds a ReplacedHistory for half an hour
/// after a different one took its place.
std::unique_ptr<Probe> with_remembered_histories(std::unique_ptr<Probe> probe, const ProbeContext& context);

}  // namespace qw::probes
