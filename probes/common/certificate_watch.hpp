#pragma once
#include <map>
#include <set>
#include "probes/common/bookmarks.hpp"
#include "probes/common/certificate_readings.hpp"

namespace qw::probes {

/// Reads what members serve and what files hold: rarely, unless a renewal is due.
class CertificateWatch {
 public:
  struct Options {
    net::Greeting greeting = net::Greeting::none;
    std::optional<Nanoseconds> renew_before = std::nullopt;  ///< until a renewal was seen
    std::vector<config::Path> files = {};
    Nanoseconds pause = std::chrono::minutes(10);
  };
  CertificateWatch(const ProbeContext& context, std::shared_ptr<net::TlsContext> tls, Options options);

  /// Adds the readings, and returns those of `members` that did not show theirs when last asked.
  Task<std::vector<Unanswered>> ask(std::set<std::string> members, Facts& into, SteadyTime deadline);
  /// All is read anew, since the secrets may be new; what was served shows whether it was renewed.
  void inherit(CertificateWatch& before);

 private:
  struct Source {
    std::vector<net::Certificate> chain;  ///< the last that was read
    std::optional<Unanswered> failure;
    SteadyTime next;
  };
  Task<bool> read_member(std::string member, SteadyTime deadline);
  Task<bool> read_file(std::string path);
  void note(const std::string& name, Result<std::vector<net::Certificate>> chain, SteadyTime sent);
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
