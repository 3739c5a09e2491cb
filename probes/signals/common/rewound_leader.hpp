#pragma once
#include <string>

#include "daemon/core/model/warnings.hpp"

namespace qw::signals {

inline Warning rewound_leader_hint(const std::string& replica) {
  return hint(
      "the primary's position went back behind this replica's, as after a reset or a restore: "
      "copy the replica's data before you rebuild it",
      replica);
}

}  // namespace qw::signals
