#include "daemon/core/model/machines.hpp"

#include <fmt/format.h>

namespace qw {

std::string_view Machines::name_of(std::string_view label) const {
  const auto found = names.find(label);
  return found == names.end() ? label : std::string_view(found->second);
}

std::vector<std::string> Machines::advice(std::string_view name) const {
  std::vector<std::string> out;
  for (const auto& [label, machine] : names) {
    if (!name.empty() && machine != name) continue;
    out.push_back(fmt::format(
        "{0} is the same machine as {1}, but its alerts have another host label, so a silence for {1} misses "
        "them. Add \"{0}\" to the entry `{1}` of `hosts`.",
        label, machine));
  }
  return out;
}

}  // namespace qw
