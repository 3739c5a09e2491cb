#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::wire {

struct PacemakerNode {
  bool online = false, unclean = false, standby = false, maintenance = false;
  bool expected = false;  ///< false: it was shut down in order, or fenced
  bool remote = false;    ///< a Pacemaker Remote node, which has no vote
};

/// What one node at a time runs: a primitive, or the promoted role of a clone.
struct PacemakerResource {
  std::set<std::string> nodes;  ///< that run it
  bool should_run = true;  ///< false: it is disabled, removed or not managed, or needs a resource that is
  bool moving = false;     ///< it starts, stops or migrates
  bool promotable = false;
  bool failed = false;  ///< it is still assigned to `nodes`, where it has failed and was not recovered
};

/// A primitive in a clone that is not promotable.
struct PacemakerClone {
  unsigned instances = 0;   ///< that are active and have not failed
  bool should_run = false;  ///< as in PacemakerResource
  std::string failure;      ///< one of its failed actions
};

/// The cluster as one node believes it to be.
struct PacemakerStatus {
  std::string self;
  bool quorate = false, fencing = false, maintenance = false;
  bool has_dc = false;          ///< false during the election of a DC, when `quorate` is not yet known
  bool ignores_quorum = false;  ///< no-quorum-policy=ignore
  Nanoseconds fencing_timeout{};
  std::map<std::string, PacemakerNode> nodes;
  std::map<std::string, PacemakerResource> resources;
  std::map<std::string, PacemakerClone> clones;
  unsigned devices = 0, devices_running = 0;  ///< that fence
  std::vector<std::string> fenced;            ///< by its history, the newest first
  std::set<std::string> not_fenced;           ///< nodes whose fencing failed
};

/// A line with the node's name, optionally the CIB's constraints and tickets, then what `crm_mon
/// --output-as=xml` prints (Pacemaker 2.0.3 to 3). Errors: rejected, with crm_mon's words; protocol.
Result<PacemakerStatus> parse_pacemaker_status(std::string_view text);

/// Removes the words of resource and fence agents, which can quote a command line or a database's error.
std::string without_exit_reasons(std::string_view text);

}  // namespace qw::wire
