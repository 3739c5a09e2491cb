#pragma once
#include <sys/timex.h>

#include <optional>

#include "probes/network/nodes/wire/stamp.hpp"

namespace qw::probes {

/// The kernel's bound of its clock's error, of a clock that is synchronised. Nothing where nobody has
/// estimated one: timesyncd and phc2sys write 0 with each update, which claims a clock without an error.
std::optional<Nanoseconds> kernel_bound(const timex& told);

/// What this machine's kernel holds its clock to be worth, as STAMP packets carry it: the bound is adjtimex's
/// maxerror (which chronyd keeps with `rtcsync`, and which grows by 500 ppm where nobody does). Not
/// synchronised, or not to be read in this sandbox: no bound.
wire::ErrorEstimate own_clock_bound();

}  // namespace qw::probes
