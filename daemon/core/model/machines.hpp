#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/requirements.hpp"

namespace qw {

/// The values of the `host` label that belong to the same machine, such as a name in one target and its
/// address in another. Pages show one host for each machine. Alerts and metrics keep their labels.
struct Machines {
  /// The name of the machine, for each label that differs from it.
  std::map<std::string, std::string, std::less<>> names;

  std::string_view name_of(std::string_view label) const;
  /// Sentences that say what to add to `hosts`: for one machine, or for all if `name` is empty.
  std::vector<std::string> advice(std::string_view name = {}) const;
};
using MachinesPtr = std::shared_ptr<const Machines>;

}  // namespace qw
