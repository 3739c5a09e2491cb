#pragma once

#include <string>
#include <string_view>

#include "daemon/alerting/health/survey.hpp"
#include "daemon/history/changes/problem_list.hpp"

namespace qw::journal {

/// What a probe round shows instead of a problem or a note that has left the list, such as "b:1 is the
/// leader". It is empty if the round adds nothing to the end itself.
std::string describe_recovery(const ListedProblem& ended, health::Survey& survey);

}  // namespace qw::journal
