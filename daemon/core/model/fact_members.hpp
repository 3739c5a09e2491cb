#pragma once
#include <set>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"

namespace qw {

using MemberNames = std::set<std::string, std::less<>>;

/// Every member that was asked or spoken of.
MemberNames members_in(const Facts& facts);

/// The host name or IP address in a member's name ("db-1:5432", "[::1]:2379", "ntp://db-1"). Empty if the
/// name is not an address, such as the path of a socket or "broker 3".
std::string_view host_of(std::string_view member);

}  // namespace qw
