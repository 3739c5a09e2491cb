#include "daemon/app/host_aliases.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

bool is_ip_literal(const std::string& name) {
  boost::system::error_code invalid;
  asio::ip::make_address(name, invalid);
  return !invalid;
}

bool is_short_form(const std::string& name, const std::string& full) {
  return full.starts_with(name + ".") && !is_ip_literal(full);
}

bool share_a_name(const HostSet& some, const HostSet& others) {
  return std::ranges::any_of(some, [&others](const std::string& name) {
    return std::ranges::any_of(others, [&name](const std::string& other) {
      return name == other || is_short_form(name, other) || is_short_form(other, name);
    });
  });
}

}  // namespace

HostAliases::HostAliases(TuningPtr tuning, const probes::OwnNames& own) : tuning_(std::move(tuning)) {
  if (tuning_ && tuning_->hosts) {
    for (const auto& [address, machine] : *tuning_->hosts) configured_.insert(machine);
  }
  auto names = own.addresses;
  names.insert({"localhost", "127.0.0.1", "::1", own.host_name, own.node});
  for (const auto& name : names) own_.insert(canonical(name));
  own_.erase("");
}

std::string HostAliases::canonical(std::string_view name) const {
  return lower_case(configured_.contains(name) ? name : machine_of(tuning_.get(), name));
}

Task<void> HostAliases::resolve(HostSet names, net::Resolver& resolver, SteadyTime deadline) {
  std::erase_if(names, [this](const std::string& name) {
    return name.empty() || configured_.contains(name) || addresses_.contains(name);
  });
  if (names.empty()) co_return;
  std::vector<Task<Result<std::vector<asio::ip::address>>>> lookups;
  for (const auto& name : names) lookups.push_back(resolver.resolve(name, deadline));
  const auto results = co_await async::all(std::move(lookups));

  auto result = results.begin();
  for (const auto& name : names) {
    auto& addresses = addresses_[name];
    has_addresses_ = has_addresses_ || is_ip_literal(name);
    if (*result) {
      for (const auto& address : **result) addresses.insert(canonical(address.to_string()));
    } else if (result->error().kind() == ErrorKind::timeout) {
      timed_out_ = name;
    }
    ++result;
  }
}

HostSet HostAliases::aliases_of(const std::string& name) const {
  auto out = addresses_.contains(name) ? addresses_.at(name) : HostSet();
  out.insert(canonical(name));
  out.erase("");
  return out;
}

HostSet HostAliases::find(const std::string& name, const HostSet& candidates) const {
  auto aliases = aliases_of(name);
  // The addresses of a full name also belong to its short form.
  for (const auto& candidate : candidates) {
    if (share_a_name({canonical(name)}, {canonical(candidate)})) aliases.merge(aliases_of(candidate));
  }
  if (share_a_name(aliases, own_)) aliases.insert(own_.begin(), own_.end());

  auto out = candidates;
  std::erase_if(out,
                [&](const std::string& candidate) { return !share_a_name(aliases, aliases_of(candidate)); });
  return out;
}

}  // namespace qw
