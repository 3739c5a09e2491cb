#pragma once
#include <string_view>

#include "daemon/core/model/service_facts.hpp"

namespace qw::probes {

/// Servers pass on the operating system's text for a failed write, usually without a code of their own.
DiskFault disk_fault_in(std::string_view server_text);

}  // namespace qw::probes
