#include "daemon/history/journal/incident_details.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/history/journal/journal_files.hpp"
#include "daemon/history/journal/journal_search.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {
namespace {

constexpr std::size_t kMaxIncidentsListed = 200;
/// Not counting the ends and updates of these events.
constexpr std::size_t kMaxIncidentEvents = 1000;
/// A later event no longer joins an incident that has ended.
constexpr Nanoseconds kLongestBreak = std::chrono::minutes(20);
/// Each pass may show that the incident began earlier, or affects further targets.
constexpr int kMaxSearchPasses = 3;

/// Passes each event of the files and of memory to `take` once, in journal order.
Result<void> read_all_events(const std::string& folder, std::span<const Event> recent, const ReadRange& range,
                             const std::function<void(const Event&)>& take) {
  std::multimap<WallTime, const Event*> unwritten;
  for (const auto& event : recent) unwritten.emplace(event.at, &event);
  // The files may have been deleted for their age while their events are still in memory.
  auto from = WallTime::min();
  if (!folder.empty()) {
    const auto read = read_journal(
        folder,
        [&](const Event& event) {
          const auto [first, last] = unwritten.equal_range(event.at);
          const auto same =
              std::find_if(first, last, [&event](const auto& entry) { return *entry.second == event; });
          if (same != last) unwritten.erase(same);
          from = std::max(event.at - kToldLate, range.since);
          take(event);
        },
        range);
    if (!read) return std::unexpected(read.error());
    if (!read->has_reached_end) return {};
  }
  std::set<const Event*> rest;  // in the order of `recent`
  for (auto entry = unwritten.lower_bound(from); entry != unwritten.end(); ++entry)
    rest.insert(entry->second);
  for (const auto* event : rest) take(*event);
  return {};
}

/// Selects the events of one incident.
class IncidentEvents {
 public:
  explicit IncidentEvents(IncidentDetails& details) : details_(details) {}

  void take(const Event& event) {
    const auto* incident = index_.take(event);
    const Key key{event.target, event.kind, event.what, event.subject};
    const auto open = open_.find(key);
    if (open != open_.end()) return follow(event, open);
    if (event.change == Change::ended || is_update(event)) return;
    const auto& record = details_.record;
    if (incident == nullptr ? !is_context(event)
                            : incident->id != record.id && !record.merged_ids.contains(incident->id))
      return;
    if (selected_ == kMaxIncidentEvents) {
      details_.truncated = true;
      return;
    }
    ++selected_;
    if (event.change == Change::began) open_.emplace(key, std::nullopt);
    details_.events.push_back(event);
  }

 private:
  using Key = std::tuple<TargetId, Kind, std::string, std::string>;
  /// With the position of the update that describes it at its worst.
  using Open = std::map<Key, std::optional<std::size_t>>;

  void follow(const Event& event, Open::iterator open) {
    auto& events = details_.events;
    auto& update = open->second;
    if (event.change == Change::ended) {
      open_.erase(open);
      events.push_back(event);
    } else if (event.change == Change::happened && !update) {
      update = events.size();
      events.push_back(event);
    } else if (update && replaces(event, events[*update])) {
      events[*update] = event;
    }
  }

  /// Hints, planned elections and events of the daemon belong to no incident, but help to understand one.
  bool is_context(const Event& event) const {
    const auto& record = details_.record;
    if (event.at < record.since - kToldLate || event.at > record.ended.value_or(event.at)) return false;
    if (event.what == "pending" || event.what == "slow_self") return false;
    return event.target.name.empty() || std::ranges::binary_search(record.targets, event.target);
  }

  IncidentDetails& details_;
  IncidentIndex index_;
  Open open_;
  std::size_t selected_ = 0;
};

/// The files around the time in an ID.
ReadRange range_around(WallTime time) {
  return {.since = time - kLongestBreak, .needs_open = false, .continues_at = [time](WallTime at) {
            return at <= time + kLongestBreak;
          }};
}

/// The events of the incident's targets, from its start until `index` shows that it has ended.
ReadRange range_of_incident(const IncidentRecord& record, const IncidentIndex* index) {
  std::set<std::string, std::less<>> names;
  for (const auto& target : record.targets) names.insert(target.name);
  return {.since = record.since - kLongestBreak,
          .needs_open = false,
          .wants_target = [names = std::move(names)](std::string_view name) { return names.contains(name); },
          .continues_at =
              [id = record.id, end = record.ended, index](WallTime at) {
                const auto* const found = index->find(id);
                if (found == nullptr || !found->ended) return true;
                return at <= std::max(*found->ended, end.value_or(*found->ended)) + kLongestBreak;
              }};
}

bool covers(const IncidentRecord& assumed, const IncidentRecord& found) {
  return assumed.since <= found.since && std::ranges::includes(assumed.targets, found.targets);
}

}  // namespace

Result<FoundIncidents> read_incidents(const std::string& folder, std::span<const Event> recent,
                                      std::string_view id, std::optional<IncidentRecord> known) {
  const auto time = time_of_incident(id);
  const auto searched = time || id.empty() ? folder : "";
  IncidentIndex index;
  ReadRange range;
  const IncidentRecord* record = nullptr;
  for (int pass = 1;; ++pass) {
    index = IncidentIndex();
    range = known ? range_of_incident(*known, &index) : time ? range_around(*time) : ReadRange();
    const auto read =
        read_all_events(searched, recent, range, [&index](const Event& event) { index.take(event); });
    if (!read) return std::unexpected(read.error());
    record = index.find(id);
    if (record == nullptr && known) record = index.find(known->id);
    if (record == nullptr || searched.empty() || pass == kMaxSearchPasses ||
        (known && covers(*known, *record)))
      break;
    known = *record;
  }

  FoundIncidents out;
  if (record == nullptr) {
    for (const auto* listed : index.list() | std::views::take(kMaxIncidentsListed))
      out.latest.push_back(*listed);
    return out;
  }
  // A further pass keeps memory use independent of the size of the journal.
  auto& details = out.wanted.emplace(IncidentDetails{.record = *record});
  IncidentEvents selection(details);
  const auto read =
      read_all_events(searched, recent, range, [&selection](const Event& event) { selection.take(event); });
  if (!read) return std::unexpected(read.error());
  return out;
}

}  // namespace qw::journal
