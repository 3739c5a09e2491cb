#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "daemon/alerting/health/conditions/finders.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"

namespace qw::journal {
namespace {

/// Where the samples tell no limit, as in the shipped rule QuorumwatchNoLeader.
constexpr double kAbsentTooLong = 45;

using health::join_names;

std::vector<std::string> leaders_of(const LeadershipRow& row) {
  std::vector<std::string> out;
  for (const auto& claim : row.claims) {
    if (claim.leads) out.push_back(subject_of(claim.member));
  }
  return out;
}

Evidence evidence_of(const LeadershipRow& row) {
  Evidence out;
  if (!row.scope.empty()) out.emplace_back("scope", row.scope);
  add_evidence(out, metric::kLeaders, row.leaders);
  add_evidence(out, metric::kLeaderEpoch, row.epoch);
  return out;
}

struct CauseWords {
  std::string_view cause, one, many;
  Severity severity;
};
constexpr std::array kCauses{
    CauseWords{"planned", "a planned election", "{} planned elections", Severity::info},
    CauseWords{"unplanned", "an unplanned election", "{} unplanned elections", Severity::warning},
    CauseWords{"unknown", "an election of unknown cause", "{} elections of unknown cause", Severity::warning},
};

class Finder {
 public:
  Finder(const LeadershipRow& row, Memory& memory, Findings& out)
      : row_(row),
        counters_(memory.counters),
        before_(memory.leaders[row.scope]),
        out_(out),
        scope_(subject_of(row.scope)),
        leaders_(leaders_of(row)) {}

  void read_reasons(const std::vector<const Sample*>& infos) {
    for (const auto* sample : infos) {
      const auto reason = sample->series->labels.get("reason");
      if (sample->series->family->name == metric::kLeaderDissentInfo)
        dissent_ = reason.substr(0, reason.rfind('.'));
      if (sample->series->family->name == metric::kLeaderElectionInfo) election_reason_ = reason;
    }
  }

  void elections(const std::vector<const Sample*>& counters) {
    for (const auto* sample : counters) {
      const auto family = sample->series->family->name;
      if (family == metric::kLeaderElectionsTotal) election(*sample);
      if (family == metric::kLeaderEpochRegressionsTotal) regression(*sample);
    }
    if (!leaders_.empty()) before_ = leaders_;
  }

  void absence() {
    if (row_.in_use == 0.0) out_.fine(Kind::election, "no_leader", scope_, "no longer in use");
    if (!row_.absent_seconds) return;
    if (*row_.absent_seconds <= 0) {
      out_.fine(Kind::election, "no_leader", scope_,
                leaders_.empty() ? "" : join_names(leaders_) + leads(leaders_), evidence_of(row_));
      return;
    }
    auto evidence = evidence_of(row_);
    add_evidence(evidence, metric::kLeaderAbsentSeconds, row_.absent_seconds);
    out_.holds({.kind = Kind::election,
                .severity = *row_.absent_seconds > row_.absent_limit_seconds.value_or(kAbsentTooLong)
                                ? Severity::critical
                                : Severity::warning,
                .what = "no_leader",
                .subject = scope_,
                .text = health::describe_absence(row_, " for " + spoken_duration(*row_.absent_seconds),
                                                 join_names(before_)),
                .evidence = std::move(evidence),
                .size = row_.absent_seconds});
  }

  void views() {
    if (!row_.views) return;
    if (*row_.views <= 1)
      return out_.fine(Kind::election, "views_disagree", scope_, "members no longer report different leaders",
                       evidence_of(row_));
    Evidence evidence = evidence_of(row_);
    add_evidence(evidence, metric::kLeaderViews, row_.views);
    out_.holds({.kind = Kind::election,
                .severity = Severity::warning,
                .what = "views_disagree",
                .subject = scope_,
                .text = fmt::format("members report {:.0f} different leaders for the latest epoch{}{}",
                                    *row_.views, dissent_.empty() ? "" : ": ", dissent_),
                .evidence = std::move(evidence)});
  }

  void split_brain() {
    const auto who = leaders_.size() > 1 ? join_names(leaders_) : "two members";
    out_split("unfenced", row_.unfenced, Severity::critical,
              health::describe_split(row_, leaders_) + overlap());
    out_split("fenced", row_.fenced, Severity::warning,
              who + " claim leadership at the same time (the stale leader is fenced and cannot commit)" +
                  overlap());
    out_split("identity", row_.identity, Severity::critical, std::string(health::kIdentitySplitText));
  }

