#pragma once
#include <string>
#include <vector>
#include "daemon/core/model/round.hpp"

namespace qw::journal {

/// The text that a probe reports with a value, such as a certificate's expiry or an event's offset.
struct Detail {
  std::string subject, text;
};
/// Omits details that explain a condition, because they are shown with that condition.
std::vector<Detail> details_of(const Round& round);

}  // namespace qw::journal
