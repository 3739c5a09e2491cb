#pragma once
#include <compare>
#include <string>

namespace qw {

/// A Pod that is a member of a target. The member's name is NAME:PORT.
struct Pod {
  std::string name;
  std::string address;            ///< its IP address; empty if it has none
  std::string node;               ///< empty if it is not scheduled
  std::string no_address;         ///< why `address` is empty, as an error message
  bool overdue = false;           ///< still terminating after its grace period
  std::string node_address = {};  ///< empty if unknown
  auto operator<=>(const Pod&) const = default;
};

}  // namespace qw
