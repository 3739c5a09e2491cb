#include "daemon/alerting/causes/cover.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>

#include "tests/unit/alerting/causes/installation_model.hpp"

namespace qw::causes {
namespace {

using testing::ElementsAre;
using testing::FieldsAre;
using testing::IsEmpty;

/// A set of resources, one bit each.
using ResourceBits = std::uint32_t;
constexpr std::uint32_t kCoverResources = 7;

ResourceBits bits_of(const Numbers& numbers) {
  ResourceBits bits = 0;
  for (const auto number : numbers) bits |= 1U << number;
  return bits;
}

std::vector<ResourceBits> all_smallest_covers(const std::vector<Numbers>& suspects) {
  std::vector<ResourceBits> needs, covers;
  for (const auto& suspect : suspects) {
    if (!suspect.empty()) needs.push_back(bits_of(suspect));
  }
  for (ResourceBits set = 0; set < 1U << kCoverResources; ++set) {
    if (!covers.empty() && std::popcount(set) > std::popcount(covers.front())) continue;
    if (std::ranges::any_of(needs, [set](auto need) { return (need & set) == 0; })) continue;
    if (!covers.empty() && std::popcount(set) < std::popcount(covers.front())) covers.clear();
    covers.push_back(set);
  }
  return covers;
}

std::vector<Numbers> random_suspects(installation::Dice& dice) {
  std::vector<Numbers> suspects(dice.between(1, 9));
  const auto density = dice.between(15, 50);
  for (auto& of_failure : suspects) {
    for (std::uint32_t resource = 0; resource < kCoverResources; ++resource) {
      if (dice.percent(density)) of_failure.push_back(resource);
    }
  }
  return suspects;
}

void check_pick(const Pick& pick, const std::vector<Numbers>& suspects,
                const std::vector<ResourceBits>& covers) {
  const auto alternatives = bits_of(pick.alternatives);
  ResourceBits in_some = 0;
  for (const auto cover : covers) {
    EXPECT_NE(cover & alternatives, 0U) << "a smallest cover has none of the alternatives";
    in_some |= cover;
  }
  EXPECT_EQ(alternatives & ~in_some, 0U) << "an alternative is in no smallest cover";
  Numbers explained;
  for (std::uint32_t failure = 0; failure < suspects.size(); ++failure) {
    if ((alternatives & ~bits_of(suspects[failure])) == 0) explained.push_back(failure);
  }
  EXPECT_EQ(pick.failures, explained);
  EXPECT_THAT(pick.failures, testing::Not(IsEmpty()));
}

TEST(SmallestCover, AgreesWithExhaustiveSearch) {
  for (std::uint64_t seed = 0; seed < 2000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    installation::Dice dice(seed);
    const auto suspects = random_suspects(dice);
    const auto covers = all_smallest_covers(suspects);
    const auto picks = smallest_cover(suspects, kCoverResources);
    ResourceBits in_all = ~0U, certain = 0;
    for (const auto cover : covers) in_all &= cover;
    for (const auto& pick : picks) {
      check_pick(pick, suspects, covers);
      if (pick.alternatives.size() == 1) certain |= bits_of(pick.alternatives);
    }
    EXPECT_EQ(certain, in_all);
    EXPECT_LE(std::ssize(picks), std::popcount(covers.front()));
  }
}

TEST(SmallestCover, DoesNotDependOnTheOrderOfFailures) {
  const auto alternatives_of = [](const std::vector<Numbers>& suspects) {
    std::vector<Numbers> out;
    for (const auto& pick : smallest_cover(suspects, kCoverResources)) out.push_back(pick.alternatives);
    std::ranges::sort(out);
    return out;
  };
  for (std::uint64_t seed = 0; seed < 2000; ++seed) {
    installation::Dice dice(seed);
    auto suspects = random_suspects(dice);
    const auto expected = alternatives_of(suspects);
    dice.shuffle(suspects);
    ASSERT_EQ(alternatives_of(suspects), expected) << seed;
  }
}

TEST(SmallestCover, ListsEqualAlternatives) {
  EXPECT_THAT(smallest_cover({{0, 1, 2}, {1, 2, 3}, {}}, 4),
              ElementsAre(FieldsAre(ElementsAre(1, 2), ElementsAre(0, 1))));
}

TEST(SmallestCover, PicksNothingFromTwoDisjointCovers) {
  EXPECT_THAT(smallest_cover({{0, 2}, {0, 3}, {1, 2}, {1, 3}}, 4), IsEmpty());
}

TEST(SmallestCover, FindsManyIndependentFaults) {
  std::vector<Numbers> suspects;
  for (std::uint32_t fault = 0; fault < 300; ++fault) {
    suspects.push_back({3 * fault, 3 * fault + 1});
    suspects.push_back({3 * fault, 3 * fault + 2});
  }
  EXPECT_EQ(smallest_cover(suspects, 900).size(), 300U);
}

TEST(SmallestCover, AGroupThatIsTooHardDoesNotHideAnEasyOne) {
  constexpr std::uint32_t kTangled = 200;
  installation::Dice dice(1);
  std::vector<Numbers> suspects(1000);
  for (auto& suspect : suspects) {
    const auto first = static_cast<std::uint32_t>(dice.below(kTangled / 2));
    suspect = {first, static_cast<std::uint32_t>(dice.between(first + 1, kTangled - 1))};
  }
  suspects.push_back({kTangled});
  EXPECT_THAT(smallest_cover(suspects, kTangled + 1),
              ElementsAre(FieldsAre(ElementsAre(kTangled), ElementsAre(1000))));
}

}  // namespace
}  // namespace qw::causes
