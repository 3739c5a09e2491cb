#include "probes/systems/mongodb/mongodb_options.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/letters.hpp"
#include "probes/common/connections/members.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/service/write_check.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kSeedPrefix = "_mongodb._tcp.";

bool is_seed_list_name(std::string_view name) {
  return !name.empty() && name.size() <= 230 && !name.contains("..") && is_alphanumeric(name.front()) &&
         is_alphanumeric(name.back()) &&
         std::ranges::all_of(name, [](char c) { return is_alphanumeric(c) || c == '-' || c == '.'; });
}

/// The SRV name that `srv` stands for; empty if the key is absent. The message must not quote the value,
/// because a connection string may contain a password.
std::string read_seed_list(config::Fields& fields) {
  constexpr std::string_view kScheme = "mongodb+srv://";
  std::string text;
  fields.optional("srv", &text,
                  "Instead of `members`: a DNS seed list, as NAME or mongodb+srv://NAME. It implies `tls`. "
                  "Its TXT record is not read.");
  if (text.empty()) return {};
  std::string_view name = text;
  if (name.starts_with(kScheme)) name.remove_prefix(kScheme.size());
  if (name.ends_with('/')) name.remove_suffix(1);
  const bool valid = is_seed_list_name(name);
  fields.check("srv", valid,
               "expected mongodb+srv://NAME without credentials, port, database or options; use 'username', "
               "'password_file' and 'auth_source'");
  fields.check("srv", !fields.is_set("members"), "cannot be combined with 'members'");
  return std::string(kSeedPrefix).append(valid ? name : "invalid");
}

/// A forged record must not send the login to a foreign host. The DNS seed list specification allows hosts in
/// the seed's parent domain, or below the seed itself if it has fewer than three labels.
void restrict_to_seed_domain(config::AddressRule& rule) {
  std::string_view seed = std::string_view(rule.default_dns).substr(kSeedPrefix.size());
  if (std::ranges::count(seed, '.') >= 2) seed.remove_prefix(seed.find('.') + 1);
  rule.canonical = [domain = lower_case(seed),
                    parse = std::move(rule.canonical)](const std::string& text) -> Result<std::string> {
    auto address = parse(text);
    if (!address) return address;
    auto host = lower_case(address->substr(0, address->rfind(':')));
    if (host.ends_with('.')) host.pop_back();
    if (host.ends_with("." + domain)) return address;
    return fail(ErrorKind::protocol, "the seed list names a host outside its domain " + domain);
  };
}

bool is_connection_string(const std::string& text) {
  return text.starts_with("mongodb://") || text.starts_with("mongodb+srv://");
}

}  // namespace

MongoOptions read_mongo_options(config::Fields& fields) {
  MongoOptions out;
  auto rule = address_rule(kMongoPort, false);
  rule.default_dns = read_seed_list(fields);
  if (!rule.default_dns.empty() && !fields.is_set("members")) restrict_to_seed_domain(rule);
  std::vector<std::string> texts;
  out.access.found = fields.addresses("members", &texts, rule,
                                      "Address of every member of a replica set, or of the mongos routers of "
                                      "a sharded cluster (default port 27017).");
  fields.check("members", std::ranges::none_of(texts, is_connection_string),
               "expected HOST[:PORT] instead of a connection string; for mongodb+srv://NAME, use 'srv'");
  std::set<net::HostPort> seen;
  out.access.members = read_members(fields, {.default_port = kMongoPort}, texts, seen);
  fields.check("members", out.access.found || !texts.empty(), "needs at least one address, or set 'srv'");
  config::watched_tls_fields(fields, out.access.tls);
  out.access.tls.enabled |= !rule.default_dns.empty();

  out.account.login = read_login(fields, "A user for SCRAM authentication, if access control is enabled.");
  fields.optional("auth_source", &out.account.auth_source, "The database in which the user is defined.");
  fields.check("auth_source", !out.account.auth_source.empty() && out.account.auth_source != "$external",
               "expected the name of a database; X.509, LDAP, Kerberos and AWS logins are not supported");
  clock_profile_field(fields, out.clock_profile);
  out.write_check = write_check_field(fields, "appending a no-op to the oplog");
  return out;
}

}  // namespace qw::probes
