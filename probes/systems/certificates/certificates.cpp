// Measures when the certificates of members and files expire, by each member's clock, and
// whether clients accept them. Performs a handshake, and ends the session after it.
// Cannot see client certificates that are not among `files`.
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/runbook_variables.hpp"

namespace qw::probes {
namespace {

class Certificates final : public Probe {
 public:
  Certificates(const Access& access, CertificateWatch watch) : watch_(std::move(watch)) {
    for (const auto& member : access.members) members_.insert(member.print());
  }
  Task<Result<Facts>> ask(Question /*question*/, SteadyTime deadline) override {
    Facts facts;
    auto outcome = co_await watch_.poll(members_, facts, deadline);
    facts.unanswered = std::move(outcome.unanswered);
    facts.responded = std::move(outcome.responded);
    // Files are not members. A hung mount is reported as a gap, which only a successful round can have.
    if (facts.responded.empty() && (outcome.file_read || (members_.empty() && outcome.file_timed_out)))
      facts.responded.emplace_back();
    if (members_.empty() && facts.responded.empty() && !facts.warnings.empty())
      co_return fail(ErrorKind::config, facts.warnings.front().text);
    co_return facts;
  }

 private:
  std::set<std::string> members_;
  CertificateWatch watch_;
};

net::Greeting greeting_named(std::string_view protocol) {
  if (protocol == "postgres") return net::Greeting::postgres;
  if (protocol == "mysql") return net::Greeting::mysql;
  if (protocol == "smtp") return net::Greeting::smtp;
  if (protocol == "imap") return net::Greeting::imap;
  return protocol == "ldap" ? net::Greeting::ldap : net::Greeting::none;
}

ProbeMaker read_certificates(config::Fields& fields) {
  auto access = read_http_access(fields, 443,
                                 "Addresses of TLS servers. The default port is 443. Other targets with "
                                 "`tls` already monitor their own members' certificates.",
                                 false);
  access.tls.enabled = true;

  CertificateWatch::Options options{.pause = std::chrono::minutes(1), .as_client = true};
  std::string protocol = "tls";
  fields.optional(
      "server_name", &access.tls.server_name,
      "Server name to request (SNI) and to expect in the certificate. Defaults to each member's host.");
  fields.optional("protocol", config::Choice{&protocol, {"tls", "postgres", "mysql", "smtp", "imap", "ldap"}},
                  "Protocol that the port uses before the TLS handshake (STARTTLS). Ports that start with "
                  "TLS, such as 465, 636 and 993, need `tls`.");
  bool dual = false;
  fields.optional("dual_certificates", &dual,
                  "Whether the members serve both an RSA and an ECDSA certificate. Both are then checked.");
  fields.optional("files", &options.files,
                  "PEM or DER files to monitor, with all their certificates. The first certificate in each "
                  "file is also compared with served "
                  "certificates that have the same subject.");
  fields.optional(
      "renew_before", &options.renew_before,
      "How long before expiry certificates are renewed. Set this if renewal happens later than with a third "
      "of the lifetime or 30 days remaining. The value is also learned from the first observed renewal.");

  fields.check("members", access.found || !access.members.empty() || !options.files.empty(),
               "needs at least one address, or 'files'");
  fields.check("dual_certificates", !dual || (protocol != "mysql" && protocol != "postgres"),
               "MySQL and PostgreSQL serve only one certificate: remove this key");

  if (!options.renew_before) options.renew_before = access.tls.renew_before;
  options.greeting = greeting_named(protocol);
  if (dual) options.key_types = {net::KeyType::rsa, net::KeyType::ecdsa};
  // Each check is a denied login in the server's log.
  if (options.greeting == net::Greeting::mysql) options.pause = std::chrono::minutes(10);

  return [access, options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto tls = ProbeContext::tls(access.tls);
    if (!tls) return std::unexpected(tls.error());
    return std::make_unique<Certificates>(access, CertificateWatch(context, std::move(*tls), options));
  };
}

constexpr std::string_view kCertificatesAdvice =
    "Add `server_name`, the name that clients use, and `tls.ca_file` for a private CA.";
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

void add_certificates_variables(RunbookVariables& variables) {
  const auto protocol = variables.value("protocol", "tls");
  add_s_client(variables, protocol == "tls" ? "" : protocol);
  variables.add("MEMBER_ADDRESSES", RunbookVariables::join(variables.addresses("members", 443)));
}

}  // namespace

extern const ProbeKind kCertificates;
const ProbeKind kCertificates{
    .system = "certificates",
    .summary = "Certificates on TLS ports and in files",
    .asks =
        "A TLS handshake every minute (every 10 minutes for MySQL and for other targets), and 10 times as "
        "often while a "
        "renewal is due. No permissions are required.",
    .metrics = certificate_families(),
    .read = read_certificates,
    .reads_others = true,
    .programs = kCertificatesPrograms,
    .runbook_variables = add_certificates_variables,
};

}  // namespace qw::probes
