#include "probes/systems/postgres/postgres_parameters.hpp"

#include <array>
#include <cstdlib>

namespace qw::probes {
namespace {

// A file that cannot be there: libpq then takes no other either.
constexpr std::string_view kNoFile = "/dev/null/none";

constexpr std::array kEnvironment{"PGOPTIONS",
                                  "PGSERVICE",
                                  "PGSERVICEFILE",
                                  "PGHOST",
                                  "PGREQUIREPEER",
                                  "PGLOADBALANCEHOSTS",
                                  "PGREQUIREAUTH",
                                  "PGSSLCERTMODE",
                                  "PGGSSDELEGATION",
                                  "PGSSLNEGOTIATION",
                                  "PGSSLCRLDIR",
                                  "PGSSLMAXPROTOCOLVERSION",
                                  "PGMINPROTOCOLVERSION",
                                  "PGMAXPROTOCOLVERSION",
                                  "PGKRBSRVNAME",
                                  "PGGSSLIB",
                                  "PGDATESTYLE",
                                  "PGTZ",
                                  "PGGEQO"};

std::string file(const std::string& path) {
  return path.empty() ? std::string(kNoFile) : path;
}

}  // namespace

std::span<const char* const> postgres_environment() {
  return kEnvironment;
}

void forget_postgres_environment() {
  for (const char* name : kEnvironment) ::unsetenv(name);
}

// No "options": a pooler refuses them, or leaves what they set to the next one who gets the session.
PostgresParameters::PostgresParameters(const PostgresLogin& login, const std::string& database,
                                       const net::HostPort& to, const std::string& address)
    : parameters_{{"hostaddr", address},
                  {"port", std::to_string(to.port)},
                  {"user", login.username},
                  // Without one, libpq would look for another: the server is to refuse this one instead.
                  {"password", login.password.empty() ? "not set" : std::string(login.password.reveal())},
                  {"dbname", database},
                  {"application_name", "quorumwatch"},
                  {"client_encoding", "UTF8"},
                  {"connect_timeout", "60"},  // looked at only by those who wait
                  // A write can wait for minutes, and must notice that its server is gone.
                  {"keepalives_idle", "10"},
                  {"keepalives_interval", "2"},
                  {"keepalives_count", "5"},
                  {"passfile", std::string(kNoFile)},
                  {"sslmode", login.sslmode},
                  {"sslrootcert", file(login.ca_file)},
                  {"sslcert", file(login.cert_file)},
                  {"sslkey", file(login.key_file)},
                  {"sslcrl", std::string(kNoFile)},
                  {"sslcompression", "0"},
                  {"sslsni", "1"},
                  {"ssl_min_protocol_version", "TLSv1.2"},
                  {"gssencmode", "disable"},
                  // Binding fails behind a proxy that terminates TLS, and with some kinds of certificate.
                  {"channel_binding", login.sslmode == "prefer" ? "disable" : "prefer"},
                  {"target_session_attrs", "any"}} {
  // libpq sends this name in the handshake, unless it is an address, and verifies it with verify-full.
  if (login.sslmode != "disable") {
    parameters_.push_back({"host", login.server_name.empty() ? to.host : login.server_name});
  }
  if (login.replication) parameters_.push_back({"replication", "true"});
}

std::vector<const char*> PostgresParameters::keys() const {
  std::vector<const char*> found;
  for (const auto& parameter : parameters_) found.push_back(parameter.key);
  found.push_back(nullptr);
  return found;
}

std::vector<const char*> PostgresParameters::values() const {
  std::vector<const char*> found;
  for (const auto& parameter : parameters_) found.push_back(parameter.value.c_str());
  found.push_back(nullptr);
  return found;
}

std::string_view PostgresParameters::get(std::string_view key) const {
  for (const auto& parameter : parameters_) {
    if (parameter.key == key) return parameter.value;
  }
  return {};
}

}  // namespace qw::probes
