#include "daemon/alerting/health/invariants.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/implies.hpp"

namespace qw::health {
namespace {

/// An outage that is still waiting may hide a narrower one for a limited time.
bool has_wider_outage(const Episodes& episodes, const Problem& hidden) {
  const auto includes_it = [&hidden](const Problem& other) {
    return &other != &hidden && stands_for(other, hidden) &&
           (other.stage == Stage::reported || other.state == State::failing);
  };
  return std::ranges::any_of(std::array{Group::service, Group::shards}, [&](Group group) {
    const auto whole = episodes.find({group, Labels{{"scope", ""}}});
    return whole != episodes.end() && std::ranges::any_of(whole->second.problems, includes_it);
  });
}

bool has_cover(const Problem& hidden, const Episode& own, const Episodes& all, const Problem* blinding) {
  switch (hidden.hidden_by) {
    case HiddenBy::headline:
      return std::ranges::any_of(own.problems, [&hidden](const Problem& other) {
        return other.stage == Stage::reported && stands_for(other, hidden);
      });
    case HiddenBy::wider_outage:
      return has_wider_outage(all, hidden);
    case HiddenBy::blindness:
      return blinding != nullptr;
    default:
      // The excuses depend on alerts outside these episodes, and apply only to measurements.
      return hidden.code->is_measured();
  }
}

std::string_view find_violation(const Problem& problem, const Episode& own, const Episodes& all,
                                const Problem* blinding) {
  if (problem.is_headline && problem.stage != Stage::reported) return "is a headline without being reported";
  if (problem.lasted < 0 || problem.absent < 0 || own.failing < 0 || own.blind < 0 || own.calm < 0)
    return "has a negative duration";
  if (problem.state == State::healthy && problem.stage != Stage::reported)
    return "has recovered without an alert, but is still open";
  if (problem.state == State::failing && problem.stage == Stage::hidden &&
      !has_cover(problem, own, all, blinding))
    return "is hidden, but no alert covers it";
  return {};
}

}  // namespace

std::optional<std::string> find_broken_invariant(const Episodes& episodes, const Problem* blinding) {
  for (const auto& [key, episode] : episodes) {
    if (!std::ranges::is_sorted(episode.problems, {}, &Problem::code))
      return "The problems of an episode are not in the order of their codes.";
    for (const auto& problem : episode.problems) {
      if (const auto violation = find_violation(problem, episode, episodes, blinding); !violation.empty())
        return fmt::format("The problem {} {}.", problem.code->name, violation);
    }
  }
  return std::nullopt;
}

}  // namespace qw::health
