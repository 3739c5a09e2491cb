#include "daemon/app/host_aliases.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <utility>

#include "daemon/core/base/letters.hpp"

namespace qw {
namespace {

std::optional<boost::asio::ip::address> parse_host_address(const std::string& name) {
  boost::system::error_code invalid;
  const auto address = boost::asio::ip::make_address(name, invalid);
  if (invalid) return std::nullopt;
  if (address.is_v4() || !address.to_v6().is_v4_mapped()) return address;
  return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6());
}

/// One shared address proves nothing, because many machines have the same address on a container bridge.
bool is_own_machine(const HostSet& caller, const probes::OwnNames& own) {
  if (caller.contains(normalise_host(own.host_name)))
    return own.addresses.empty() || share_a_name(caller, own.addresses);
  return !own.addresses.empty() && std::ranges::includes(caller, own.addresses);
}

}  // namespace

std::string normalise_host(std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  const auto address = parse_host_address(std::string(name));
  return address ? address->to_string() : lower_case(name);
}

bool is_ip_address(const std::string& name) {
  return parse_host_address(name).has_value();
}

bool is_loopback_name(const std::string& name) {
  const auto host = normalise_host(name);
  if (const auto address = parse_host_address(host))
    return address->is_loopback() || address->is_unspecified();
  const auto label = host.substr(0, host.find('.'));
  return label == "localhost" || label == "localhost4" || label == "localhost6" || label == "ip6-localhost" ||
         label == "ip6-loopback" || host.ends_with(".localhost");
}

bool is_lab_address(const std::string& name) {
  const auto host = normalise_host(name);
  // Debian resolves the machine's own name to 127.0.1.1.
  return host.starts_with("127.") && is_ip_address(host) && host != "127.0.0.1" && host != "127.0.1.1";
}

bool is_short_form(const std::string& name, const std::string& full) {
  return full.starts_with(name + ".") && !is_ip_address(full);
}

bool share_a_name(const HostSet& some, const HostSet& others) {
  return std::ranges::any_of(some, [&others](const std::string& name) { return others.contains(name); });
}

HostSet names_of_machine(const probes::OwnNames& own) {
  if (!own.node.empty()) return {};
  auto names = own.addresses;
  if (is_valid_host(own.host_name)) names.insert(normalise_host(own.host_name));
  return names;
}

void Machine::merge(const Machine& other) {
  aliases.insert(other.aliases.begin(), other.aliases.end());
  is_named = is_named || other.is_named;
  is_complete = is_complete || other.is_complete;
}

HostAliases::HostAliases(const HostEvidence& evidence)
    : evidence_(&evidence), is_caller_local_(is_own_machine(evidence.caller, evidence.own)) {
  for (const auto& [address, name] : evidence.configured) {
    machines_.push_back({.aliases = resolve(address), .is_named = true});
    machines_.back().aliases.insert(normalise_host(name));
  }
  for (const auto& [name, addresses] : evidence.nodes) {
    machines_.push_back({.aliases = addresses, .is_named = true, .is_complete = !addresses.empty()});
    machines_.back().aliases.merge(resolve(name));
  }
  // A Pod may not see the addresses of its node.
  const auto& own = evidence.own;
  machines_.push_back(
      {.aliases = own.addresses, .is_named = !own.node.empty(), .is_complete = own.node.empty()});
  machines_.back().aliases.insert(
      {"localhost", "127.0.0.1", "::1", normalise_host(own.host_name), normalise_host(own.node)});
  machines_.back().aliases.erase("");

  for (std::size_t i = 0; i < machines_.size(); ++i) {
    for (const auto& alias : machines_[i].aliases) by_alias_.emplace(alias, i);
  }
}

HostSet HostAliases::resolve(const std::string& name) const {
  const auto host = normalise_host(name);
  auto out = evidence_->lookups.contains(host) ? evidence_->lookups.at(host) : HostSet();
  out.insert(host);
  return out;
}

Machine HostAliases::identify(const std::string& name) const {
  Machine out{.aliases = resolve(name)};
  std::vector<std::string> pending(out.aliases.begin(), out.aliases.end());
  for (std::size_t i = 0; i < pending.size(); ++i) {
    for (auto [entry, end] = by_alias_.equal_range(pending[i]); entry != end; ++entry) {
      const auto& machine = machines_[entry->second];
      std::ranges::set_difference(machine.aliases, out.aliases, std::back_inserter(pending));
      out.merge(machine);
    }
  }
  return out;
}

Machine HostAliases::identify_caller() const {
  auto out = is_caller_local_ ? identify("localhost") : Machine();
  const auto& own = evidence_->own;
  for (const auto& name : evidence_->caller) {
    if (!own.addresses.contains(name) && name != normalise_host(own.host_name)) out.merge(identify(name));
  }
  out.is_complete = true;
  return out;
}

Machine HostAliases::identify_requested(const std::string& name, const HostSet& known) const {
  const auto host = normalise_host(name);
  auto out = identify(host);
  if (is_loopback_name(host)) {
    if (evidence_->caller.empty()) {
      // The request may have come through a tunnel.
      out.is_complete = false;
      return out;
    }
    // A lab uses addresses such as 127.0.0.2 for separate hosts.
    return is_caller_local_ && host.starts_with("127.") ? out : identify_caller();
  }
  if (evidence_->caller.contains(host)) out.merge(identify_caller());

  const bool is_named = out.is_named;
  for (const auto& full : known) {
    if (!is_short_form(host, normalise_host(full))) continue;
    if (const auto other = identify(full); !is_named || !other.is_named) out.merge(other);
  }
  return out;
}

}  // namespace qw
