// The build defines QW_PROBE_KINDS as "kApplication,kCassandra,...", from the directories of the probes
// (cmake/system_pages.cmake).
#include <array>

#include "probes/probe.hpp"

namespace qw::probes {

extern const ProbeKind QW_PROBE_KINDS;

namespace {

template <const ProbeKind&... Kinds>
constexpr std::array<const ProbeKind*, sizeof...(Kinds)> kAddressesOfKinds{&Kinds...};

}  // namespace

std::span<const ProbeKind* const> probe_kinds() {
  return kAddressesOfKinds<QW_PROBE_KINDS>;
}

}  // namespace qw::probes
