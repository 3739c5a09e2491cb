#include "probes/common/events/event_check.hpp"

#include <fmt/format.h>
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kEventsRead{"quorumwatch_events_read_total", MetricType::counter,
                                   "Events read by the event check.", "topic"};
constexpr MetricFamily kEventsOutOfOrder{metric::kEventsOutOfOrderTotal,
                                         MetricType::counter,
                                         "Events with a lower sequence number than an earlier event in the "
                                         "same stream. A swapped pair counts once.",
                                         "topic",
                                         {.when = journal::FaultWhen::rises,
                                          .kind = journal::Kind::consumer,
                                          .severity = journal::Severity::warning,
                                          .alert = "QuorumwatchEventsOutOfOrder",
                                          .what = "events_out_of_order",
                                          .label = "topic",
                                          .text = "events arrived out of order"}};
constexpr MetricFamily kEventsMissing{
    metric::kEventsMissingTotal,
    MetricType::counter,
    "Events that had not arrived within missing_after of a later event in the same stream.",
    "topic",
    {.when = journal::FaultWhen::rises,
     .kind = journal::Kind::consumer,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchEventsMissing",
     .what = "events_missing",
     .label = "topic",
     .text = "events are missing"}};
constexpr MetricFamily kEventsDuplicated{metric::kEventsDuplicatedTotal,
                                         MetricType::counter,
                                         "Events repeated within the window with the same ID and content.",
                                         "topic",
                                         {.when = journal::FaultWhen::rises,
                                          .kind = journal::Kind::consumer,
                                          .severity = journal::Severity::info,
                                          .what = "events_duplicated",
                                          .label = "topic",
                                          .text = "duplicate events arrived"}};
constexpr MetricFamily kEventsCollisions{
    metric::kEventsIdCollisionsTotal,
    MetricType::counter,
    "Events with the ID of an earlier event but different content. A deduplicating consumer drops them.",
    "topic",
    {.when = journal::FaultWhen::rises,
     .kind = journal::Kind::consumer,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchEventIdCollisions",
     .what = "event_ids_collide",
     .label = "topic",
     .text = "different events have the same ID"}};
constexpr MetricFamily kEventsUnreadable{"quorumwatch_events_unreadable_total", MetricType::counter,
                                         "Events that are not valid JSON or lack a configured field.",
                                         "topic"};
constexpr MetricFamily kEventsBehind{"quorumwatch_events_behind_seconds", MetricType::gauge,
                                     "Time since the event check last reached the end of the topic.",
                                     "topic"};
constexpr MetricFamily kEventsSkips{
    "quorumwatch_events_skips_total", MetricType::counter,
    "Number of times the event check skipped events that it could not read in time.", "topic"};
constexpr const MetricFamily* kEventFamilies[] = {&kEventsRead,       &kEventsOutOfOrder, &kEventsMissing,
                                                  &kEventsDuplicated, &kEventsCollisions, &kEventsUnreadable,
                                                  &kEventsBehind,     &kEventsSkips};

}  // namespace

std::span<const MetricFamily* const> event_families() {
  return kEventFamilies;
}

EventCheck::EventCheck(const ProbeContext& context, EventOptions options, PrintPlace print)
    : clock_(&context.clock),
      pool_(context.pool),
      options_(std::move(options)),
      print_(print),
      bookmarks_(context, "events " + options_.topic),
      ledger_(options_.window) {}

Task<void> EventCheck::begin() {
  const bool first = co_await bookmarks_.load();
  const auto before = std::exchange(now_, clock_->steady());
  temporary_places_.clear();
  if (first || !bookmarks_.is_loaded()) {
    caught_up_ = now_;
  } else {
    allowed_ =
        std::min(allowed_, 0.0) + seconds(now_ - before) * static_cast<double>(options_.max_bytes_per_second);
  }
}

