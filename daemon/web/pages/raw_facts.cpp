#include <fmt/format.h>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/history/changes/details.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kFacts{.rows = 100, .bytes = 20'000};
constexpr RowList::Limits kSamples{.rows = 500, .bytes = 60'000};

std::string epoch_of(const Tenure& tenure) {
  return tenure.epoch ? fmt::format("{}", *tenure.epoch) : "unknown";
}
std::string_view words_of(Claim claim) {
  return claim == Claim::leader ? "leader" : claim == Claim::not_leader ? "not leader" : "not reported";
}
std::string_view words_of(Role role) {
  return role == Role::leader ? "leader" : role == Role::replica ? "replica" : "unknown";
}
std::string_view words_of(Link link) {
  return link == Link::up ? "up" : link == Link::down ? "down" : "unknown";
}

/// A table of facts: one row an item, cells as text.
template <class Item, class Cells>
void write_fact_table(Html& html, std::string_view title, const std::vector<Item>& items,
                      std::initializer_list<std::string_view> names, RowList::Limits limits, Cells cells_of) {
  if (items.empty()) return;
  html.leaf("h3", title);
  const TableLayout layout{.columns = names, .limits = limits};
  write_table(html, layout, items, [&](Html& row, const auto& item) {
    const auto line = row.in("tr");
    auto name = names.begin();
    for (const auto& cell : cells_of(item)) row.leaf("td", {{"data-n", *name++}}, cell);
  });
}

void write_last_round(Html& html, const Round& round, WallTime now) {
  const auto section = begin_section(html, "round", "Last probe round");
  const auto list = html.in("dl");
  html.leaf("dt", "state");
  {
    const auto state = html.in("dd");
    const bool all = round.facts->unanswered.empty();
    html.leaf("span",
              {{"class", !round.success ? "bad"
                         : all          ? "good"
                                        : "part"}},
              !round.success ? "\xE2\x9C\x95 all probes failed"
              : all          ? "\xE2\x9C\x93 all probes succeeded"
                             : "~ some probes failed");
    if (!round.reason.empty()) html.text(": " + round.reason);
  }

  for (const auto operation : {Operation::read, Operation::write}) {
    const auto reason = why_unverified(*round.facts, operation);
    if (reason.empty() || !round.success) continue;
    const bool is_read = operation == Operation::read;
    html.leaf("dt", is_read ? "read check" : "write check");
    html.leaf("dd", fmt::format("{} are not verified: {}", is_read ? "reads" : "writes", reason));
  }

  html.leaf("dt", "started");
  {
    const auto began = html.in("dd");
    write_time(html, round.at, now);
  }
  html.leaf("dt", "duration");
  html.leaf("dd", duration(seconds(round.finished - round.started)));
  html.leaf("dt", "number");
  html.leaf("dd", fmt::format("{}", round.number));
}

void write_facts(Html& html, const Round& round) {
  using Cells = std::vector<std::string>;
  const auto section = begin_section(html, "facts", "Probe results");
  const auto& facts = *round.facts;
  write_fact_table(html, "Failed probes", facts.unanswered, {"member", "reason"}, kFacts,
                   [](const Unanswered& fact) { return Cells{fact.member, fact.error.message()}; });
  write_fact_table(html, "Leadership", facts.claims, {"member", "role", "epoch", "follows"}, kFacts,
                   [](const LeadershipClaim& fact) {
                     return Cells{name_in_scope(fact.member, fact.scope), std::string(words_of(fact.claim)),
                                  epoch_of(fact.tenure), fact.follows.value_or("none")};
                   });
  write_fact_table(
      html, "Replication positions", facts.positions, {"member", "role", "position", "link", "reported by"},
      kFacts, [](const ReplicaPosition& fact) {
        return Cells{name_in_scope(fact.member, fact.scope), std::string(words_of(fact.role)),
                     fmt::format("{}", fact.position), std::string(words_of(fact.link)), fact.reported_by};
      });
  write_fact_table(html, "Locks", facts.grants, {"lock", "holder", "token", "reported by"}, kFacts,
                   [](const Grant& fact) {
                     return Cells{fact.scope, fact.holder.empty() ? "none" : fact.holder,
                                  fact.token ? fmt::format("{}", *fact.token) : "none", fact.member};
                   });
  if (facts.traits.listing_deferred)
    html.leaf(
        "p", {{"class", "soft"}},
        "Queues and consumer groups were not listed in this probe round. Their series and alerts keep the "
        "values of the last listing.");
  write_fact_table(html, "Consumer groups", facts.groups, {"group", "members", "topics"}, kFacts,
                   [](const ConsumerGroup& fact) {
                     return Cells{fact.name, fact.members ? fmt::format("{}", *fact.members) : "unknown",
                                  fmt::format("{}", fact.topics.size())};
                   });
  write_fact_table(html, "Queues", facts.backlogs,
                   {"queue", "ready", "unacknowledged", "held longest by", "reported by"}, kFacts,
                   [](const Backlog& fact) {
                     return Cells{name_consumer(fact.group, fact.topic),
                                  fmt::format("{}{}", fact.waiting, fact.counted ? "" : " or more"),
                                  fact.unacknowledged ? fmt::format("{}", *fact.unacknowledged) : "unknown",
                                  fact.holder, fact.member};
                   });
  write_fact_table(html, "Other details", journal::details_of(round), {"subject", "detail"}, kFacts,
                   [](const journal::Detail& detail) { return Cells{detail.subject, detail.text}; });
  write_fact_table(html, "Clocks", facts.clocks, {"member", "source", "reported time", "received at"}, kFacts,
                   [](const ClockReading& fact) {
                     return Cells{fact.member, fact.source, format_time(fact.remote),
                                  format_time(fact.local_received)};
                   });
  html.leaf(
      "p", {{"class", "soft"}},
      fmt::format("Not shown: {} and {}. See /api/v1/targets for all results.",
                  count(facts.round_trips.size(), "round trip"), count(facts.trains.size(), "packet burst")));
}

void write_samples(Html& html, const Round& round) {
  const auto section = begin_section(html, "samples", "Metrics");
  write_fact_table(html, "Exported series", round.samples, {"series", "value"}, kSamples,
                   [](const Sample& sample) {
                     // The prefix ends in a blank, for the value to follow.
                     auto series = line_prefix(*sample.series);
                     while (series.ends_with(' ')) series.pop_back();
                     return std::vector<std::string>{std::move(series), number(sample.value)};
                   });
}

}  // namespace

void write_raw_facts(const View& view, const Round& round, Html& html) {
  write_last_round(html, round, view.wall);
  write_facts(html, round);
  write_samples(html, round);
}

}  // namespace qw::status
