#include "probes/common/certificates/certificate_readings.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/member_clocks.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kCertificateExpiry{
    "quorumwatch_certificate_expiry_seconds", MetricType::gauge,
    "Time until the certificate expires, by the local or member clock that is confirmed to be furthest "
    "ahead; part is leaf (the member's certificate), file (the first certificate of a file; member is the "
    "path) or "
    "authority (the first to expire of the member's CAs, or of the file's other certificates).",
    "member part"};
constexpr MetricFamily kCertificateLifetime{"quorumwatch_certificate_lifetime_seconds", MetricType::gauge,
                                            "Length of the certificate's validity period.", "member part"};
constexpr MetricFamily kCertificateRenewal{
    "quorumwatch_certificate_renewal_seconds", MetricType::gauge,
    "Remaining validity below which renewal is overdue: the observed renewal lead time, capped at a third of "
    "the lifetime and at 30 days, minus a margin.",
    "member part"};
constexpr MetricFamily kCertificateRefused{
    metric::kCertificateRefusedSeconds,
    MetricType::gauge,
    "Lower bound on how far the member's clock is outside the validity period of a certificate that is valid "
    "by the local clock; reason is expired or not_yet_valid. Absent if no target reads the member's clock.",
    "member reason",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::clock,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchCertificateRefused",
     .what = "refuses_certificate",
     .label = "reason",
     .text = "member will reject a certificate at the next TLS handshake"}};
constexpr MetricFamily kCertificateStale{
    metric::kCertificateFileNewer,
    MetricType::gauge,
    "1 if a file in `files` has a newer certificate for the same subject than the one the member serves.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchCertificateNotLoaded",
     .what = "certificate_not_loaded",
     .text = "server needs a reload or restart to serve the newer certificate"}};
constexpr MetricFamily kCertificateInvalid{
    "quorumwatch_certificate_invalid",
    MetricType::gauge,
    "1 if a client would reject the member's certificate. Only the first reason that applies is 1: expired, "
    "wrong_name, untrusted or not_yet_valid. Only for `certificates` targets without `insecure_skip_verify`.",
    "member reason",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchCertificateInvalid",
     .what = "certificate_invalid",
     .label = "reason",
     .text = "clients reject the certificate"}};
constexpr const MetricFamily* kCertificateFamilies[] = {&kCertificateExpiry,  &kCertificateLifetime,
                                                        &kCertificateRenewal, &kCertificateRefused,
                                                        &kCertificateStale,   &kCertificateInvalid};

/// Of "10.0.0.1:5432", "ntp://10.0.0.1" and "[::1]:80".
std::string_view host_in(std::string_view member) {
  if (const auto scheme = member.find("://"); scheme != std::string_view::npos)
    member.remove_prefix(scheme + 3);
  if (member.starts_with('[')) return member.substr(1, member.find(']') - 1);
  return member.substr(0, std::ranges::count(member, ':') == 1 ? member.find(':') : member.find('/'));
}

Nanoseconds bounded_offset(double value) {
  constexpr double kMaxCount = seconds(std::chrono::years(60));
  return std::chrono::duration_cast<Nanoseconds>(
      std::chrono::duration<double>(std::clamp(value, -kMaxCount, kMaxCount)));
}

void add_refusals(const std::vector<PlacedCertificate>& all, const ClockOffset& clock, WallTime now,
                  const Readings& out) {
  const auto add = [&](std::string_view reason, Nanoseconds offset, const auto& beyond) {
    Nanoseconds worst{};
    std::string detail;
    for (const auto& [member, part, certificate, habit] : all) {
      const auto outside = beyond(certificate, now + offset);
      if (beyond(certificate, now) > Nanoseconds{} || outside <= worst) continue;
      worst = outside;
      detail = fmt::format(
          "the member's clock is {} {}, and certificate {} of {} is valid for another {} by the local clock",
          spoken_duration(seconds(offset)), offset > Nanoseconds{} ? "ahead" : "behind", certificate.subject,
          member, spoken_duration(seconds(certificate.not_after - now)));
    }
    out.of("reason", reason).add(kCertificateRefused, seconds(worst), std::move(detail));
  };
  add("expired", clock.least,
      [](const net::Certificate& certificate, WallTime at) { return at - certificate.not_after; });
  add("not_yet_valid", clock.most,
      [](const net::Certificate& certificate, WallTime at) { return certificate.not_before - at; });
}

void compare_with_files(const PlacedCertificate& served, const std::vector<PlacedCertificate>& all,
                        const Readings& out) {
  // Members may share a subject and have a file each.
  const PlacedCertificate* oldest = nullptr;
  for (const auto& placed : all) {
    if (placed.part != "file" || placed.certificate.subject != served.certificate.subject) continue;
    if (oldest == nullptr || placed.certificate.not_after < oldest->certificate.not_after) oldest = &placed;
  }
  if (oldest != nullptr)
    out.add(kCertificateStale, oldest->certificate.not_after > served.certificate.not_after, oldest->member);
}

}  // namespace

