#include "daemon/alerting/health/consumer_pages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

/// In seconds. Longer than a deployment, or than the start of a consumer that was scaled to zero.
constexpr double kLongestDesertion = 300;

std::uint64_t key_of_consumer(const auto& labels) {
  return consumer_key(labels.get("consumer_group"), labels.get("topic"));
}

const ConsumerTuning* entry_of_consumer(const Survey& survey, const auto& labels) {
  const auto& tuning = survey.round().tuning;
  return tuning ? tuning->find(labels.get("consumer_group"), labels.get("topic")) : nullptr;
}

bool is_declared(const Survey& survey, const auto& labels) {
  const auto* const entry = entry_of_consumer(survey, labels);
  return entry != nullptr && (entry->purpose ? entry->purpose == QueueUse::work : entry->window.has_value());
}

bool is_in_use(const Survey& survey, const ConsumerHistories& histories, const auto& labels) {
  const auto* const history = find_history(histories, key_of_consumer(labels));
  return (history != nullptr && (history->is_observed_to_run() || history->has_recurred)) ||
         is_declared(survey, labels);
}

/// The reported problems of each consumer that have not recovered.
class OpenAlerts {
 public:
  explicit OpenAlerts(const Episodes& known) {
    for (const auto& [key, episode] : known) {
      for (const auto& problem : episode.problems) {
        if (problem.stage == Stage::reported && problem.state != State::healthy)
          open_.emplace(std::pair(key_of_consumer(problem.labels), problem.code->id), &problem);
      }
    }
  }
  const Problem* find(std::uint64_t key, ProblemCode code) const {
    const auto found = open_.find({key, code});
    return found == open_.end() ? nullptr : found->second;
  }

 private:
  std::map<std::pair<std::uint64_t, ProblemCode>, const Problem*> open_;
};

/// A time of the rule that has run out.
struct Overdue {
  double lasted = 0, limit = 0;
  bool is_stop = false;  ///< whatever the status says
  std::string_view observation;
};

std::optional<Overdue> find_overdue(const Survey& survey, const ConsumerHistory* history,
                                    const Sample* status) {
  if (history == nullptr || history->unlisted) return std::nullopt;
  if (const double limit = std::max(kLongestDesertion, history->window);
      history->is_steady && history->deserted >= limit)
    return Overdue{.lasted = history->deserted,
                   .limit = limit,
                   .is_stop = true,
                   .observation = "The backlog has been without a consumer"};
  const double limit = std::max(seconds(kLongestConsumerPause), history->window);
  const double lasted = std::max(history->pause, history->starved);
  if (lasted < limit || (!history->is_observed_to_run() && !is_declared(survey, status->series->labels)))
    return std::nullopt;
  // The status of these becomes `stopped` later, which must not send a second page.
  const bool is_list = survey.round().target.system == "redis" && label(status, "consumer_group").empty();
  return Overdue{.lasted = lasted,
                 .limit = limit,
                 .is_stop = is_list || (history->has_left && history->absent > 0),
                 .observation = history->pause >= limit
                                    ? "No progress has been seen"
                                    : "The consumer has advanced only briefly after restarts or long pauses, "
                                      "and its backlog has been growing"};
}

void add_consumer_page(Survey& survey, ProblemCode code, const Sample* status,
                       const std::optional<Overdue>& overdue) {
  auto& page = survey.add(code, status, "");
  // The labels of an alert must not change while it fires.
  page.labels.set("status", page.code->what);
  if (!overdue) return;
  page.lasted = overdue->lasted;
  page.text = fmt::format(" {} for more than {}.", overdue->observation, words::duration(overdue->limit));
}

/// A member that has joined is no recovery until it makes progress, whatever the status says meanwhile.
bool is_still_waiting(const ConsumerHistory* history, std::string_view status) {
  if (status == "stopped" || status == "stalled") return true;
  return status != "unknown" && history != nullptr && !history->unlisted &&
         history->starved > history->window;
}

