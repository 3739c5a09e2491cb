#include "daemon/core/model/visibility.hpp"

#include <set>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw {

bool is_lost(const Error& error) {
  if (error.code() == codes::kTlsStalled || error.code() == codes::kOwnShortage) return false;
  return error.kind() == ErrorKind::timeout || error.kind() == ErrorKind::unreachable;
}

Visibility visibility_of(const Round& round) {
  // A round may probe a member several times.
  std::set<std::string_view> responding, failing, lost;
  for (const auto& fact : round.facts->responded) responding.insert(fact.member);
  for (const auto& fact : round.facts->unanswered) {
    if (fact.error.kind() != ErrorKind::refused) failing.insert(fact.member);
    if (is_lost(fact.error)) lost.insert(fact.member);
  }
  return {.responding = responding.size(), .lost = lost.size(), .unreadable = failing.size() - lost.size()};
}

}  // namespace qw
