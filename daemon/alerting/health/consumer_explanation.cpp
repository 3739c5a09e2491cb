#include "daemon/alerting/health/consumer_explanation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/health/consumer_limits.hpp"
#include "daemon/alerting/health/consumer_words.hpp"
#include "daemon/alerting/health/explanation.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/affected_partitions.hpp"
#include "daemon/core/model/effective_thresholds.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw::health {
namespace {

/// In the notation of the configuration, so that a threshold reads as it was written.
std::string print_consumer_limit(double limit) {
  return print_threshold(spec_of(Threshold::consumer_lag), limit);
}

std::string_view describe_expectation(Expectation expectation) {
  switch (expectation) {
    case Expectation::none:
      break;
    case Expectation::declared:
      return "yes, because its entry declares it";
    case Expectation::steady:
      return "yes, because it stayed connected and working for an hour";
    case Expectation::regular:
      return "yes, because it made progress throughout an hour";
    case Expectation::named:
      return "yes, because the target names this queue";
  }
  return "no, because it is not declared, and the daemon has not observed it working for an hour";
}

std::string describe_lag_and_backlog(const ConsumerRow& row) {
  const bool is_lower_bound = row.seconds > 0 && std::isinf(row.error_seconds.value_or(0));
  std::string lag = "unknown";
  if (row.seconds) lag = *row.seconds == 0 ? "0s" : spoken_duration(*row.seconds);
  if (!row.messages) return (is_lower_bound ? "at least " : "") + lag;
  return fmt::format("{}{}, with a backlog of {}{}", is_lower_bound ? "at least " : "", lag,
                     row.unknown_partitions > 0 ? "at least " : "", words::exact(*row.messages));
}

/// The paragraph about one group on one topic, or about one queue.
class ConsumerParagraph {
 public:
  ConsumerParagraph(const Round& round, const ConsumerRow& row, const ConsumerHistory* history,
                    const Policy& policy)
      : round_(&round),
        row_(&row),
        history_(history),
        policy_(&policy),
        limits_(limits_of(round.tuning.get(), history, row.group, row.topic)) {}

  std::string write() {
    const auto topic = row_->group.empty() ? "" : " on " + words::quoted(row_->topic);
    out_ = printable(fmt::format("{}: {}{}", causes::describe(round_->target), name_consumers(*row_), topic));
    add_state();
    if (row_->status == ConsumerStatus::parked) {
      add_line("It needs no consumer, so a backlog is not late.");
      return std::move(out_);
    }
    add_field("Expected to run:", describe_expectation(limits_.expectation));
    add_settings();
    add_lag_alerts();
    add_standstill_alerts();
    return std::move(out_);
  }

 private:
  static std::string printable(std::string_view line) {
    constexpr std::size_t kMaxLineBytes = 2000;
    return sanitize(line, kMaxLineBytes) + "\n";
  }
  void add_line(std::string_view text) { out_ += "  " + printable(text); }
  void add_field(std::string_view title, std::string_view text) {
    add_line(fmt::format("{:<17}{}", title, text));
  }

  void add_state() {
    const auto reason = describe(*row_);
    add_field("Status:", fmt::format("{}{}{}", name(row_->status), reason.empty() ? "" : "; ", reason));
    add_field("Lag:", describe_lag_and_backlog(*row_));
    if (history_ != nullptr && history_->pause >= 1)
      add_field("No progress for:", spoken_duration(std::round(history_->pause)));
    if (const auto owners = describe_owners(affected_partitions(*round_, *row_).owners); !owners.empty())
      add_field("Owners:", owners);
  }

