#include "probes/systems/mongodb/mongodb_lost_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/service/stored_history.hpp"
#include "probes/signals/service/resets.hpp"

namespace qw::probes {
namespace {

/// A bookmark's key is one of these and a member. A loss is a StoredHistory whose identity is the scope.
constexpr std::string_view kTermPrefix = "term:";
constexpr std::string_view kLossPrefix = "loss:";
constexpr std::size_t kMaxOpenTerms = 256;

std::string member_key(std::string_view prefix, std::string_view member) {
  return std::string(prefix) + percent_encode(member, ":");
}

std::string member_in(std::string_view key) {
  return percent_decode_leniently(key.substr(key.find(':') + 1));
}

}  // namespace

/// A write in a transaction waits for nothing, because only the commit has a write concern.
bool MongoLostWrites::Totals::has_unreplicated_writes_since(const Totals& before) const {
  return transactions == before.transactions &&
         accepted + before.replication_waits > before.accepted + replication_waits;
}

std::optional<MongoLostWrites::Term> MongoLostWrites::Term::parse(std::string_view text) {
  const auto fields = split(text, ',');
  std::array<std::uint64_t, 6> numbers{};
  if (fields.size() < numbers.size() + 1) return std::nullopt;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const auto number = parse_uint64(fields[i]);
    if (!number) return std::nullopt;
    numbers.at(i) = *number;
  }
  const auto [number, rollback_id, accepted, waits, transactions, was_written] = numbers;
  const Totals totals{.accepted = accepted, .replication_waits = waits, .transactions = transactions};
  return Term{.process = std::string(fields[numbers.size()]),
              .number = number,
              .rollback_id = rollback_id,
              .committed = totals,
              .was_written = was_written != 0,
              .latest = totals};
}

std::string MongoLostWrites::Term::print() const {
  return fmt::format("{},{},{},{},{},{:d},{}", number, rollback_id, committed.accepted,
                     committed.replication_waits, committed.transactions, was_written, process);
}

MongoLostWrites::MongoLostWrites(const ProbeContext& context)
    : clock_(&context.clock), bookmarks_(context, "rollbacks") {}

MongoLostWrites::Totals MongoLostWrites::totals_of(const wire::mongodb::WriteActivity& activity) {
  return {.accepted = activity.started - std::min(activity.started, activity.failed),
          .replication_waits = activity.replication_waits,
          .transactions = activity.transactions};
}

Task<void> MongoLostWrites::observe(std::span<const MongoReport> reports) {
  const bool has_just_loaded = co_await bookmarks_.load();
  if (has_just_loaded) {
    for (const auto& [key, value] : bookmarks_.values()) {
      const auto term = key.starts_with(kTermPrefix) ? Term::parse(value) : std::nullopt;
      if (term) terms_.emplace(member_in(key), *term);
    }
  }
  for (const auto& report : reports) {
    if (!report.status || !report.status->applied || !report.status->applied->term) continue;
    const auto term = *report.status->applied->term;
    if (report.takes_writes()) observe_primary(report, term);
    if (report.status->state == wire::mongodb::State::secondary) observe_secondary(report, term);
  }
}

void MongoLostWrites::observe_primary(const MongoReport& report, std::uint64_t term) {
  auto known = terms_.find(report.member);
  if (known != terms_.end() && known->second.number != term) {
    terms_.erase(known);
    known = terms_.end();
  }
  const auto confirm = [committed = report.status->committed](Term& open) {
    if (committed && committed->timestamp >= open.latest_position) open.committed = open.latest;
  };
  if (known != terms_.end()) confirm(known->second);
  if (!report.activity || !report.rollback_id) return;

  const auto totals = totals_of(*report.activity);
  if (known == terms_.end()) {
    if (terms_.size() >= kMaxOpenTerms) terms_.clear();
    const Term first{.process = report.hello.process,
                     .number = term,
                     .rollback_id = *report.rollback_id,
                     .committed = totals,
                     .latest = totals};
    known = terms_.emplace(report.member, first).first;
  }
  auto& open = known->second;
  open.was_written = totals.has_unreplicated_writes_since(open.latest);
  open.latest = totals;
  open.latest_position = report.status->applied->timestamp;
  confirm(open);
}

/// A member rolls back before it applies an entry of a later term.
void MongoLostWrites::observe_secondary(const MongoReport& report, std::uint64_t term) {
  const auto known = terms_.find(report.member);
  if (known == terms_.end() || term == known->second.number || !report.activity || !report.rollback_id)
    return;
  const auto ended = std::move(known->second);
  terms_.erase(known);

  // A crash also raises the rollback ID, and the counters start again.
  const auto now = totals_of(*report.activity);
  const bool has_restarted = report.hello.process != ended.process || now.accepted < ended.committed.accepted;
  const bool has_rolled_back = *report.rollback_id > ended.rollback_id + (has_restarted ? 1 : 0);
  const bool was_written =
      has_restarted ? ended.was_written : now.has_unreplicated_writes_since(ended.committed);
  if (!has_rolled_back || !was_written) return;
  bookmarks_.values()[member_key(kLossPrefix, report.member)] =
      StoredHistory{.identity = report.scope, .position = std::nullopt, .at = clock_->wall()}.print();
}

void MongoLostWrites::add_facts(std::span<const MongoReport> reports, Facts& into) {
  if (!bookmarks_.is_loaded()) return;
  auto& values = bookmarks_.values();
  const auto now = clock_->wall();
  std::erase_if(values, [now](const auto& entry) {
    const auto loss =
        entry.first.starts_with(kLossPrefix) ? StoredHistory::parse(entry.second) : std::nullopt;
    return !loss || std::chrono::abs(now - loss->at) > signals::Resets::kDiscardReportedFor;
  });
  for (const auto& [key, value] : values) {
    const auto loss = StoredHistory::parse(value);
    if (!loss) continue;
    into.discarded_writes.push_back(
        {.member = member_in(key),
         .scope = loss->identity,
         .ago = now - loss->at,
         .what = "rolled back its oplog after it had acknowledged writes with w: 1"});
  }

  // The totals of a working primary change all the time, so they are stored only once it has stopped.
  for (const auto& [member, term] : terms_) {
    const auto report = std::ranges::find(reports, member, &MongoReport::member);
    if (report == reports.end() || !report->takes_writes())
      values[member_key(kTermPrefix, member)] = term.print();
  }
  bookmarks_.save(into);
}

}  // namespace qw::probes
