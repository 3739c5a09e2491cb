#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "daemon/core/model/affected_partitions.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/web/pages/lag_cells.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kConsumers{.rows = 20, .bytes = 5'000};
constexpr RowList::Limits kPurposes{.rows = 20, .bytes = 5'000};

struct Consumer {
  const Round* round;
  ConsumerRow row;
  std::optional<double> exceeded;  ///< the highest lag threshold that the consumer is past
};

SeriesPtr series_of(const Consumer& consumer) {
  return find_series(*consumer.round, metric::kConsumerLagSeconds,
                     {{"consumer_group", consumer.row.group}, {"topic", consumer.row.topic}});
}

std::string describe_purpose(const ConsumerRow& row) {
  if (!row.purpose_inferred) return row.purpose;
  return row.purpose + (row.purpose == purpose_name(QueueUse::work) ? " (uncertain)" : " (inferred)");
}

void write_purpose(Html& html, const Consumer& queue) {
  const auto line = html.in("tr");
  html.leaf("th", {{"scope", "row"}, {"class", "member"}}, name_consumer(queue.row.group, queue.row.topic));
  html.leaf("td", {{"data-n", "purpose"}}, describe_purpose(queue.row));
  html.leaf("td", {{"data-n", "messages"}, {"class", "number"}}, number(queue.row.messages));
}

/// The longest first, because a wrong guess matters most where messages wait.
void write_purposes(std::vector<Consumer> queues, Html& html) {
  std::erase_if(queues, [](const Consumer& queue) {
    return !queue.row.queue ||
           (!queue.row.purpose_inferred && queue.row.purpose == purpose_name(QueueUse::work));
  });
  if (queues.empty()) return;
  const auto end = queues.begin() + static_cast<std::ptrdiff_t>(std::min(queues.size(), kPurposes.rows));
  std::ranges::partial_sort(queues, end, {}, [](const Consumer& queue) {
    return std::tuple<double, const std::string&, const std::string&>(-queue.row.messages.value_or(0),
                                                                      queue.row.topic, queue.row.group);
  });
  const auto section = begin_section(html, "purposes", "Queue purposes");
  html.leaf("p", {{"class", "soft"}},
            "These queues do not page when they have no consumer. All others are work queues. To correct a "
            "guess, set 'purpose' under 'consumers'.");
  const TableLayout layout{
      .columns = {"queue", "purpose", "messages"}, .limits = kPurposes, .more = " queues"};
  write_table(html, layout, queues, write_purpose);
}

/// Those with a problem first, and then by lag. Only the first kConsumers.rows are in order.
std::vector<Consumer> consumers_by_lag(const Round& round) {
  std::vector<Consumer> out;
  for (auto& row : consumers_of(round.samples)) {
    const auto exceeded = exceeded_threshold(round, row);
    out.push_back({.round = &round, .row = std::move(row), .exceeded = exceeded});
  }
  const auto end = out.begin() + static_cast<std::ptrdiff_t>(std::min(out.size(), kConsumers.rows));
  std::ranges::partial_sort(out, end, {}, [](const Consumer& one) {
    const auto& row = one.row;
    return std::tuple<bool, double, double, const std::string&, const std::string&>(
        row.status >= ConsumerStatus::parked && !one.exceeded, -row.seconds.value_or(0),
        -row.messages.value_or(0), row.group, row.topic);
  });
  return out;
}

/// The time to catch up is also absent where it would be noise, so only the status shows that there is none.
bool is_falling_behind(const ConsumerRow& row) {
  using enum ConsumerStatus;
  return row.status == stopped || row.status == stalled || row.status == blocked || row.status == slow;
}

void write_reasons(Html& html, const Consumer& consumer) {
  const auto& row = consumer.row;
  const auto write = [&html](const std::string& text, const AffectedPartitions& affected) {
    const auto owners = describe_owners(affected.owners);
    html.leaf("p", {{"class", "soft"}},
              text + (affected.ids.empty() ? "" : " on " + name_partitions(affected)) +
                  (owners.empty() ? "" : ": " + owners));
  };
  if (row.status < ConsumerStatus::parked) write(describe(row), {});
  const auto with_status = partitions_with_status(*consumer.round, row);
  if (!with_status.ids.empty()) write(std::string(name(row.status)), with_status);
  if (!consumer.exceeded) return;
  auto late = partitions_beyond(*consumer.round, row, *consumer.exceeded);
  if (late.ids == with_status.ids) late.owners.clear();
  write("lag exceeds the threshold of " + duration(consumer.exceeded), late);
}

void write_target_consumer(Html& html, const Consumer& consumer, const View& view) {
  const auto& row = consumer.row;
  const auto line = html.in("tr");
  html.leaf("th", {{"scope", "row"}, {"class", "member"}}, name_consumer(row.group, row.topic));
  html.leaf("td", {{"data-n", "lag"}, {"class", "number"}}, describe_consumer_lag(row));
  html.leaf("td", {{"data-n", "messages"}, {"class", "number"}}, number(row.messages));
  write_trend(html, trend_of(view, series_of(consumer)));
  if (row.messages == 0.0 || (!row.catch_up_seconds && !is_falling_behind(row))) {
    html.leaf("td", {{"data-n", "time to catch up"}}, "");
  } else {
    write_catch_up(html, row.catch_up_seconds);
  }
  const auto cell = html.in("td", {{"data-n", "status"}});
  const bool is_fine = row.status >= ConsumerStatus::parked;
  if (is_fine && consumer.exceeded) {
    html.leaf("span", {{"class", "bad"}}, "! lagging");
  } else {
    html.leaf("span", {{"class", is_fine ? "good" : "bad"}},
              fmt::format("{} {}", is_fine ? "\xE2\x9C\x93" : "!", name(row.status)));
  }
  write_reasons(html, consumer);
}

}  // namespace

std::string describe_consumer_lag(const ConsumerRow& row) {
  return describe_lag(row.seconds, std::isinf(row.error_seconds.value_or(0)));
}

void write_target_consumers(const View& view, const Round& round, Html& html) {
  auto consumers = consumers_by_lag(round);
  if (consumers.empty()) return;
  {
    const auto section = begin_section(html, "consumers", "Consumers");
    const TableLayout layout{
        .columns = {"group and topic", "lag", "messages", "trend", "time to catch up", "status"},
        .limits = {.rows = kConsumers.rows, .bytes = 40'000},
        .more = "; the search finds any of them by name"};
    write_table(html, layout, consumers,
                [&](Html& row, const auto& consumer) { write_target_consumer(row, consumer, view); });
  }
  write_purposes(std::move(consumers), html);
}

std::vector<SeriesPtr> wanted_trends(const Round& round) {
  auto consumers = consumers_by_lag(round);
  consumers.resize(std::min(consumers.size(), kConsumers.rows));
  std::vector<SeriesPtr> out;
  for (const auto& consumer : consumers) {
    if (auto series = series_of(consumer)) out.push_back(std::move(series));
  }
  return out;
}

}  // namespace qw::status
