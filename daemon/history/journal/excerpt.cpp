#include "daemon/history/journal/excerpt.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace qw::journal {

bool is_redundant_evidence(std::string_view fact) {
  static constexpr std::string_view kFacts[] = {"lasted_seconds", "description", "runbook_url", "alertname",
                                                "reason",         "first_step",  "members",     "link",
                                                "fault",          "can_damage",  "cause"};
  return std::ranges::find(kFacts, fact) != std::end(kFacts);
}

void Excerpt::add(Event event) {
  // After the first selected event, all are selected, even if the clock was set back.
  if (event.at >= from_ || !events_.empty()) {
    // The report takes its first steps from the annotations of firing alerts.
    const bool fires = event.kind == Kind::alert && event.change != Change::ended && event.what == "firing";
    if (!fires)
      std::erase_if(event.evidence, [](const auto& entry) { return is_redundant_evidence(entry.first); });
    event.evidence.shrink_to_fit();
    events_.push_back(std::move(event));
    return;
  }
  open_.take(event);
  if (event.kind == Kind::daemon && event.what == "stopped") {
    stopped_ = event;
  } else if (event.kind == Kind::daemon && event.what == "started") {
    stopped_.reset();
  }
  last_ = std::move(event);
}

std::vector<Event> Excerpt::take() {
  auto out = open_.list();
  if (stopped_) out.push_back(*stopped_);
  if (last_) out.push_back(std::move(*last_));
  out.insert(out.end(), std::make_move_iterator(events_.begin()), std::make_move_iterator(events_.end()));
  events_.clear();
  return out;
}

}  // namespace qw::journal
