#include "daemon/history/journal/incident_details.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <tuple>
#include <utility>

#include "daemon/core/base/stable_sort.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/journal_files.hpp"
#include "daemon/history/journal/journal_search.hpp"
#include "daemon/history/journal/overview.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {
namespace {

constexpr std::size_t kMaxIncidentsListed = 200;
/// Not counting the ends and updates of these events.
constexpr std::size_t kMaxIncidentEvents = 1000;

/// Passes each event of the files and of memory to `take` once, in journal order.
Result<void> read_all_events(const std::string& folder, std::span<const Event> recent,
                             const std::function<void(const Event&)>& take) {
  std::multimap<WallTime, const Event*> unwritten;
  for (const auto& event : recent) unwritten.emplace(event.at, &event);
  // The files may have been deleted for their age while their events are still in memory.
  auto from = WallTime::min();
  if (!folder.empty()) {
    const auto read = read_journal(folder, [&](const Event& event) {
      const auto [first, last] = unwritten.equal_range(event.at);
      const auto same =
          std::find_if(first, last, [&event](const auto& entry) { return *entry.second == event; });
      if (same != last) unwritten.erase(same);
      from = event.at - kToldLate;
      take(event);
    });
    if (!read) return std::unexpected(read.error());
  }
  for (auto entry = unwritten.lower_bound(from); entry != unwritten.end(); ++entry) take(*entry->second);
  return {};
}

/// Selects the events of one incident.
class IncidentEvents {
 public:
  explicit IncidentEvents(IncidentDetails& details) : details_(details) {}

  void take(const Event& event) {
    if (!is_related(event)) return;
    const Key key{event.target, event.kind, event.what, event.subject};
    const auto open = open_.find(key);
    if (open != open_.end()) return follow(event, open);
    if (event.change == Change::ended || is_update(event) || !is_in_period(event.at)) return;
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

  bool is_in_period(WallTime at) const {
    const auto& record = details_.record;
    return at >= record.since - kBefore && at <= record.ended().value_or(at) + kBefore;
  }

  bool is_related(const Event& event) const {
    const auto& record = details_.record;
    const auto is_affected = [&record](const TargetId& target) {
      return std::ranges::binary_search(record.targets, target);
    };
    if (!event.target.name.empty()) return event.what != "pending" && is_affected(event.target);
    if (event.kind == Kind::daemon) return true;
    if (event.kind == Kind::delivery) return event.what != "acknowledged";
    // The end of a cause lists no targets. take() drops it unless the beginning was selected.
    if (event.kind == Kind::cause)
      return event.change == Change::ended || std::ranges::any_of(targets_of_cause(event), is_affected);
    const auto& headline = record.headline;
    if (event.what != "firing") return false;
    if (!record.has_cause())
      return evidence_named(event, "alertname") == evidence_named(headline, "alertname") &&
             label_of_alert(event, "host") == label_of_alert(headline, "host");
    const auto host = label_of_alert(event, "host");
    if (host.empty()) return label_of_alert(event, "cause") == headline.what;
    return host == evidence_named(headline, "host") || host == evidence_named(headline, "peer");
  }

  IncidentDetails& details_;
  Open open_;
  std::size_t selected_ = 0;
};

}  // namespace

Result<FoundIncidents> read_incidents(const std::string& folder, std::span<const Event> recent,
                                      std::string_view id) {
  IncidentIndex index;
  auto read = read_all_events(folder, recent, [&index](const Event& event) { index.take(event); });
  if (!read) return std::unexpected(read.error());
  FoundIncidents out;
  auto record = index.find(id);
  if (!record) {
    out.latest = index.list(kMaxIncidentsListed);
    return out;
  }
  // A second pass keeps memory use independent of the size of the journal.
  auto& details = out.wanted.emplace(IncidentDetails{.record = std::move(*record)});
  IncidentEvents selection(details);
  read = read_all_events(folder, recent, [&selection](const Event& event) { selection.take(event); });
  if (!read) return std::unexpected(read.error());
  sort_stably(details.events, &Event::at);
  return out;
}

}  // namespace qw::journal
