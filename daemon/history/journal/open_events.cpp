#include "daemon/history/journal/open_events.hpp"

#include <algorithm>

#include "daemon/history/changes/findings.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {

void OpenEvents::take(const Event& event) {
  Key key{event.target, event.kind, event.what, event.subject};
  if (event.change == Change::happened) {
    const auto found = open_.find(key);
    if (found != open_.end() && replaces(event, found->second.worst())) found->second.update = event;
  } else if (event.change == Change::ended) {
    open_.erase(key);
  } else if (open_.size() < kMost) {
    open_.try_emplace(std::move(key), Entry{.began = event});
  }
}

std::vector<const OpenEvents::Entry*> OpenEvents::entries() const {
  std::vector<const Entry*> out;
  out.reserve(open_.size());
  for (const auto& [key, entry] : open_) out.push_back(&entry);
  return out;
}

std::vector<Event> OpenEvents::list() const {
  std::vector<Event> out;
  out.reserve(open_.size());
  for (const auto& [key, entry] : open_) {
    auto& event = out.emplace_back(entry.began);
    event.severity = entry.worst().severity;
    event.text = entry.worst().text;
    event.evidence = entry.worst().evidence;
  }
  std::ranges::stable_sort(out, {}, &Event::at);
  return out;
}

About about(const Event& event) {
  return {event.target.system, event.target.name, event.kind, event.what, event.subject};
}

Event end_of(const Event& began, WallTime at, std::string text,
             std::vector<std::pair<std::string, std::string>> evidence) {
  evidence.emplace_back("lasted_seconds", print_number(std::max(0.0, seconds(at - began.at))));
  return {.at = at,
          .kind = began.kind,
          .change = Change::ended,
          .severity = Severity::info,
          .target = began.target,
          .subject = began.subject,
          .what = began.what,
          .text = text.empty() ? "condition cleared" : std::move(text),
          .evidence = std::move(evidence),
          .labels = began.labels};
}

}  // namespace qw::journal
