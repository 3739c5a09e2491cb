// Any bytes as a reply of Pacemaker, HAProxy, multipathd, a name server, a STARTTLS server or an identity
// provider, or as a certificate or an AWS credentials file: no crash.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/core/net/address_reply.hpp"
#include "daemon/core/net/certificate.hpp"
#include "probes/common/login/oauth.hpp"
#include "probes/common/login/wire/aws_keys.hpp"
#include "probes/common/login/wire/oauth_reply.hpp"
#include "probes/systems/haproxy/wire/haproxy_stats.hpp"
#include "probes/systems/multipath/wire/multipath_reply.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_status.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(qw::wire::parse_pacemaker_status(text));
  static_cast<void>(qw::wire::without_exit_reasons(text));
  static_cast<void>(qw::wire::parse_haproxy_stats(text));
  static_cast<void>(qw::wire::parse_multipath_maps(text));
  static_cast<void>(qw::net::read_address_reply(text, {.name = "x"}));
  static_cast<void>(qw::net::read_address_reply(text, {.name = "x", .type = qw::net::DnsType::soa}));
  static_cast<void>(qw::net::parse_certificates(text));
  static_cast<void>(qw::net::mysql_offers_tls(text));
  static_cast<void>(qw::net::read_ldap_result(text));
  static_cast<void>(qw::probes::read_oauth_credentials(text, {}));
  static_cast<void>(qw::wire::parse_oauth_error(text));
  static_cast<void>(qw::wire::parse_jwt_expiry(text));
  static_cast<void>(qw::wire::parse_aws_profile(text, "default"));
  static_cast<void>(qw::wire::parse_aws_metadata_keys(text));
  static_cast<void>(qw::wire::parse_aws_role_name(text));
  static_cast<void>(qw::wire::parse_sts_keys(text));
  static_cast<void>(qw::wire::parse_aws_error(text));
  return 0;
}
