#include "daemon/alerting/health/late_consumers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/health/consumer_limits.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

std::uint64_t key_of_consumer(const auto& labels) {
  return consumer_key(labels.get("consumer_group"), labels.get("topic"));
}

ConsumerLimits limits_of_consumer(const Survey& survey, const ConsumerHistory* history, const auto& labels) {
  return limits_of(survey.round().tuning.get(), history, labels.get("consumer_group"), labels.get("topic"));
}

bool is_in_use(const Survey& survey, const ConsumerHistories& histories, const auto& labels) {
  const auto* const history = find_history(histories, key_of_consumer(labels));
  return (history != nullptr && history->has_recurred) ||
         limits_of_consumer(survey, history, labels).expectation != Expectation::none;
}

/// Whether the consumer has an alert of this code, from which it has not recovered.
bool is_firing(const Survey& survey, const Episodes& known, ProblemCode code, Labels consumer) {
  Problem wanted;
  wanted.code = &code_of(code);
  wanted.target = survey.round().target;
  wanted.labels = std::move(consumer);
  const auto episode = known.find(episode_key(wanted));
  return episode != known.end() && std::ranges::any_of(episode->second.problems, [code](const Problem& open) {
           return open.code->id == code && open.stage == Stage::reported && open.state != State::healthy;
         });
}

/// A limit on the time without members or without progress that has run out.
struct Overdue {
  ProblemCode code{};
  double lasted = 0, limit = 0;
  std::string_view observation;
};

/// Whether no consumer can be seen. That includes a Redis list, whose status becomes `stopped` later.
bool lacks_consumers(const Survey& survey, const ConsumerHistory& history, const Sample* status) {
  const bool is_list = survey.round().target.system == "redis" && label(status, "consumer_group").empty();
  return is_list || label(status, "status") == "stopped" || (history.deserted > 0 && history.absent > 0);
}

std::optional<Overdue> find_overdue(const Survey& survey, const ConsumerHistory& history,
                                    const Sample* status) {
  const double lasted = std::max(history.pause, history.starved);
  if (std::max(lasted, history.deserted) < kLongestDesertion) return std::nullopt;
  const auto limits = limits_of_consumer(survey, &history, status->series->labels);
  if (limits.stopped && history.deserted >= *limits.stopped)
    return Overdue{.code = ProblemCode::consumer_stopped,
                   .lasted = history.deserted,
                   .limit = *limits.stopped,
                   .observation = "The backlog has been without a consumer"};
  if (!limits.stalled || lasted < *limits.stalled) return std::nullopt;
  // A consumer that advances on other partitions is running, with or without members.
  const bool has_stopped = history.idle >= *limits.stalled && lacks_consumers(survey, history, status);
  return Overdue{.code = has_stopped ? ProblemCode::consumer_stopped : ProblemCode::consumer_hung,
                 .lasted = lasted,
                 .limit = *limits.stalled,
                 .observation = history.pause >= *limits.stalled
                                    ? "No progress has been seen"
                                    : "The consumer has advanced only briefly after restarts or long pauses, "
                                      "and its backlog has been growing"};
}

/// A member that has joined is no recovery until it makes progress, whatever the status says meanwhile.
bool is_still_waiting(const ConsumerHistory* listed, std::string_view status) {
  if (status == "stopped" || status == "stalled") return true;
  return status != "unknown" && listed != nullptr && listed->starved > seconds(listed->window);
}

/// `listed` is null unless the latest listing has measured the consumer.
void find_standstill(Survey& survey, const Sample* status, const ConsumerHistory* listed,
                     const Episodes& known) {
  const auto overdue = listed != nullptr ? find_overdue(survey, *listed, status) : std::nullopt;
  if (!overdue && !is_still_waiting(listed, label(status, "status"))) return;
  const auto consumer = consumer_of(status);
  if (is_status_remembered(survey, consumer)) return;

  for (const auto code : {ProblemCode::consumer_stopped, ProblemCode::consumer_hung}) {
    // A page lasts while members come and go, and even if this daemon has no history of the consumer.
    if ((!overdue || overdue->code != code) && !is_firing(survey, known, code, consumer)) continue;
    auto& page = survey.add(code, status, "");
    // The labels of an alert must not change while it fires.
    page.labels.set("status", page.code->what);
    if (!overdue) continue;
    page.lasted = overdue->lasted;
    page.text = fmt::format(" {} for more than {}.", overdue->observation, words::duration(overdue->limit));
  }
}

double least_lag_of(const Survey& survey, const Sample* lag) {
  const auto& listing = survey.round().consumers;
  const auto key = key_of_consumer(lag->series->labels);
  const auto found = std::ranges::lower_bound(listing, key, {}, &ConsumerActivity::key);
  return found != listing.end() && found->key == key ? found->least_lag : 0;
}

