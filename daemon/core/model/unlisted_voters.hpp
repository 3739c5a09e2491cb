#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/facts.hpp"

/// Voters that a cluster counts and the target does not list. A probe reports them in a hint, which `status`
/// and the notifications repeat. The quorum signal decides whether they leave a gap.
namespace qw {

/// `unmatched` are the voters that no member is known to be. Up to `unidentified` of them may be members that
/// have not reported their identity. Returns whether any are certainly unlisted.
bool report_unlisted_voters(std::vector<std::string> unmatched, std::size_t unidentified,
                            std::vector<Warning>& into, std::string_view key = "members");
/// For a system that reports only the number of voters.
void report_unlisted_count(std::size_t voters, std::size_t listed, std::vector<Warning>& into,
                           std::string_view key = "members");

/// The text of that hint, or an empty string.
std::string_view describe_unlisted_voters(std::span<const Warning> warnings);

}  // namespace qw
