#pragma once
#include <string>
#include <vector>
#include "daemon/model/round.hpp"

namespace qw::journal {

/// What a probe said in words beside a number: when a certificate ends, the offset of an event.
struct Detail {
  std::string subject, text;
};
/// All but those that explain a condition, and stand there while it lasts.
std::vector<Detail> details_of(const Round& round);

}  // namespace qw::journal
