#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

std::vector<std::string> leaders_of(const LeadershipRow& row) {
  std::vector<std::string> out;
  for (const auto& claim : row.claims) {
    if (claim.leads) out.push_back(subject_of(claim.member));
  }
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

  void views() {
    if (row_.views.value_or(0) <= 1) return;
    Evidence evidence = evidence_of_leaders(row_);
    add_evidence(evidence, metric::kLeaderViews, row_.views);
    out_.notes.push_back(
        {.kind = Kind::election,
         .severity = Severity::warning,
         .what = "views_disagree",
         .subject = scope_,
         .text = fmt::format("members report {:.0f} different leaders for the latest epoch{}{}", *row_.views,
                             dissent_.empty() ? "" : ": ", dissent_),
         .evidence = std::move(evidence)});
  }

  void fenced_split() {
    if (row_.fenced != 1.0) return;
    out_.notes.push_back(
        {.kind = Kind::split_brain,
         .severity = Severity::warning,
         .what = "fenced",
         .subject = scope_,
         .text = fmt::format(
             "{} claim leadership at the same time (the stale leader is fenced and cannot commit){}",
             leaders_.size() > 1 ? join_names(leaders_) : "two members", describe_overlap(row_)),
         .evidence = evidence_of_split(row_),
         .size = row_.overlap_lower_seconds});
  }

 private:
  void election(const Sample& sample) {
    const double count = counters_.rise(sample);
    if (count <= 0) return;
    const auto cause = sample.series->labels.get("cause");
    auto evidence = evidence_of_leaders(row_);
    evidence.emplace_back(series_name(metric::kLeaderElectionsTotal, "cause", cause),
                          print_number(sample.value));
    if (cause == "failed") {
      out_.events.push_back({.kind = Kind::election,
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
    evidence.emplace_back(kElectionsEvidence, print_number(count));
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
    out_.events.push_back({.kind = Kind::election,
                           .severity = words->severity,
                           .what = std::string(cause),
                           .subject = scope_.empty() && leaders_.size() == 1 ? leaders_.front() : scope_,
                           .text = std::move(text),
                           .evidence = std::move(evidence)});
  }

  void regression(const Sample& sample) {
    const double count = counters_.rise(sample);
    if (count <= 0) return;
    auto evidence = evidence_of_leaders(row_);
    evidence.emplace_back(metric::kLeaderEpochRegressionsTotal, print_number(sample.value));
    out_.events.push_back(
        {.kind = Kind::election,
         .severity = Severity::critical,
         .what = "epoch_regression",
         .subject = scope_,
         .text = "a member's epoch went backwards (restored backup, wiped disk or different cluster)",
         .evidence = std::move(evidence),
         .alert = "QuorumwatchEpochRegression"});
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
    finder.views();
    finder.fenced_split();
  }
}

}  // namespace qw::journal
