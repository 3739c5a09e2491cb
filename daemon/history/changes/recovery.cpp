#include "daemon/history/changes/recovery.hpp"

#include <fmt/format.h>

#include <cmath>
#include <vector>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::journal {
namespace {

std::string describe_leaders(const LeadershipRow& row) {
  std::vector<std::string> leaders;
  for (const auto& claim : row.claims) {
    if (claim.leads) leaders.push_back(subject_of(claim.member));
  }
  if (leaders.empty()) return "";
  return join_names(leaders) + (leaders.size() == 1 ? " is the leader" : " are leaders");
}

std::string describe_end_of_split(const LeadershipRow& row, bool has_overlap) {
  std::vector<std::string> clauses{describe_leaders(row)};
  if (has_overlap && row.overlap_upper_seconds)
    clauses.push_back("leaders overlapped " + describe_length_of_overlap(row));
  // The signal has withdrawn its confirmation, but cannot check all members.
  if (!row.unfenced && !row.unchecked.empty()) clauses.push_back(describe_unchecked(row));
  std::erase(clauses, "");
  return fmt::format("{}", fmt::join(clauses, "; "));
}

std::string describe_replica(const Labels& labels, health::Survey& survey) {
  if (const auto* lag = survey.find(metric::kReplicationLagSeconds, labels))
    return "replication lag is down to " + spoken_duration(lag->value);
  const auto* claim = survey.find(metric::kLeaderClaim, labels);
  return claim != nullptr && claim->value == 1 ? "replica became the leader" : "";
}

std::string describe_consumer(const Labels& labels, health::Survey& survey) {
  const auto* lag = survey.find(metric::kConsumerLagSeconds, labels);
  if (lag == nullptr) return "";
  const auto* error = survey.find(metric::kConsumerLagErrorSeconds, labels);
  return fmt::format("consumer lag is {}{}", error != nullptr && std::isinf(error->value) ? "at least " : "",
                     spoken_duration(lag->value));
}

}  // namespace

std::string describe_recovery(const ListedProblem& ended, health::Survey& survey) {
  const auto& what = ended.what;
  if (ended.ends_unconfirmed) return "no recovery was seen";
  if (what == "unfenced" || what == "fenced" || what == "identity")
    return describe_end_of_split(survey.leadership(ended.subject), what != "identity");
  // A note also ends if the round cannot measure it.
  if (ended.is_note) return "no longer observed";
  if (what == "silent") return "target is responding again";
  if (what == "member_silent") {
    const bool is_up =
        !survey.select(metric::kMemberUp, "member", ended.subject, health::is_positive).empty();
    return is_up ? "member is responding again" : "";
  }
  if (what == "no_leader") {
    const auto& row = survey.leadership(ended.subject);
    return row.in_use == 0.0 ? "no longer in use" : describe_leaders(row);
  }
  if (what == "lag" || what == "link_down") return describe_replica(ended.labels, survey);
  return ended.kind == Kind::consumer ? describe_consumer(ended.labels, survey) : "";
}

}  // namespace qw::journal
