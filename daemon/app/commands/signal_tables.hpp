#pragma once
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/requirements.hpp"
#include "daemon/core/model/round.hpp"

/// Parts of the output of `once`. Each is empty if it has no content.
namespace qw {

std::string print_member_rtts(const Round& round, bool color);
/// One line that names the signals which the target lacks. The advice for each is added to `notes`, unless an
/// earlier target has added the same.
std::string print_unmeasured_signals(const Round& round, const HostSet& with_clocks, bool color,
                                     std::vector<std::string>& notes);

}  // namespace qw
