#pragma once
#include <map>
#include <string>
#include <vector>
#include "daemon/core/base/error.hpp"

namespace qw::wire {

struct HaproxyServer {
  enum class State : std::uint8_t {
    unknown,  ///< it was not checked yet since a reload
    up,
    failing,    ///< still up, and its last check failed
    unchecked,  ///< it gets traffic, and has no health check
    down,
    off,         ///< on purpose: maintenance, drained, weight 0
    unresolved,  ///< MAINT (resolution): DNS has no address for this slot
  };
  std::string name, address;  ///< the address needs show-legends, or a socket with level operator
  State state = State::unknown;
  bool backup = false, warming = false;
  std::uint64_t weight = 0, sessions = 0, fall = 0;
  // Since the last reload.
  std::uint64_t chosen = 0, answers = 0, failures = 0;
  std::uint64_t undecided = 0;  ///< open TCP sessions, which `answers` includes

  bool is_usable() const { return state != State::down && state != State::off && state != State::unresolved; }
};

struct HaproxyBackend {
  std::vector<HaproxyServer> servers;
  std::string algorithm;  ///< has the same requirement as a server's address
  bool used = false;      ///< it has had a session since the last reload
  bool sticky = false;    ///< it has a cookie
};
using HaproxyStats = std::map<std::string, HaproxyBackend>;

/// Parses the CSV statistics. Errors: protocol, too_large.
Result<HaproxyStats> parse_haproxy_stats(std::string_view csv);

}  // namespace qw::wire
