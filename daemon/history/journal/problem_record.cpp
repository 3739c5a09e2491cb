#include "daemon/history/journal/problem_record.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/changes/recovery.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/incident_record.hpp"
#include "daemon/history/journal/open_events.hpp"

namespace qw::journal {
namespace {

Event event_of_finding(const Finding& finding, const TargetId& target, Change change, WallTime at) {
  Event event{.at = at,
              .kind = finding.kind,
              .change = change,
              .severity = finding.severity,
              .target = target,
              .subject = finding.subject,
              .what = finding.what,
              .text = finding.text,
              .evidence = finding.evidence};
  make_safe(event);
  return event;
}

Event event_of_problem(const ListedProblem& problem, Change change, WallTime at) {
  Finding finding = static_cast<const Finding&>(problem);
  if (!problem.is_note) finding.evidence.emplace_back("impact", name(problem.impact));
  if (!problem.first_step.empty()) finding.evidence.emplace_back("first_step", problem.first_step);
  return event_of_finding(finding, problem.target, change, at);
}

}  // namespace

/// Writes the events of one probe round.
class ProblemRecord::Writer {
 public:
  Writer(const Round& round, Pace& pace) : round_(&round), pace_(&pace), survey_(round) {}

  bool add_paced(Event event) {
    const auto key = symptom_hash(event);
    if (counted_ >= kMaxEvents || !pace_->take(key, round_->finished)) {
      leave_out();
      return false;
    }
    if (const auto withheld = pace_->withheld(key); withheld > 0)
      event.evidence.emplace_back("withheld_before", std::to_string(withheld));
    ++counted_;
    changes_.events.push_back(std::move(event));
    return true;
  }

  void leave_out() { ++changes_.left_out; }

  Open begin(const std::shared_ptr<const ListedProblem>& problem) {
    const auto earliest = problem->flickers ? round_->at - kShortestRecorded : round_->at;
    Open open{.problem = problem,
              .began = std::clamp<WallTime>(problem->since, earliest, round_->at),
              .severity = problem->severity};
    auto event = event_of_problem(*problem, Change::began, open.began);
    if (problem->size) open.peak.observe(event, *problem->size);
    open.peak.journaled(event.text, problem->size.value_or(0), round_->finished);
    open.is_written = add_paced(std::move(event));
    return open;
  }

  void follow(Open& open, const std::shared_ptr<const ListedProblem>& problem) {
    const auto before = std::exchange(open.problem, problem);
    open.recovered =
        problem->recovered_since ? std::optional(open.recovered.value_or(round_->at)) : std::nullopt;
    if (!open.is_written) return;
    note_recovery(open);
    if (problem->is_brief || problem->recovered_since || problem->unknown_since) return;

    auto event = event_of_problem(*problem, Change::happened, round_->at);
    const double size = problem->size.value_or(0);
    if (problem->size) open.peak.observe(event, size);
    const bool is_worse = problem->severity > std::exchange(open.severity, problem->severity);
    // The repair of a split brain decides which writes are lost, and changes the first step.
    const bool has_new_step =
        problem->impact == health::Impact::data && problem->first_step != before->first_step;
    if ((is_worse && add_paced(event)) || (has_new_step && add_paced(as_update(event, "advice")))) {
      open.peak.journaled(event.text, size, round_->finished);
    } else if (updates_.size() < kMaxEvents) {
      add_update(open, open.peak.take_update(round_->finished));
    }
  }

  void end(const Open& open) {
    if (!open.is_written) return;
    if (updates_.size() < kMaxEvents) add_update(open, open.peak.final_update());
    Evidence evidence;
    if (open.recovered) evidence.emplace_back(kRecoveredEvidence, print_timestamp(*open.recovered));
    auto event = end_of(event_of_problem(*open.problem, Change::began, open.began), round_->at,
                        describe_recovery(*open.problem, survey_), std::move(evidence));
    make_safe(event);
    changes_.events.push_back(std::move(event));
  }

