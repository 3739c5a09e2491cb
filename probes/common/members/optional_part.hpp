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
/// keeps failing for another reason, it is a gap until it succeeds again. A denial is a blind spot.
class OptionalPart {
 public:
  /// Servers log each denied request.
  static constexpr Nanoseconds kDeniedPause = std::chrono::hours(1);

  /// `what` completes "the request for ...", and `permission` completes "it needs ...".
  OptionalPart(GapPart part, const char* what, const char* permission = "access to that path")
      : part_(part), what_(what), permission_(permission) {}

  template <class T>
  void observe(const std::string& member, const Result<T>& result) {
    result ? succeeded(member) : failed(member, result.error());
  }
  void succeeded(const std::string& member) { failures_.erase(member); }
  void failed(const std::string& member, const Error& error);
  /// Whether the member denied the last request, which should then wait for kDeniedPause.
  bool is_denied(const std::string& member) const;
  /// Call it in every round in which the member responds and the request applies to it.
  void add_gap(const std::string& member, std::vector<Warning>& into) const;

 private:
  struct Failures {
    unsigned count = 0;
    std::optional<Warning> gap;  ///< or the blind spot
    bool is_denied = false;
  };

  GapPart part_;
  const char* what_;
  const char* permission_;
  std::map<std::string, Failures> failures_;  ///< by member
};

}  // namespace qw::probes
