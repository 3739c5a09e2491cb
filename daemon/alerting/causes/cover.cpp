#include "daemon/alerting/causes/cover.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace qw::causes {
namespace {

/// Visits of a failure's suspect, for all searches together. They take a few milliseconds.
constexpr std::size_t kCoverSearchSteps = 400'000;

/// A branch-and-bound search within one group of failures that share suspects.
class CoverSearch {
 public:
  CoverSearch(const std::vector<Numbers>& suspects, std::size_t resources)
      : suspects_(&suspects), explains_(resources), covered_(suspects.size()), banned_(resources) {
    for (std::uint32_t failure = 0; failure < suspects.size(); ++failure) {
      for (const auto resource : suspects[failure]) explains_[resource].push_back(failure);
    }
  }

  std::vector<Pick> run() {
    std::vector<Numbers> groups;
    std::vector<bool> seen(suspects_->size());
    for (std::uint32_t failure = 0; failure < seen.size(); ++failure) {
      if (!seen[failure] && !(*suspects_)[failure].empty())
        groups.push_back(distinct_failures(connected_to(failure, seen)));
    }
    // A large group may use up the steps.
    std::ranges::sort(groups, {}, [this](const Numbers& group) {
      return std::pair(group.size(), (*suspects_)[group.front()].front());
    });
    std::vector<Pick> picks;
    for (const auto& group : groups) add_picks(group, picks);
    return picks;
  }

 private:
  /// One failure for each list of suspects, in the order of those lists. The cover that is found first then
  /// does not depend on the order of the failures.
  Numbers distinct_failures(Numbers group) const {
    const auto suspects_of = [this](std::uint32_t failure) -> const Numbers& {
      return (*suspects_)[failure];
    };
    std::ranges::sort(group, {}, suspects_of);
    group.erase(std::ranges::unique(group, {}, suspects_of).begin(), group.end());
    return group;
  }

  Numbers connected_to(std::uint32_t start, std::vector<bool>& seen) const {
    Numbers group{start};
    seen[start] = true;
    std::vector<bool> expanded(explains_.size());
    for (std::size_t next = 0; next < group.size(); ++next) {
      for (const auto resource : (*suspects_)[group[next]]) {
        if (expanded[resource]) continue;
        expanded[resource] = true;
        for (const auto failure : explains_[resource]) {
          if (!seen[failure]) group.push_back(failure);
          seen[failure] = true;
        }
      }
    }
    return group;
  }

  void mark(std::uint32_t resource, int change) {
    for (const auto failure : explains_[resource]) covered_[failure] += change;
  }

  /// Whether `other` explains every open failure that `resource` does.
  bool includes(std::uint32_t other, std::uint32_t resource) {
    return std::ranges::all_of(explains_[resource], [&](std::uint32_t failure) {
      ++steps_;
      return covered_[failure] > 0 || std::ranges::binary_search((*suspects_)[failure], other);
    });
  }

  /// The suspects of a failure, without those that another one makes redundant.
  Numbers choices_for(std::uint32_t failure) {
    Numbers choices;
    for (const auto resource : (*suspects_)[failure]) {
      if (banned_[resource] ||
          std::ranges::any_of(choices, [&](auto other) { return includes(other, resource); }))
        continue;
      std::erase_if(choices, [&](auto other) { return includes(resource, other); });
      choices.push_back(resource);
    }
    return choices;
  }

  /// The choices of an open failure that has the fewest. Nothing if all failures are covered.
  std::optional<Numbers> next_choices(const Numbers& group) {
    std::optional<Numbers> fewest;
    for (const auto failure : group) {
      if (covered_[failure] > 0) continue;
      auto choices = choices_for(failure);
      if (!fewest || choices.size() < fewest->size()) fewest = std::move(choices);
      if (fewest->size() <= 1 || steps_ > kCoverSearchSteps) break;
    }
    return fewest;
  }

  /// The smallest cover with fewer than `limit` resources.
  std::optional<Numbers> solve(const Numbers& group, std::size_t limit) {
    struct Level {
      Numbers choices;
      std::size_t next = 0;
    };

    std::optional<Numbers> best;
    std::vector<Level> levels;
    Numbers chosen;
    const auto descend = [&] {
      auto choices = next_choices(group);
      if (!choices) {
        best = chosen;
        limit = chosen.size();
      }
      levels.push_back({.choices = std::move(choices).value_or(Numbers())});
    };

    descend();
    while (!levels.empty()) {
      auto& level = levels.back();
      if (level.next < level.choices.size() && chosen.size() + 1 < limit && steps_ <= kCoverSearchSteps) {
        mark(chosen.emplace_back(level.choices[level.next++]), 1);
        descend();
        continue;
      }
      levels.pop_back();
      if (chosen.empty()) break;
      mark(chosen.back(), -1);
      chosen.pop_back();
    }
    return best;
  }

  /// The cover must be marked.
  Pick pick_of(std::uint32_t resource) const {
    Pick pick{.alternatives = {}, .failures = explains_[resource]};
    const auto keep_common = [](Numbers& numbers, const Numbers& other) {
      std::erase_if(numbers, [&other](auto number) { return !std::ranges::binary_search(other, number); });
    };
    for (const auto failure : explains_[resource]) {
      if (covered_[failure] > 1) continue;
      if (pick.alternatives.empty()) pick.alternatives = (*suspects_)[failure];
      keep_common(pick.alternatives, (*suspects_)[failure]);
    }
    for (const auto other : pick.alternatives) keep_common(pick.failures, explains_[other]);
    return pick;
  }

  void add_picks(const Numbers& group, std::vector<Pick>& out) {
    const auto cover = solve(group, group.size() + 1);
    if (!cover || steps_ > kCoverSearchSteps) return;
    std::vector<Pick> picks;
    for (const auto resource : *cover) mark(resource, 1);
    for (const auto resource : *cover) picks.push_back(pick_of(resource));
    for (const auto resource : *cover) mark(resource, -1);
    for (auto& pick : picks) {
      if (cover->size() == 1 || is_necessary(pick, group, cover->size())) out.push_back(std::move(pick));
    }
  }

  bool is_necessary(const Pick& pick, const Numbers& group, std::size_t size) {
    for (const auto resource : pick.alternatives) banned_[resource] = true;
    const bool has_other_cover = solve(group, size + 1).has_value();
    for (const auto resource : pick.alternatives) banned_[resource] = false;
    return !has_other_cover && steps_ <= kCoverSearchSteps;
  }

  const std::vector<Numbers>* suspects_;
  std::vector<Numbers> explains_;  ///< by resource
  std::vector<int> covered_;       ///< by failure: how many chosen resources explain it
  std::vector<bool> banned_;       ///< by resource
  std::size_t steps_ = 0;
};

}  // namespace

std::vector<Pick> smallest_cover(const std::vector<Numbers>& suspects, std::size_t resources) {
  return CoverSearch(suspects, resources).run();
}

}  // namespace qw::causes
