#include "daemon/journal/excerpt.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace qw::journal {

bool is_told_in_words(std::string_view fact) {
  static constexpr std::string_view kFacts[] = {"lasted_seconds", "description", "runbook_url", "alertname",
                                                "reason"};
  return std::ranges::find(kFacts, fact) != std::end(kFacts);
}

void Excerpt::add(Event event) {
  // A clock that was set back must not take out of the middle what came after something that is kept.
  if (event.at >= from_ || !events_.empty()) {
    // What to do first is told from the words of the alerts that fire.
    const bool fires = event.kind == Kind::alert && event.change != Change::ended && event.what == "firing";
    if (!fires) std::erase_if(event.evidence, [](const auto& one) { return is_told_in_words(one.first); });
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
