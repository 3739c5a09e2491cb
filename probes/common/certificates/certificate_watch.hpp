#pragma once
#include <map>
#include <set>
#include "probes/common/bookmarks.hpp"
#include "probes/common/certificates/certificate_readings.hpp"
#include "probes/common/connections/backoff.hpp"

namespace qw::probes {

/// Reads the certificates of members and files, more often while a renewal is due.
class CertificateWatch {
 public:
  struct Options {
    net::Greeting greeting = net::Greeting::none;
    std::optional<Nanoseconds> renew_before = std::nullopt;  ///< used until a renewal is observed
    std::vector<config::Path> files = {};
    Nanoseconds pause = std::chrono::minutes(10);
    /// Check every address of a member's host name, and report whether clients would accept the certificates.
    /// Other targets find that out on their own connections.
    bool as_client = false;
    std::vector<net::KeyType> key_types = {net::KeyType::any};
  };
  CertificateWatch(const ProbeContext& context, std::shared_ptr<net::TlsContext> tls, Options options);

  /// The outcome of each source's last read.
  struct Outcome {
    std::vector<Responded> responded;  ///< members
    std::vector<Unanswered> unanswered;
    bool file_read = false;
    bool file_timed_out = false;
  };
  /// Reads the sources that are due, and adds the readings and warnings of all sources.
  Task<Outcome> poll(std::set<std::string> members, Facts& into, SteadyTime deadline);

 private:
  struct Source {
    net::Served served;  ///< the last that was read
    std::optional<Unanswered> failure;
    SteadyTime next;
    SteadyTime listed;                                       ///< the last poll that included it
    std::shared_ptr<const net::LimitedRequest> connections;  ///< null until the first handshake
    /// MySQL blocks this host after 100 failed handshakes.
    Backoff handshakes{{0, std::chrono::minutes(1), std::chrono::hours(24)}};
  };
  using Sources = std::map<std::string, Source>;  ///< by member or path

  Source& source_of(const std::string& name) { return (*sources_)[name]; }
  Task<void> read_due(const std::set<std::string>& members, SteadyTime deadline);
  Task<bool> read_member(std::string member, SteadyTime deadline);
  Task<bool> read_file(std::string path, Nanoseconds timeout);
  void note(const std::string& name, Result<net::Served> served, SteadyTime sent);
  void place(const std::string& name, std::string_view part, std::vector<PlacedCertificate>& into);
  PlacedCertificate place_first(const std::string& name, std::string_view part);

  ProbeContext context_;
  std::shared_ptr<net::TlsContext> tls_;
  Options options_;
  /// Kept across a change of members, because the previous certificate shows whether a renewal took place.
  std::shared_ptr<Sources> sources_;
  bool first_poll_ = true;
  Bookmarks habits_;  ///< the remaining lifetime at the last renewal, in seconds, by the hash of the subject
  ClockOffsets clocks_;
  SteadyTime next_clocks_;
};

/// Returns `make`, extended with a watch on the certificates of responding members if `tls` is enabled.
ProbeMaker with_certificates(const config::TlsOptions& tls, ProbeMaker make,
                             CertificateWatch::Options options = {});

}  // namespace qw::probes