  Changes take() {
    changes_.events.insert(changes_.events.begin(), updates_.begin(), updates_.end());
    std::ranges::stable_sort(changes_.events, {}, &Event::kind);
    return std::move(changes_);
  }

 private:
  /// The return of a problem is never withheld, because the journal would go on saying that it has recovered.
  void note_recovery(Open& open) {
    if (open.recovered.has_value() == open.is_recovery_written) return;
    if (open.recovered &&
        (updates_.size() >= kMaxEvents || !pace_->take(~open.problem->id, round_->finished)))
      return;
    open.is_recovery_written = open.recovered.has_value();
    auto event = open.peak.worst().value_or(event_of_problem(*open.problem, Change::happened, round_->at));
    add_update(open, as_update(std::move(event), open.recovered ? "recovered" : "returned"));
  }

  void add_update(const Open& open, std::optional<Event> update) {
    if (!update) return;
    update->at = round_->at;
    if (open.recovered)
      update->evidence.emplace(update->evidence.begin(), kRecoveredEvidence,
                               print_timestamp(*open.recovered));
    updates_.push_back(std::move(*update));
  }

  const Round* round_;
  Pace* pace_;
  health::Survey survey_;
  Changes changes_;
  std::size_t counted_ = 0;
  std::vector<Event> updates_;  ///< apart, so that they never crowd out an event
};

ProblemRecord::Changes ProblemRecord::update(const Round& round, const ProblemList& listed,
                                             std::span<const Finding> happened) {
  Writer writer(round, pace_);
  // A page and a warning can share an event, which the first of them describes.
  std::map<std::uint64_t, const ListedProblem*> current;
  for (const auto& problem : listed) {
    if (!problem->is_over) current.emplace(problem->id, problem.get());
  }
  std::erase_if(open_, [&](const auto& entry) {
    const auto& [id, open] = entry;
    const auto found = current.find(id);
    // A problem ends even if a note about the same subject remains.
    if (!round.success || (found != current.end() && (open.problem->is_note || !found->second->is_note)))
      return false;
    writer.end(open);
    return true;
  });

  for (const auto& problem : listed) {
    if (problem->is_over || current.at(problem->id) != problem.get()) continue;
    if (const auto open = open_.find(problem->id); open != open_.end()) {
      writer.follow(open->second, problem);
    } else if (problem->is_brief || problem->unknown_since || problem->recovered_since) {
      continue;
    } else if (open_.size() < (problem->is_note ? 1 : 2) * kMaxRecorded) {
      open_.emplace(problem->id, writer.begin(problem));
    } else {
      writer.leave_out();
    }
  }
  for (const auto& finding : happened)
    writer.add_paced(event_of_finding(finding, round.target, Change::happened, round.at));
  return writer.take();
}

void ProblemRecord::restore(const Event& began) {
  ListedProblem problem{{.kind = began.kind, .what = began.what, .subject = began.subject}};
  problem.target = began.target;
  problem.id = symptom_hash(began);
  problem.is_note = evidence_named(began, "impact").empty();
  // A round may have come before the journal was read.
  auto& open = open_[problem.id];
  if (!open.problem) open.problem = std::make_shared<const ListedProblem>(std::move(problem));
  open.began = began.at;
  open.severity = std::max(open.severity, began.severity);
  open.is_written = true;
  open.is_recovery_written = has_recovered(began);
}

std::vector<Event> ProblemRecord::end_if(const std::function<bool(const ListedProblem&)>& is_selected,
                                         WallTime at, std::string_view why) {
  std::vector<Event> ends;
  std::erase_if(open_, [&](const auto& entry) {
    const Open& open = entry.second;
    if (!is_selected(*open.problem)) return false;
    if (open.is_written)
      ends.push_back(
          end_of(event_of_problem(*open.problem, Change::began, open.began), at, std::string(why)));
    return true;
  });
  return ends;
}

}  // namespace qw::journal
