#pragma once
#include <string_view>

#include "daemon/core/base/error.hpp"

namespace qw {

/// What a failed probe observed.
struct ProbeFailure {
  std::string_view word = "no reply";  ///< "connection refused", "no route"
  bool host_responded = false;
};
ProbeFailure failure_of(const Error& error);

}  // namespace qw