std::span<const MetricFamily* const> certificate_families() {
  return kCertificateFamilies;
}

ClockOffsets find_clock_offsets(const std::vector<std::string>& members,
                                const std::vector<RoundPtr>& rounds) {
  std::multimap<std::string_view, std::string> by_host;
  for (const auto& member : members) by_host.emplace(host_in(member), member);
  ClockOffsets out;
  for (const auto& round : rounds) {
    // A source that is rarely polled has no fact in most rounds, and its target no claims.
    const auto& facts = *round->facts;
    if (!facts.claims.empty() && std::ranges::none_of(facts.clocks, [&](const ClockReading& reading) {
          return by_host.contains(host_in(reading.member));
        }))
      continue;
    const auto clocks = clocks_of(round->samples).value_or(ClocksRow());
    for (const auto& row : clocks.members) {
      if (!row.offset_seconds || !row.bound_seconds) continue;
      const ClockOffset found{bounded_offset(*row.offset_seconds - *row.bound_seconds),
                              bounded_offset(*row.offset_seconds + *row.bound_seconds)};
      for (auto [at, end] = by_host.equal_range(host_in(row.member)); at != end; ++at) {
        auto& known = out.emplace(at->second, found).first->second;
        if (found.most - found.least < known.most - known.least) known = found;
      }
    }
  }
  return out;
}

Nanoseconds expected_renewal(const PlacedCertificate& placed) {
  // cert-manager renews with a third left, certbot with 30 days. An earlier renewal does not change the
  // expectation.
  const auto life = placed.certificate.not_after - placed.certificate.not_before;
  return std::min({life / 3, Nanoseconds(std::chrono::days(30)), placed.habit.value_or(life)});
}

void add_certificate_readings(const std::vector<PlacedCertificate>& all, const ClockOffsets& clocks,
                              WallTime now, Facts& into) {
  Nanoseconds ahead{};
  for (const auto& [member, clock] : clocks) {
    ahead = std::max(ahead, clock.least);
    add_refusals(all, clock, now, Readings(into).of("member", member));
  }
  for (const auto& placed : all) {
    const auto& [subject, not_before, not_after] = placed.certificate;
    const auto member = Readings(into).of("member", placed.member);
    const auto out = member.of("part", placed.part);
    const double life = seconds(not_after - not_before), left = seconds(not_after - now),
                 renewal = seconds(expected_renewal(placed));
    const auto when =
        left < 0 ? "expired " + spoken_duration(left) + " ago" : "expires in " + spoken_duration(left);
    out.add(kCertificateExpiry, left - seconds(ahead), fmt::format("the certificate {} {}", subject, when));
    out.add(kCertificateLifetime, life);
    out.add(kCertificateRenewal, renewal - std::min(life / 10, renewal / 3));
    if (placed.part == "leaf") compare_with_files(placed, all, member);
  }
}

void add_certificate_verdict(const std::string& member, const net::Served& served, Facts& into) {
  using Reason = net::CertificateDefect::Reason;
  constexpr std::array<std::string_view, 4> kReasons{"expired", "wrong_name", "untrusted", "not_yet_valid"};
  if (!served.verified) return;
  std::set<std::size_t> certain, guessed;
  std::set<std::string> texts;
  for (const auto& defect : served.defects) {
    const bool is_new =
        (defect.is_guess ? guessed : certain).insert(std::to_underlying(defect.reason)).second;
    if (!defect.is_guess) {
      texts.insert(defect.text);
    } else if (is_new) {
      const std::string_view fix = defect.reason == Reason::wrong_name
                                       ? "'server_name' to the name that clients use"
                                       : "'ca_file' under 'tls' to the CA that clients trust";
      into.warnings.push_back(gap(
          GapPart::certificates, GapReason::missing,
          fmt::format("{}: set {}, or 'insecure_skip_verify' to monitor only the dates", defect.text, fix),
          member));
    }
  }
  for (std::size_t reason = 0; reason < kReasons.size(); ++reason) {
    if (guessed.contains(reason) && !certain.contains(reason)) continue;
    const bool first = !certain.empty() && *certain.begin() == reason;
    Readings(into)
        .of("member", member)
        .of("reason", kReasons[reason])
        .add(kCertificateInvalid, first, first ? name_some(texts) : "");
  }
}

const net::Certificate* first_authority_to_expire(const std::vector<net::Certificate>& certificates) {
  const net::Certificate* out = nullptr;
  for (std::size_t i = 1; i < certificates.size(); ++i) {
    const auto& candidate = certificates[i];
    const auto is_renewal = [&candidate](const net::Certificate& other) {
      return other.not_after > candidate.not_after && other.subject == candidate.subject;
    };
    if ((out == nullptr || candidate.not_after < out->not_after) &&
        std::ranges::none_of(certificates, is_renewal))
      out = &candidate;
  }
  return out;
}

}  // namespace qw::probes