  void isolation() {
    if (row_.isolated.empty() && out_.open_subjects("isolated").empty()) return;
    for (const auto& claim : row_.claims) {
      const bool isolated = std::ranges::count(row_.isolated, claim.member) > 0;
      const auto subject = subject_of(name_in_scope(claim.member, row_.scope));
      if (!isolated) {
        out_.fine(Kind::split_brain, "isolated", subject,
                  leaders_.empty() ? "" : join_names(leaders_) + leads(leaders_));
        continue;
      }
      out_.holds(
          {.kind = Kind::split_brain,
           .severity = Severity::critical,
           .what = "isolated",
           .subject = subject,
           .text = fmt::format("{}; no response from {}", health::kIsolatedText, join_names(row_.unchecked)),
           .evidence = evidence_of(row_)});
    }
  }

  void quorum() {
    if (!row_.failures_tolerated || !row_.voters) return;
    const double spare = *row_.failures_tolerated, voters = *row_.voters;
    Evidence evidence;
    add_evidence(evidence, metric::kQuorumMembers, voters);
    add_evidence(evidence, metric::kQuorumFailuresTolerated, spare);
    const auto together = health::describe_voters(row_);
    if (spare < 0) {
      out_.holds({.kind = Kind::quorum,
                  .severity = Severity::critical,
                  .what = "lost",
                  .subject = scope_,
                  .text = together,
                  .evidence = evidence,
                  .size = -spare});
    } else {
      out_.fine(Kind::quorum, "lost", scope_, together, evidence);
    }
    // One voter or two tolerate nothing by design, as in the shipped rule QuorumwatchQuorumAtRisk.
    if (spare == 0 && voters > 2) {
      out_.holds({.kind = Kind::quorum,
                  .severity = Severity::warning,
                  .what = "at_risk",
                  .subject = scope_,
                  .text = together + "; one more failure loses quorum",
                  .evidence = evidence});
    } else {
      out_.fine(Kind::quorum, "at_risk", scope_, together, evidence);
    }
  }

 private:
  static std::string leads(const std::vector<std::string>& names) {
    return names.size() == 1 ? " is the leader" : " are leaders";
  }

  void election(const Sample& sample) {
    const double count = counters_.rise(sample);
    if (count <= 0) return;
    const auto cause = sample.series->labels.get("cause");
    auto evidence = evidence_of(row_);
    evidence.emplace_back(series_name(metric::kLeaderElectionsTotal, "cause", cause),
                          print_number(sample.value));
    if (cause == "failed") {
      out_.happened({.kind = Kind::election,
                     .severity = Severity::warning,
                     .what = "failed",
                     .subject = scope_,
                     .text = fmt::format("{:.0f} {} with no leader observed", count,
                                         plural(count, "epoch passed", "epochs passed")),
                     .evidence = std::move(evidence)});
      return;
    }
    const auto words = std::ranges::find(kCauses, cause, &CauseWords::cause);
    if (words == kCauses.end()) return;
    if (!election_reason_.empty()) evidence.emplace_back("reason", election_reason_);
    const auto how =
        count == 1 ? std::string(words->one) : fmt::format(fmt::runtime(words->many), print_number(count));
    const auto epoch = row_.epoch ? fmt::format(", epoch {:.0f}", *row_.epoch) : "";
    const bool other = !before_.empty() && before_ != leaders_;
    const auto before = other ? fmt::format("; previous leader: {}", join_names(before_)) : "";
    std::string text;
    if (leaders_.size() == 1) {
      text = fmt::format("{}became leader after {}{}{}", scope_.empty() ? "" : leaders_.front() + " ", how,
                         epoch, before);
    } else if (leaders_.empty()) {
      text = fmt::format("{}{}; the new leader is not yet known{}", how, epoch, before);
    } else {
      text = fmt::format("{}{}; {} claim leadership{}", how, epoch, join_names(leaders_), before);
    }
    out_.happened({.kind = Kind::election,
                   .severity = words->severity,
                   .what = std::string(cause),
                   .subject = scope_.empty() && leaders_.size() == 1 ? leaders_.front() : scope_,
                   .text = std::move(text),
                   .evidence = std::move(evidence)});
  }

