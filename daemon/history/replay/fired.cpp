#include "daemon/history/replay/fired.hpp"

#include <algorithm>
#include <ranges>

#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::replay {
namespace {

/// "A member=x" and "A job=j member=x" are the same alert: one has the additional labels of the scrape.
bool is_about_the_same(const Fired& a, const Fired& b) {
  if (a.alert != b.alert || a.target != b.target) return false;
  if (a.subject == b.subject) return true;
  auto words = split(a.subject, ' '), others = split(b.subject, ' ');
  std::ranges::sort(words);
  std::ranges::sort(others);
  return std::ranges::includes(words, others) || std::ranges::includes(others, words);
}

}  // namespace

void FiredBook::observe(const journal::Event& event) {
  if (event.kind != journal::Kind::alert || event.what != "firing") return;
  if (is_update(event) && evidence_named(event, journal::kUpdate) != journal::kOtherSeverityResolved) return;
  if (event.change == journal::Change::began) {
    all_.push_back({.alert = event.subject.substr(0, event.subject.find(' ')),
                    .target = event.target,
                    .subject = event.subject,
                    .from = event.at,
                    .to = std::nullopt});
    return;
  }
  for (auto& fired : all_ | std::views::reverse) {
    if (fired.to || fired.subject != event.subject || fired.target != event.target) continue;
    fired.to = event.at;
    return;
  }
}

const Fired* find_same(const Fired& fired, const std::vector<Fired>& in, Nanoseconds slack) {
  const Fired* nearest = nullptr;
  const auto distance = [&fired](const Fired& other) { return std::chrono::abs(other.from - fired.from); };
  for (const auto& other : in) {
    const bool overlaps = other.from <= fired.to.value_or(WallTime::max() - slack) + slack &&
                          fired.from <= other.to.value_or(WallTime::max() - slack) + slack;
    if (overlaps && is_about_the_same(fired, other) &&
        (nearest == nullptr || distance(other) < distance(*nearest)))
      nearest = &other;
  }
  return nearest;
}

}  // namespace qw::replay
