#pragma once
#include <map>
#include <set>
#include "probes/common/bookmarks.hpp"
#include "probes/common/certificates/certificate_readings.hpp"
#include "probes/common/connections/backoff.hpp"

namespace qw::probes {

/// Reads what members serve and what files hold: rarely, unless a renewal is due.
class CertificateWatch {
 public:
  struct Options {
    net::Greeting greeting = net::Greeting::none;
    std::optional<Nanoseconds> renew_before = std::nullopt;  ///< until a renewal was seen
    std::vector<config::Path> files = {};
    Nanoseconds pause = std::chrono::minutes(10);
    /// Check every address of a member's host name, and report whether clients would accept the certificates.
    /// Other targets find that out on their own connections.
    bool as_client = false;
    std::vector<net::KeyType> key_types = {net::KeyType::any};
  };
  CertificateWatch(const ProbeContext& context, std::shared_ptr<net::TlsContext> tls, Options options);

  /// Adds the readings, and returns those of `members` that did not show theirs when last asked.
  Task<std::vector<Unanswered>> ask(std::set<std::string> members, Facts& into, SteadyTime deadline);

 private:
  struct Source {
    net::Served served;  ///< the last that was read
    std::optional<Unanswered> failure;
    SteadyTime next;
    std::shared_ptr<const net::LimitedRequest> connections;  ///< null until the first handshake
    /// MySQL blocks this host after 100 failed handshakes.
    Backoff handshakes{{0, std::chrono::minutes(1), std::chrono::hours(24)}};
  };
  Task<bool> read_member(std::string member, SteadyTime deadline);
  Task<bool> read_file(std::string path);
  void note(const std::string& name, Result<net::Served> served, SteadyTime sent);
  void place(const std::string& name, std::string_view part, std::vector<PlacedCertificate>& into);
  PlacedCertificate place_first(const std::string& name, std::string_view part);

  ProbeContext context_;
  std::shared_ptr<net::TlsContext> tls_;
  Options options_;
  std::map<std::string, Source> sources_;  ///< by member or path
  Bookmarks habits_;  ///< seconds that were left at a renewal, by the hash of the subject
  ClockOffsets clocks_;
  SteadyTime next_clocks_;
};

/// `make` as it is, or where `tls` is on with a watch on the certificates of the members that answer.
ProbeMaker with_certificates(const config::TlsOptions& tls, ProbeMaker make,
                             CertificateWatch::Options options = {});

}  // namespace qw::probes
