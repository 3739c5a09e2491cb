#pragma once
#include <map>
#include <string>

#include "daemon/core/model/requirements.hpp"
#include "daemon/core/net/resolver.hpp"
#include "probes/own_host.hpp"

namespace qw {

/// Recognises one machine under several names, since one target may list it by name and another by address.
class HostAliases {
 public:
  /// `tuning` has the configuration's `hosts`, and may be null.
  HostAliases(TuningPtr tuning, const probes::OwnNames& own);

  /// Looks up the addresses of those names that it has not seen before.
  Task<void> resolve(HostSet names, net::Resolver& resolver, SteadyTime deadline);
  /// The `candidates` that may be the same machine as `name`.
  HostSet find(const std::string& name, const HostSet& candidates) const;
  const HostSet& configured() const { return configured_; }
  /// A name whose lookup timed out, so that it could be any of the addresses. Empty if there is none.
  std::string ambiguous_name() const { return has_addresses_ ? timed_out_ : ""; }

 private:
  std::string canonical(std::string_view name) const;
  HostSet aliases_of(const std::string& name) const;

  TuningPtr tuning_;
  HostSet configured_, own_;
  std::map<std::string, HostSet> addresses_;
  std::string timed_out_;
  bool has_addresses_ = false;
};

}  // namespace qw
