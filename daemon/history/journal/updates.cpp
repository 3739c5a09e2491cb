#include "daemon/history/journal/updates.hpp"

#include <cmath>
#include <tuple>

#include "daemon/history/journal/event_json.hpp"

namespace qw::journal {

bool needs_update(double journaled, double now, Nanoseconds elapsed) {
  constexpr double kGrowth = 1.25;
  return elapsed >= std::chrono::seconds(15) && now != 0 && std::abs(now) >= kGrowth * std::abs(journaled);
}

Event as_update(Event event, std::string_view reason) {
  event.change = Change::happened;
  if (event.evidence.size() >= kMaxEvidence) event.evidence.resize(kMaxEvidence - 1);
  event.evidence.emplace_back(kUpdate, reason);
  return event;
}

bool replaces(const Event& later, const Event& worst) {
  return later.change == Change::happened && later.severity >= worst.severity;
}

void Peak::observe(const Event& state, double size) {
  if (worst_ && std::tie(state.severity, size) < std::tie(worst_->severity, size_)) return;
  worst_ = state;
  size_ = size;
}

void Peak::journaled(const std::string& text, double size, SteadyTime now) {
  journaled_text_ = text;
  journaled_size_ = size;
  journaled_at_ = now;
}

std::optional<Event> Peak::take_update(SteadyTime now) {
  if (!worst_ || worst_->text == journaled_text_ ||
      !needs_update(journaled_size_, size_, now - journaled_at_))
    return std::nullopt;
  journaled(worst_->text, size_, now);
  return as_update(*worst_, "grown");
}

std::optional<Event> Peak::final_update() const {
  if (!worst_ || worst_->text == journaled_text_) return std::nullopt;
  return as_update(*worst_, "final");
}

}  // namespace qw::journal