void EventCheck::skip(std::string why) {
  // One probe round may skip several times.
  if (skips_ > 0 && skipped_at_ != now_) skipped_before_ = skipped_at_;
  ++skips_;
  forgets_ = true;
  skipped_at_ = now_;
  skipped_why_ = std::move(why);
}

Task<void> EventCheck::enter(std::size_t bytes, Entries entries) {
  allowed_ -= static_cast<double>(bytes);
  auto entering = async::run_borrowed(pool_, [this, &entries] {
    if (std::exchange(forgets_, false)) ledger_.forget_sequences();
    entries(ledger_, options_.pointers, now_);
  });
  co_await std::move(entering);
}

Task<void> EventCheck::end(Result<bool> outcome, Facts& into) {
  if (outcome.value_or(false)) {
    caught_up_ = now_;
    co_await enter(0,
                   [patience = options_.missing_after](EventLedger& ledger, const wire::EventPointers&,
                                                       SteadyTime now) { ledger.close_gaps(patience, now); });
  }
  add_readings(into);
  add_warnings(outcome, into);
  bookmarks_.save(into);
}

void EventCheck::add_readings(Facts& into) const {
  const auto& counts = ledger_.counts();
  const auto out = Readings(into).of("topic", options_.topic);
  const auto add = [&](const MetricFamily& family, const EventCounts::Count& count, std::string_view what,
                       std::string_view where) {
    out.add(family, count.total,
            count.total == 0
                ? ""
                : fmt::format("{} {} so far, first {} {}", count.total, what, where, print_(count.first)));
  };
  out.add(kEventsRead, counts.read);
  add(kEventsOutOfOrder, counts.out_of_order, "out of order", "at");
  add(kEventsMissing, counts.missing, "missing", "before");
  add(kEventsDuplicated, counts.duplicated, "duplicated", "at");
  add(kEventsCollisions, counts.collisions, "with a reused ID", "at");
  out.add(kEventsUnreadable, counts.unreadable.total);
  out.add(kEventsBehind, seconds(now_ - caught_up_));
  out.add(kEventsSkips, skips_);
}

void EventCheck::add_warnings(const Result<bool>& outcome, Facts& into) const {
  const auto warn = [&](GapReason reason, std::string_view problem, bool ongoing = true) {
    auto text = fmt::format("events in {}: {}", options_.topic, problem);
    into.warnings.push_back(ongoing ? gap(GapPart::events, reason, std::move(text)) : hint(std::move(text)));
  };
  const auto lately = [this](SteadyTime at) { return now_ - at < options_.window; };
  // A single bad event or skip is shown for the whole window, but must not raise an alert.
  const auto is_ongoing = [this](SteadyTime at) { return now_ - at < std::chrono::minutes(1); };
  if (!outcome) {
    warn(gap_reason(outcome.error()), "the check failed: " + outcome.error().message());
  } else if (!*outcome && now_ > caught_up_) {
    warn(may_read() ? GapReason::timeout : GapReason::limit,
         fmt::format("events arrive faster than they are read: raise '{}'",
                     may_read() ? "timeout" : "max_bytes_per_second"));
  }
  if (skips_ > 0 && lately(skipped_at_))
    warn(GapReason::limit, "some events were not checked: " + skipped_why_,
         skipped_before_ && is_ongoing(*skipped_before_));
  const auto& counts = ledger_.counts();
  const auto& unreadable = counts.unreadable;
  const bool none_readable = unreadable.total == counts.read;
  if (unreadable.total > 0 && (none_readable || lately(unreadable.last)))
    warn(GapReason::unreadable,
         fmt::format("some events are not valid JSON or lack a configured field, first at {}: check "
                     "'stream', 'sequence', 'id' and 'content'",
                     print_(unreadable.first)),
         none_readable || is_ongoing(unreadable.last));
  if (counts.overflowed && lately(*counts.overflowed))
    warn(GapReason::limit,
         "the window has too many IDs, streams or gaps to track, so the counts may be too low: shorten "
         "'window'",
         is_ongoing(*counts.overflowed));
}

}  // namespace qw::probes