  void regression(const Sample& sample) {
    const double count = counters_.rise(sample);
    if (count <= 0) return;
    auto evidence = evidence_of(row_);
    evidence.emplace_back(metric::kLeaderEpochRegressionsTotal, print_number(sample.value));
    out_.happened(
        {.kind = Kind::election,
         .severity = Severity::critical,
         .what = "epoch_regression",
         .subject = scope_,
         .text = "a member's epoch went backwards (restored backup, wiped disk or different cluster)",
         .evidence = std::move(evidence)});
  }

  std::string overlap() const {
    if (!row_.overlap_lower_seconds) return "";
    const double lower = *row_.overlap_lower_seconds;
    const auto upper = row_.overlap_upper_seconds ? fmt::format("{}at most {}", lower > 0 ? " and " : " for ",
                                                                spoken_duration(*row_.overlap_upper_seconds))
                                                  : ", start not observed";
    const auto lost =
        row_.diverged_bytes.value_or(0) > 0
            ? fmt::format("; {} were written only to the old leader", print_bytes(*row_.diverged_bytes))
            : "";
    // What was proven by one look has lasted for no time yet.
    if (lower <= 0) return (row_.overlap_upper_seconds ? "," : "") + upper + lost;
    return fmt::format(", for at least {}{}{}", spoken_duration(lower), upper, lost);
  }

  void out_split(std::string_view what, const std::optional<double>& flag, Severity severity,
                 std::string text) {
    // Without a flag, the signal has withdrawn its confirmation but cannot check all members.
    if (!flag && row_.unchecked.empty()) return;
    auto evidence = evidence_of(row_);
    for (const auto& leader : leaders_) evidence.emplace_back(metric::kLeaderClaim, leader);
    add_evidence(evidence, series_name(metric::kSplitBrainOverlapSeconds, "bound", "lower"),
                 row_.overlap_lower_seconds);
    add_evidence(evidence, series_name(metric::kSplitBrainOverlapSeconds, "bound", "upper"),
                 row_.overlap_upper_seconds);
    add_evidence(evidence, metric::kSplitBrainDivergedBytes, row_.diverged_bytes);
    if (flag != 1.0) {
      const auto now = leaders_.empty() ? "" : join_names(leaders_) + leads(leaders_);
      const auto lasted = what == "identity" ? "" : overlap();
      auto ending = now;
      if (!lasted.empty())
        ending += (now.empty() ? "leaders overlapped" : "; leaders overlapped") +
                  lasted.substr(lasted.starts_with(", for") ? 1U : 0U);
      if (!flag) ending += (ending.empty() ? "" : "; ") + describe_unchecked(row_);
      out_.fine(Kind::split_brain, what, scope_, std::move(ending), std::move(evidence));
      return;
    }
    out_.holds({.kind = Kind::split_brain,
                .severity = severity,
                .what = std::string(what),
                .subject = scope_,
                .text = std::move(text),
                .evidence = std::move(evidence),
                .size = row_.overlap_lower_seconds});
  }

  const LeadershipRow& row_;
  Counters& counters_;
  std::vector<std::string>& before_;  ///< who was last known to lead
  Findings& out_;
  std::string scope_;
  std::vector<std::string> leaders_;
  std::string_view dissent_, election_reason_;
};

}  // namespace

void find_leadership(const Picked& samples, Memory& memory, Findings& out) {
  std::map<std::string_view, std::vector<const Sample*>> counters, infos;
  for (const auto& sample : samples.leadership) {
    if (sample.series->family->name.ends_with("_total"))
      counters[sample.series->labels.get("scope")].push_back(&sample);
    if (sample.series->family->name.ends_with("_info"))
      infos[sample.series->labels.get("scope")].push_back(&sample);
  }
  const auto rows = leaderships_of(samples.leadership);
  std::erase_if(memory.leaders, [&rows](const auto& known) {
    return !known.first.empty() && !std::ranges::binary_search(rows, known.first, {}, &LeadershipRow::scope);
  });
  for (const auto& row : rows) {
    Finder finder(row, memory, out);
    finder.read_reasons(infos[row.scope]);
    finder.elections(counters[row.scope]);
    finder.absence();
    finder.views();
    finder.split_brain();
    finder.isolation();
    finder.quorum();
  }
}

}  // namespace qw::journal
