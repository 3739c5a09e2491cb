#pragma once
#include <memory>
#include <span>
#include <string>

#include "daemon/alerting/health/episode.hpp"

namespace qw::health {

/// The sentence, with a leading space, that ends the description of an alert whose subject is unknown.
std::string describe_unconfirmed(WallTime since);

/// For `quorumwatch explain`: the evidence of the alert's problems, and why each is reported, waiting or
/// hidden. `state` is of Verdict::state(). Empty if there are none.
std::string explain_problems(std::span<const std::shared_ptr<const Episodes>> state, std::string_view alert);

}  // namespace qw::health