  void add_settings() {
    const auto* const tuning = round_->tuning.get();
    const auto* const entry = tuning != nullptr ? tuning->find(row_->group, row_->topic) : nullptr;
    const auto path = entry != nullptr ? fmt::format("consumers[{}]", entry - tuning->consumers.data()) : "";
    add_field("Entry:", entry != nullptr ? path : "no entry of `consumers` matches it");

    const auto warning = effective_threshold(tuning, Threshold::consumer_lag, row_->group, row_->topic);
    const auto critical =
        effective_threshold(tuning, Threshold::consumer_lag_critical, row_->group, row_->topic);
    add_field("Settings:",
              fmt::format("consumer_lag is {} ({})", print_consumer_limit(warning.value), warning.origin));
    add_field("", fmt::format("consumer_lag_critical is {} ({})", print_consumer_limit(limits_.critical),
                              critical.origin));
    const bool has_own_window = entry != nullptr && entry->window;
    const double window = seconds(has_own_window ? *entry->window : round_->facts->traits.consumers.window);
    add_field("", fmt::format("consumer_window is {} ({})", print_consumer_limit(window),
                              has_own_window ? "set in " + path : "that of the target"));
    is_warning_learnt_ = limits_.warning > warning.value && limits_.warning > window;
  }

  /// `least` is the time for which the finder itself waits, which an override cannot shorten.
  void add_alert(ProblemCode id, std::string_view condition, std::string_view ending = {}, double least = 0) {
    const auto& code = code_of(id);
    if (!policy_->has_alert(code)) {
      add_line(fmt::format("{} is disabled.", code.alert));
      return;
    }
    const double wait = std::max(least, policy_->wait_of(code).value_or(code.wait));
    add_line(fmt::format("{} {} if {}{}{}.", code.alert,
                         policy_->severity_of(code) == Severity::critical ? "pages" : "warns", condition,
                         wait > 0 ? " for " + print_consumer_limit(wait) : "", ending));
  }

  void add_lag_alerts() {
    const auto exceeds = [](double limit) { return "its lag exceeds " + print_consumer_limit(limit); };
    add_alert(ProblemCode::consumer_lagging,
              exceeds(is_warning_learnt_ ? std::round(limits_.warning) : limits_.warning),
              is_warning_learnt_ ? ", because it has cleared long lags before, as a scheduled job does" : "");
    add_alert(ProblemCode::consumer_slow, "its status is slow");
    if (std::isinf(limits_.critical)) {
      add_line("It has no critical lag threshold.");
      return;
    }
    add_alert(ProblemCode::consumer_lag_long, exceeds(limits_.critical),
              limits_.is_critical_default ? ", unless the lag or the backlog is falling" : "");
  }

  void add_standstill_alerts() {
    if (limits_.stopped)
      add_alert(ProblemCode::consumer_stopped, "it has a backlog, no members and no progress", {},
                *limits_.stopped);
    if (!limits_.stalled) {
      add_line("A stop or a stall does not page. To change that, give it an entry with `purpose: work`.");
      return;
    }
    add_alert(ProblemCode::consumer_hung, "a backlog makes no progress", {}, *limits_.stalled);
    if (!limits_.stopped)
      add_alert(ProblemCode::consumer_stopped, "no consumer is visible and nothing progresses", {},
                *limits_.stalled);
  }

  const Round* round_;
  const ConsumerRow* row_;
  const ConsumerHistory* history_;
  const Policy* policy_;
  ConsumerLimits limits_;
  bool is_warning_learnt_ = false;
  std::string out_;
};

}  // namespace

std::string explain_consumer(const Round& round, const ConsumerHistories& histories, const Policy& policy,
                             std::string_view consumer) {
  constexpr std::size_t kMaxTopics = 10;
  auto rows = consumers_of(round.samples);
  if (round.unexported) std::ranges::move(consumers_of(round.unexported->samples), std::back_inserter(rows));
  std::erase_if(
      rows, [consumer](const ConsumerRow& row) { return consumer_name(row.group, row.topic) != consumer; });
  std::string out;
  for (const auto& row : std::span(rows).first(std::min(rows.size(), kMaxTopics))) {
    const auto* const history = find_history(histories, consumer_key(row.group, row.topic));
    out += (out.empty() ? "" : "\n") + ConsumerParagraph(round, row, history, policy).write();
  }
  if (rows.size() > kMaxTopics) out += fmt::format("\n... and {} more topics\n", rows.size() - kMaxTopics);
  return out;
}

}  // namespace qw::health
