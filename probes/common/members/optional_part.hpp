#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

/// Whether the account lacks a permission, or the server does not offer the requested HTTP path.
bool is_withheld(const Error& error);

/// A request that an account need not be allowed to send, and that may be sent in only some rounds. If it
/// keeps failing for another reason, it is a gap until it succeeds again.
class OptionalPart {
 public:
  /// `what` completes "the request for ...".
  OptionalPart(GapPart part, const char* what) : part_(part), what_(what) {}

  template <class T>
  void observe(const std::string& member, const Result<T>& result) {
    result ? succeeded(member) : failed(member, result.error());
  }
  void succeeded(const std::string& member) { failures_.erase(member); }
  void failed(const std::string& member, const Error& error);
  /// Call it in every round in which the member responds and the request applies to it.
  void add_gap(const std::string& member, std::vector<Warning>& into) const;

 private:
  struct Failures {
    unsigned count = 0;
    std::optional<Warning> gap;
  };

  GapPart part_;
  const char* what_;
  std::map<std::string, Failures> failures_;  ///< by member
};

}  // namespace qw::probes
