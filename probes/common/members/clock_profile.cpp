#include "probes/common/members/clock_profile.hpp"

#include <vector>

#include "probes/signals/clock/clock_profiles.hpp"

namespace qw::probes {

void clock_profile_field(config::Fields& fields, std::string& profile) {
  std::vector<std::string_view> names;
  for (const auto& one : signals::clock_profiles()) names.push_back(one.name);
  fields.optional("clock_profile", config::Choice{&profile, std::move(names)},
                  "Thresholds for clock offset. See \"Clock profiles\".");
}

}  // namespace qw::probes