/// A message that arrived during a gap in the probes may be much younger than its estimate, so a page needs
/// the whole range of the error to exceed the threshold.
State state_of_long_lag(Survey& survey, const Sample* lag, double threshold) {
  if (lag->value <= threshold) return State::healthy;
  const auto* const error = survey.find(metric::kConsumerLagErrorSeconds, consumer_of(lag));
  // An infinite error marks a lower bound.
  const bool is_certain = error == nullptr || std::isinf(error->value) ||
                          lag->value - error->value > threshold || least_lag_of(survey, lag) > threshold;
  return is_certain ? State::failing : State::unknown;
}

/// Whether the consumer has been seen not to catch up. A pause as short as a deployment does not show that.
bool stays_behind(const ConsumerHistory* history) {
  return history != nullptr &&
         (history->trend.stays_behind() || std::min(history->idle, history->pause) >= kLongestDesertion);
}

void add_lag_warning(Survey& survey, const Sample* sample, double lag, const ConsumerLimits& limits) {
  if (lag <= limits.warning) return;
  const auto* const status = survey.find(metric::kConsumerStatus, consumer_of(sample));
  auto& warning = survey.add(ProblemCode::consumer_lagging, sample, "", {"status"});
  warning.value = lag;
  warning.is_expected = limits.expectation != Expectation::none;
  // A configured threshold has no exceptions.
  if (limits.is_warning_default && status != nullptr)
    warning.implied_by = consumer_status(label(status, "status"));
}

void find_lag(Survey& survey, const Sample* lag, const ConsumerHistories& histories, const Episodes& known) {
  const auto* const history = find_history(histories, key_of_consumer(lag->series->labels));
  const auto limits = limits_of_consumer(survey, history, lag->series->labels);
  add_lag_warning(survey, lag, lag->value, limits);
  if (state_of_long_lag(survey, lag, limits.critical) != State::failing) return;
  if (!limits.is_critical_default || stays_behind(history) ||
      is_firing(survey, known, ProblemCode::consumer_lag_long, consumer_of(lag)))
    survey.add(ProblemCode::consumer_lag_long, lag, "").value = lag->value;
}

/// Where the lag is unknown or only a lower bound, the time without progress stands in for it.
void find_long_pause(Survey& survey, const Sample* status, const ConsumerHistory& listed) {
  const auto consumer = consumer_of(status);
  const auto limits = limits_of_consumer(survey, &listed, consumer);
  const auto* const lag = survey.find(metric::kConsumerLagSeconds, consumer);
  const auto* const error = survey.find(metric::kConsumerLagErrorSeconds, consumer);
  const bool is_exact = error != nullptr && std::isfinite(error->value);
  if (lag == nullptr || (!is_exact && lag->value <= limits.warning))
    add_lag_warning(survey, status, listed.pause, limits);
}

}  // namespace

void find_late_consumers(Survey& survey, const ConsumerHistories& histories, const Episodes& known) {
  const double lowest = lowest_lag_threshold(survey.round().tuning.get());
  for (const auto* lag : survey.select(metric::kConsumerLagSeconds)) {
    if (lag->value > lowest) find_lag(survey, lag, histories, known);
  }
  for (const auto* status : survey.select(metric::kConsumerStatus, is_positive)) {
    const auto* const history = find_history(histories, key_of_consumer(status->series->labels));
    const auto* const listed = history != nullptr && !history->unlisted ? history : nullptr;
    find_standstill(survey, status, listed, known);
    if (listed != nullptr && listed->pause > lowest) find_long_pause(survey, status, *listed);
  }
}

Judgement judge_consumer_lag(const Problem& open, Survey& survey) {
  const bool pages = open.code->id == ProblemCode::consumer_lag_long;
  const double threshold = thresholds_of(survey, open.labels)
                               .effective(pages ? Threshold::consumer_lag_critical : Threshold::consumer_lag);
  const auto* const lag = survey.find(metric::kConsumerLagSeconds, open.labels);
  if (survey.is_unknown(open.labels, lag != nullptr)) return {State::unknown};
  if (pages && lag != nullptr) {
    // A lag that is certain, but has no page, is falling.
    const auto state = state_of_long_lag(survey, lag, threshold);
    if (state == State::failing && open.stage != Stage::reported) return {State::healthy};
    if (state != State::healthy) return {State::unknown};
  }
  // The bound of a new probe starts at 0, so a stuck consumer passes the threshold only after that time.
  const auto* const error = survey.find(metric::kConsumerLagErrorSeconds, open.labels);
  if (error != nullptr && std::isinf(error->value) && !std::isinf(threshold))
    return healthy_after_warm_up(open, threshold + kSignalWindow);
  return judge_by_backlog(open, survey);
}

void demote_unused_consumers(Survey& survey, const ConsumerHistories& histories, const Episodes& known) {
  for (auto& problem : survey.found()) {
    if (problem.code->id != ProblemCode::retention_overtakes ||
        is_in_use(survey, histories, problem.labels) ||
        is_firing(survey, known, problem.code->id, problem.labels))
      continue;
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

}  // namespace qw::health
