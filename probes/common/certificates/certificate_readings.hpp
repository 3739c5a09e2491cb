#pragma once
#include <map>
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/net/certificate.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> certificate_families();

/// A certificate of a target, and where it is.
struct PlacedCertificate {
  std::string member;     ///< or the path of a file
  std::string_view part;  ///< "leaf", "authority", "file"
  net::Certificate certificate;
  /// The remaining lifetime at which it is renewed, as observed or configured. Empty if unknown.
  std::optional<Nanoseconds> habit = std::nullopt;
};

/// Bounds on how far a host's clock is ahead of the local clock.
struct ClockOffset {
  Nanoseconds least, most;
};
/// By member, for the members whose host's clock any target measures.
using ClockOffsets = std::map<std::string, ClockOffset>;
ClockOffsets find_clock_offsets(const std::vector<std::string>& members, const std::vector<RoundPtr>& rounds);

/// How long before the expiry a renewal is expected.
Nanoseconds expected_renewal(const PlacedCertificate& placed);
void add_certificate_readings(const std::vector<PlacedCertificate>& all, const ClockOffsets& clocks,
                              WallTime now, Facts& into);
/// Whether clients would accept what `member` serves.
void add_certificate_verdict(const std::string& member, const net::Served& served, Facts& into);
/// The certificate after the first that expires first, unless the list also has its renewal. Null if none.
const net::Certificate* first_authority_to_expire(const std::vector<net::Certificate>& certificates);

}  // namespace qw::probes
