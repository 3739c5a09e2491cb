#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// The member that a write check may write to: the only one that claims to lead `scope`, if no other member
/// contradicts it. Where leaders are not fenced, a member that may have been promoted out of sight is a
/// contradiction too, unless the leader and its followers are a majority.
std::optional<std::string> agreed_leader(const Facts& facts, std::string_view scope = {});

}  // namespace qw::signals
