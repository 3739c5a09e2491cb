#pragma once
#include <map>
#include <string>

#include "daemon/core/model/requirements.hpp"
#include "daemon/core/model/tuning.hpp"
#include "probes/own_host.hpp"

namespace qw {

/// In lower case and without a trailing dot, or the usual form of an IP address.
std::string normalise_host(std::string_view name);
bool is_ip_address(const std::string& name);
/// Whether the name means a different machine to each machine that uses it.
bool is_loopback_name(const std::string& name);
/// A loopback address that is not a usual name of the whole machine. Labs give one to each simulated host.
bool is_lab_address(const std::string& name);
/// "db-1" of "db-1.example".
bool is_short_form(const std::string& name, const std::string& full);
bool share_a_name(const HostSet& some, const HostSet& others);

/// The name and addresses of this machine. Empty in a Pod, which may not see those of its node.
HostSet names_of_machine(const probes::OwnNames& own);

/// All that the daemon knows about machines.
struct HostEvidence {
  HostNames configured = {};                    ///< `hosts`
  std::map<std::string, HostSet> nodes = {};    ///< the addresses of each Kubernetes node, if known
  std::map<std::string, HostSet> lookups = {};  ///< from DNS, by normalised name
  probes::OwnNames own = {};
  HostSet caller = {};  ///< the name and all addresses of the caller's machine, if it sent them
};

struct Machine {
  HostSet aliases = {};      ///< normalised names and addresses
  bool is_named = false;     ///< an entry of `hosts`, or a Kubernetes node
  bool is_complete = false;  ///< its addresses come from the machine itself or from Kubernetes

  void merge(const Machine& other);
};

/// Recognises one machine under several names, since one target may list it by name and another by address.
class HostAliases {
 public:
  explicit HostAliases(const HostEvidence& evidence);

  /// For a name as the daemon uses it.
  Machine identify(const std::string& name) const;
  /// For a name as the caller uses it. A short name also stands for the full names in `known`.
  Machine identify_requested(const std::string& name, const HostSet& known) const;

 private:
  HostSet resolve(const std::string& name) const;
  Machine identify_caller() const;

  const HostEvidence* evidence_;
  std::vector<Machine> machines_;
  std::multimap<std::string, std::size_t> by_alias_;
  bool is_caller_local_ = false;
};

}  // namespace qw
