#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::exporting {

/// What `explain` is restricted to. An empty name selects all.
struct ExplainSubject {
  std::string target, consumer;
};

/// Finds the subject that the words `[TARGET] [CONSUMER]` name in the last rounds. After an alert, a single
/// word is a target if there is one of that name. Without an alert, the last word must be a consumer, and
/// `unknown_alert` says why the first word is no alert. Errors suggest a similar name.
Result<ExplainSubject> find_explain_subject(std::span<const RoundPtr> rounds,
                                            const std::vector<std::string>& words,
                                            std::string_view unknown_alert);

}  // namespace qw::exporting
