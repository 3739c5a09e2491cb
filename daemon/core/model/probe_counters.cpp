#include "daemon/core/model/probe_counters.hpp"

#include <algorithm>
#include <map>

#include "daemon/core/model/facts.hpp"

namespace qw {

ErrorKind main_reason(const Round& round) {
  std::map<ErrorKind, int> seen;
  for (const auto& unanswered : round.facts->unanswered) ++seen[unanswered.error.kind()];
  const auto most = std::ranges::max_element(seen, {}, [](const auto& pair) { return pair.second; });
  return most == seen.end() ? ErrorKind::internal : most->first;
}

}  // namespace qw
