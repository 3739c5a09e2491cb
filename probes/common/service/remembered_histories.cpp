#include "probes/common/service/remembered_histories.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/service/stored_history.hpp"
#include "probes/signals/service/resets.hpp"

namespace qw::probes {
namespace {

/// A daemon that has not probed the target for this long may have left the page to another daemon.
constexpr Nanoseconds kHistoryKept = std::chrono::hours(24);
/// Limits how often the file is written while nothing changes.
constexpr Nanoseconds kHistoryRefresh = std::chrono::hours(1);
constexpr std::size_t kMaxHistories = 1024;
constexpr Nanoseconds kUptimeError = std::chrono::seconds(3);

/// A bookmark's key is one of these and the scope.
constexpr std::string_view kCurrentPrefix = "current:";
constexpr std::string_view kReplacedPrefix = "replaced:";

class HistoryProbe final : public Probe {
 public:
  HistoryProbe(std::unique_ptr<Probe> probe, const ProbeContext& context)
      : probe_(std::move(probe)), clock_(context.clock), bookmarks_(context, "histories") {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool is_first_poll = question.about() == Look::About::members && question.only.empty();
    auto facts = co_await probe_->ask(std::move(question), deadline);
    if (!facts || !is_first_poll) co_return facts;
    if (!bookmarks_.is_loaded()) {
      // Only systems that store data have a file.
      if (facts->histories.empty() && facts->service.empty()) co_return facts;
      co_await bookmarks_.load();
      if (!bookmarks_.is_loaded()) co_return facts;
    }
    if (!facts->histories.empty() || !bookmarks_.values().empty()) remember(*facts);
    co_return facts;
  }

 private:
  using Histories = std::vector<const DataHistory*>;

  void remember(Facts& facts) {
    const auto now = clock_.wall();
    std::map<std::string, Histories> by_scope;
    for (const auto& history : facts.histories) by_scope[percent_encode(history.scope)].push_back(&history);
    std::erase_if(bookmarks_.values(), [now](const auto& entry) {
      const auto stored = StoredHistory::parse(entry.second);
      const bool is_current = entry.first.starts_with(kCurrentPrefix);
      return !stored ||
             std::chrono::abs(now - stored->at) > (is_current ? kHistoryKept : signals::Resets::kReportedFor);
    });
    for (const auto& [scope, histories] : by_scope) update(scope, histories, facts, now);
    for (const auto& [key, value] : bookmarks_.values()) {
      const auto stored = key.starts_with(kReplacedPrefix) ? StoredHistory::parse(value) : std::nullopt;
      if (!stored) continue;
      facts.replaced_histories.push_back(
          {.ago = now - stored->at,
           .scope = percent_decode_leniently(std::string_view(key).substr(kReplacedPrefix.size())),
           .identity = stored->identity,
           .position = stored->position});
    }
    bookmarks_.save(facts);
  }

  /// Remembers the process that reports the current history. Returns whether it has reported one before.
  bool note_reporter(const DataHistory& history, const Facts& facts) {
    const auto process = std::ranges::find(facts.processes, history.member, &MemberProcess::member);
    if (process == facts.processes.end()) return false;
    if (reporters_.size() > kMaxHistories) reporters_.clear();
    const auto before = std::exchange(reporters_[history.member], *process);
    if (!process->run.empty()) return process->run == before.run;
    if (!process->uptime || !before.uptime) return false;
    const auto elapsed = process->asked.received - before.asked.received;
    return *process->uptime > elapsed + kUptimeError &&
           std::chrono::abs(*process->uptime - *before.uptime - elapsed) <= kUptimeError;
  }

  void update(const std::string& scope, const Histories& histories, const Facts& facts, WallTime now) {
    auto& values = bookmarks_.values();
    const auto stored = [&values](const std::string& key) {
      const auto found = values.find(key);
      return found == values.end() ? std::nullopt : StoredHistory::parse(found->second);
    };
    const auto& unit = histories.front()->unit;
    const auto current_key = fmt::format("{}{}{}{}", kCurrentPrefix, scope, unit.empty() ? "" : ":", unit);
    const auto current = stored(current_key);
    for (const auto* history : histories) {
      if (!current || !signals::continues(*history, current->identity, current->position)) continue;
      note_reporter(*history, facts);
      const auto before = current->position.value_or(0);
      const bool has_grown =
          history->position && *history->position > before && *history->position - before > before / 4;
      const bool has_identity = current->identity.empty() && !history->identity.empty();
      if (has_grown || has_identity || std::chrono::abs(now - current->at) > kHistoryRefresh) {
        values[current_key] = StoredHistory{has_identity ? history->identity : current->identity,
                                            std::max(current->position, history->position), now}
                                  .print();
      }
      return;
    }
    // Members that disagree are a split brain, which does not show whose data is the cluster's.
    const auto& next = *histories.front();
    const auto differs = [&next](const DataHistory* other) { return other->identity != next.identity; };
    if (std::ranges::any_of(histories, differs) || (!current && values.size() >= kMaxHistories)) return;
    values[current_key] = StoredHistory{next.identity, next.position, now}.print();
    const bool is_same_process = note_reporter(next, facts);
    if (!current) return;

    const auto replaced_key = fmt::format("{}{}", kReplacedPrefix, scope);
    const auto earlier = stored(replaced_key);
    const bool same_identity = signals::continues(next, current->identity, std::nullopt);
    if (earlier && !same_identity && earlier->identity == next.identity && !earlier->position) {
      values.erase(replaced_key);  // The original cluster is back.
      return;
    }
    if (next.resettable && is_same_process) return;
    if (signals::is_restored(next, current->position)) return;
    values[replaced_key] =
        StoredHistory{current->identity, same_identity ? current->position : std::nullopt, now}.print();
  }

  std::unique_ptr<Probe> probe_;
  const Clock& clock_;
  Bookmarks bookmarks_;
  std::map<std::string, MemberProcess> reporters_;  ///< by member
};

}  // namespace

std::unique_ptr<Probe> with_remembered_histories(std::unique_ptr<Probe> probe, const ProbeContext& context) {
  return std::make_unique<HistoryProbe>(std::move(probe), context);
}

}  // namespace qw::probes
