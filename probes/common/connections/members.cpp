#include "probes/common/connections/members.hpp"

#include <fmt/format.h>

#include "daemon/core/base/typed_text.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMaxMembers = 64;

Result<net::HostPort> parse_member(std::string_view text, std::uint16_t default_port, bool http) {
  if (text.contains(','))
    return fail(ErrorKind::config, "expected one address; for several, write a list: [a:1, b:1]");
  if (http) {
    // A system that has no port of its own has that of the scheme.
    if (default_port == 80 && text.starts_with("https://")) default_port = 443;
    for (const std::string_view scheme : {"http://", "https://"}) {
      if (!text.starts_with(scheme)) continue;
      text.remove_prefix(scheme.size());
      if (text.ends_with('/')) text.remove_suffix(1);
      break;
    }
  }
  return net::HostPort::parse(text, default_port);
}

}  // namespace

config::AddressRule address_rule(std::uint16_t default_port, bool required, bool http) {
  return {.required = required,
          .canonical = [default_port, http](const std::string& text) -> Result<std::string> {
            const auto address = parse_member(text, default_port, http);
            if (!address) return std::unexpected(address.error());
            return address->print();
          }};
}

std::vector<net::HostPort> read_members(config::Fields& fields, const MemberKey& key,
                                        const std::vector<std::string>& texts,
                                        std::set<net::HostPort>& seen) {
  std::vector<net::HostPort> members;
  for (const std::string& text : texts) {
    auto member = parse_member(text, key.default_port, key.http);
    if (!member) {
      fields.check(key.key, false, fmt::format("{}: {}", quote_typed(text), member.error().message()));
      continue;
    }
    const bool is_new = seen.insert(*member).second;
    fields.check(key.key, is_new, fmt::format("{} is listed twice", member->print()));
    fields.note_port(member->port);
    if (is_new) members.push_back(std::move(*member));
  }
  fields.check(key.key, texts.size() <= kMaxMembers, fmt::format("has more than {} addresses", kMaxMembers));
  return members;
}

}  // namespace qw::probes