void judge_consumer(Survey& survey, const Sample* sample, const std::optional<Overdue>& overdue,
                    const OpenAlerts& open, const Policy& policy) {
  using enum ProblemCode;
  const auto key = key_of_consumer(sample->series->labels);
  const auto* const stopped = open.find(key, consumer_stopped);
  const auto* const hung = open.find(key, consumer_hung);
  const bool is_stopped = label(sample, "status") == "stopped";
  const bool is_declared_stop = is_stopped && is_declared(survey, sample->series->labels);
  // One fault sends one page, which lasts while members come and go. That includes a page from before an
  // upgrade, which has no history.
  const auto replaces = [&policy](const Problem* page, ProblemCode other) {
    return page != nullptr && policy.covers(*page, code_of(other));
  };

  const bool is_due_as_stop = overdue && (is_stopped || overdue->is_stop);
  const bool pages_as_stop =
      is_declared_stop || (is_due_as_stop && !replaces(hung, consumer_stopped)) || stopped != nullptr;
  if (pages_as_stop)
    add_consumer_page(survey, consumer_stopped, sample, is_declared_stop ? std::nullopt : overdue);
  const bool is_due_as_hang = overdue && !is_due_as_stop && !replaces(stopped, consumer_hung);
  if (is_due_as_hang || hung != nullptr) add_consumer_page(survey, consumer_hung, sample, overdue);

  // A warning that has been sent stays beside the page or a loss, because its end would read as a recovery.
  const bool has_warned = open.find(key, consumer_inactive) != nullptr;
  if (has_warned ? is_stopped || label(sample, "status") == "lossy" : is_stopped && !pages_as_stop)
    survey.add(consumer_inactive, sample, "").labels.set("status", "stopped");
}

/// As a pattern in single quotes that matches only this name.
std::string quote_as_pattern(std::string_view name) {
  constexpr std::string_view kSpecial = R"(\.+*?()|[]{}^$)";
  std::string out = "'";
  for (const char letter : name) {
    if (kSpecial.contains(letter)) out += '\\';
    if (letter == '\'') out += '\'';
    out += letter;
  }
  return out + "'";
}

}  // namespace

void find_consumer_pages(Survey& survey, const ConsumerHistories& histories, const Episodes& known,
                         const Policy& policy) {
  std::optional<OpenAlerts> open;
  for (const auto* sample : survey.select(metric::kConsumerStatus, is_positive)) {
    const auto& labels = sample->series->labels;
    const auto* const history = find_history(histories, key_of_consumer(labels));
    const auto overdue = find_overdue(survey, history, sample);
    if (!overdue && !is_still_waiting(history, label(sample, "status"))) continue;
    if (is_status_remembered(survey, consumer_of(sample))) continue;
    if (!open) open.emplace(known);
    judge_consumer(survey, sample, overdue, *open, policy);
  }
}

void demote_unused_consumers(Survey& survey, const ConsumerHistories& histories, const Episodes& known) {
  std::optional<OpenAlerts> open;
  for (auto& problem : survey.found()) {
    if (problem.code->id != ProblemCode::retention_overtakes || is_in_use(survey, histories, problem.labels))
      continue;
    if (!open) open.emplace(known);
    if (open->find(key_of_consumer(problem.labels), problem.code->id) != nullptr) continue;
    problem.code = &code_of(ProblemCode::retention_near);
    problem.impact = problem.code->impact;
  }
}

ConsumersInUse find_consumers_in_use(const Survey& survey, const ConsumerHistories& histories) {
  ConsumersInUse out;
  for (const auto* sample : survey.select(metric::kConsumerLostMessagesTotal, is_positive)) {
    Labels labels;
    for (const auto& [name, value] : sample->series->labels) {
      if (!value.empty()) labels.set(name, value);
    }
    const bool is_used = is_in_use(survey, histories, labels);
    out.emplace_back(std::move(labels), is_used);
  }
  return out;
}

std::string suggest_declaration(const Survey& survey, const Problem& problem) {
  const auto* const entry = entry_of_consumer(survey, problem.labels);
  const auto group = problem.labels.get("consumer_group");
  // Only the first entry that matches applies.
  const auto add = [&](std::string_view key) {
    if (entry != nullptr) return fmt::format("add `{}` to its entry in `consumers`", key);
    return fmt::format("add `{{match: {}, {}}}` to `consumers`",
                       quote_as_pattern(group.empty() ? problem.labels.get("topic") : group), key);
  };
  const auto for_job = entry != nullptr && entry->window
                           ? " If it is a scheduled job, raise its `consumer_window` above its period."
                           : fmt::format(" If it is a scheduled job, {}, with a time above its period.",
                                         add("consumer_window: 2h"));
  const auto sooner = [&](std::string_view key) { return fmt::format(" To page sooner, {}.", add(key)); };
  switch (problem.code->id) {
    case ProblemCode::consumer_stopped:
    case ProblemCode::consumer_hung:
      return for_job;
    case ProblemCode::consumer_inactive:
      return sooner("purpose: work") + for_job;
    case ProblemCode::consumer_stalled:
      return sooner("thresholds: {consumer_lag_critical: 5m}") + for_job;
    case ProblemCode::retention_near:
      return fmt::format(" The consumer has not been seen in regular use. To page for it, {}.",
                         add("purpose: work"));
    default:
      return "";
  }
}

}  // namespace qw::health
