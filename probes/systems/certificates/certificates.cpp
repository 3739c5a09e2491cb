// Measures when the certificates that members serve and that files hold end, by each member's clock.
// Asks for a handshake, and says nothing after it.
// Cannot see client certificates that are not among `files`.
#include "probes/common/access.hpp"
#include "probes/common/certificate_watch.hpp"

namespace qw::probes {
namespace {

class Certificates final : public Probe {
 public:
  Certificates(const Access& access, CertificateWatch watch) : watch_(std::move(watch)) {
    for (const auto& member : access.members) members_.insert(member.print());
  }
  Task<Result<Facts>> ask(Question /*question*/, SteadyTime deadline) override {
    Facts facts;
    facts.unanswered = co_await watch_.ask(members_, facts, deadline);
    if (members_.empty() && facts.readings.empty() && !facts.warnings.empty())
      co_return fail(ErrorKind::config, facts.warnings.front().text);
    co_return facts;
  }
  void inherit(Probe& before) override {
    if (auto* const other = dynamic_cast<Certificates*>(&before)) watch_.inherit(other->watch_);
  }

 private:
  std::set<std::string> members_;
  CertificateWatch watch_;
};

ProbeMaker read_certificates(config::Fields& fields) {
  auto access = read_http_access(fields, 443,
                                 "Addresses that speak TLS; the port is 443 if not given. A target with "
                                 "`tls` watches its own members by itself.",
                                 false);
  access.tls.enabled = true;
  CertificateWatch::Options options{.pause = std::chrono::minutes(1)};
  std::string protocol = "tls";
  fields.optional("server_name", &access.tls.server_name,
                  "The name that clients ask for (SNI). Empty: the host of each member.");
  fields.optional("protocol", config::Choice{&protocol, {"tls", "postgres"}},
                  "What the port speaks before the handshake.");
  fields.optional("files", &options.files,
                  "PEM files whose first certificate is watched too, and held against what is served under "
                  "the same subject.");
  fields.optional("renew_before", &options.renew_before,
                  "How long before their end they are renewed, where that is later than with a third of "
                  "their life or 30 days left. It is learnt from the first renewal.");
  fields.check("members", access.found || !access.members.empty() || !options.files.empty(),
               "needs at least one address, or 'files'");
  if (protocol == "postgres") options.greeting = net::Greeting::postgres;
  return [access, options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto tls = ProbeContext::tls(access.tls);
    if (!tls) return std::unexpected(tls.error());
    return std::make_unique<Certificates>(access, CertificateWatch(context, std::move(*tls), options));
  };
}

constexpr std::string_view kCertificatesAdvice = "Add `server_name` if the server has several certificates.";
constexpr KnownProgram kCertificatesPrograms[] = {
    {.program = "haproxy",
     .listens_on = 443,
     .probe_port = 443,
     .complete = true,
     .advice = kCertificatesAdvice},
    {.program = "nginx",
     .listens_on = 443,
     .probe_port = 443,
     .complete = true,
     .advice = kCertificatesAdvice},
};

}  // namespace

extern const ProbeKind kCertificates;
const ProbeKind kCertificates{
    .system = "certificates",
    .summary = "The certificates of TLS ports and of files",
    .measures =
        "When each certificate and its authorities end, and whose clock refuses one already; a renewal that "
        "is overdue; a file that is newer than what is served. Every target with `tls` has these metrics for "
        "its members.",
    .asks =
        "A handshake each minute (of other targets each ten), ten times as often while a renewal is due; no "
        "permission needed.",
    .cannot_see =
        "Client certificates that are not among `files`. The clock of a member whose host no target names in "
        "the same way. An authority that is neither sent nor in `ca_file`.",
    .metrics = certificate_families(),
    .read = read_certificates,
    .reads_others = true,
    .programs = kCertificatesPrograms,
};

}  // namespace qw::probes
