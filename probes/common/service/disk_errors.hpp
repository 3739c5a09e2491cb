#pragma once
#include <string_view>

#include "daemon/core/model/service_facts.hpp"

namespace qw::probes {

/// Servers pass on the operating system's text for a failed write, usually without a code of their own.
DiskFault disk_fault_in(std::string_view server_text);
/// The operating system's text that disk_fault_in() recognises in `server_text`. Empty if there is none.
std::string_view disk_error_in(std::string_view server_text);

}  // namespace qw::probes
