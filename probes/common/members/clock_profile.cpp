#include "probes/common/members/clock_profile.hpp"

#include <vector>

#include "daemon/core/model/clock_profiles.hpp"

namespace qw::probes {

void clock_profile_field(config::Fields& fields, std::string& profile) {
  std::vector<std::string_view> names;
  for (const auto& one : clock_profiles()) names.push_back(one.name);
  fields.optional("clock_profile", config::Choice{&profile, std::move(names)},
                  "Thresholds for clock offset. See \"Clock profiles\".");
}

}  // namespace qw::probes
