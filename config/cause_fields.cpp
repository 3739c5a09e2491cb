#include "config/cause_fields.hpp"

#include <fmt/format.h>

#include <utility>

#include "config/file_fields.hpp"
#include "config/reader.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::config {
namespace {

void read_machine(Reader& fields, const std::string& machine, HostNames& hosts) {
  std::vector<std::string> addresses;
  fields.required(machine, &addresses, "");
  fields.check(machine, is_target_name(machine),
               "the name of a host must be 1 to 128 of the characters a-z, A-Z, 0-9, '_', '.', ':' and '-'");
  fields.check(machine, !addresses.empty(), "must list at least one address or name");
  for (const auto& address : addresses) {
    // Not quoted in the message: a URL may contain a password.
    const bool plain = !address.empty() && host_of(address) == address && !address.contains('@');
    fields.check(machine, plain,
                 "must list IP addresses or host names, without a scheme, a port or brackets");
    if (!plain) continue;
    const auto& owner = hosts.try_emplace(address, machine).first->second;
    fields.check(
        machine, owner == machine,
        fmt::format("{} already belongs to the host {}; list it only once", quote(address), quote(owner)));
  }
}

/// The README of 0.7.0 prescribes `causes: {explain: true}`, so the key is accepted, but not documented.
void accept_causes(Reader& root) {
  if (!root.is_set("causes")) return;
  root.object("causes", "", [](Fields& keys) {
    bool explain = true;
    keys.optional("explain", &explain, "");
    keys.check("explain", explain,
               "symptoms are always folded under their cause; remove the key causes, and route the alerts "
               "about causes, such as QuorumwatchHostUnreachable, by their labels team and severity");
  });
}

}  // namespace

void read_hosts(Reader& root, CausesOptions& options) {
  accept_causes(root);
  HostNames hosts;
  root.object("hosts", kHostsDoc, [&](Fields& fields) {
    auto& reader = static_cast<Reader&>(fields);
    if (reader.node() == nullptr) return;
    for (const Entry& entry : reader.node()->entries) read_machine(reader, entry.key, hosts);
  });
  if (!hosts.empty()) options.hosts = std::make_shared<const HostNames>(std::move(hosts));
}

}  // namespace qw::config
