#pragma once
#include <map>
#include <string>
#include <string_view>

#include "probes/probe.hpp"

/// A lock's value is often the token that releases the lock, so a holder is shown as a short hash.
namespace qw::probes {

/// For example "sha256:9f86d081".
std::string short_hash(std::string_view secret);

/// The part of a key's value that Grant::value keeps.
Secret lock_value(std::string_view value);

/// Shows a value instead of its hash if the whole value is the name of a member. That is a member of the
/// store, or of an application whose `lock` refers to the key.
class LockHolders {
 public:
  explicit LockHolders(LastRounds last_rounds) : last_rounds_(std::move(last_rounds)) {}

  void name_members(Facts& facts);

 private:
  LastRounds last_rounds_;
  /// By lock: the last value that named a member. The holder keeps its name while it is unreachable.
  std::map<std::string, std::string> named_;
};

}  // namespace qw::probes
