#pragma once
#include <string>

#include "daemon/core/model/facts.hpp"

namespace qw {

/// Why the round did not verify the operation. Empty if it did, or if the system has no such check.
std::string why_unverified(const Facts& facts, Operation operation);

}  // namespace qw
