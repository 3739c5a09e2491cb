// Members that report a random role, lineage and position in every probe round. No result is the correct one,
// but the signals must survive more leaders and lineages than their limits, and export valid series.
#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "story.hpp"
#include "tests/support/cpp/sanitized.hpp"

namespace qw::signals {
namespace {

constexpr std::uint64_t kChurnSeeds = test::kSlow ? 10 : 100;
constexpr int kChurnRounds = 60;

class ChurningCluster {
 public:
  explicit ChurningCluster(std::uint64_t seed)
      : random_(seed), members_(1 + below(14)), lineages_(1 + below(40)) {}

  Look next_round() {
    now_ += static_cast<double>(100 + below(one_in(10) ? 120'000 : 2000));
    Look look(now_, now_ + 2);
    for (std::uint64_t i = 0; i < members_; ++i) {
      const auto member = "m" + std::to_string(i);
      if (one_in(5)) {
        look.silent(member);
        continue;
      }
      const bool leads = one_in(3);
      add_claim(look, member, leads);
      add_position(look, member, leads);
      if (one_in(2)) look.counts_voters(member, static_cast<unsigned>(below(8)));
    }
    return look;
  }

 private:
  std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
  bool one_in(std::uint64_t count) { return below(count) == 0; }
  std::string any_member() { return "m" + std::to_string(below(members_ + 1)); }
  std::string any_lineage() { return one_in(10) ? "" : std::to_string(below(lineages_)); }
  Link any_link() { return static_cast<Link>(below(3)); }

  void add_claim(Look& look, const std::string& member, bool leads) {
    const auto epoch = one_in(4) ? std::nullopt : std::optional(below(20));
    if (leads) {
      look.leads(member, epoch, any_lineage());
    } else if (one_in(4)) {
      look.has_no_leader(member, epoch);
    } else {
      look.follows(member, any_member(), epoch);
      if (one_in(2)) look.hearing();
    }
    if (one_in(4)) look.of_lineage(any_lineage());
    if (one_in(6)) look.without_vote();
  }

  void add_position(Look& look, const std::string& member, bool leads) {
    const auto lineage = any_lineage();
    const auto position = below(1000);
    look.stands(member, leads ? Role::leader : Role::replica, lineage, position, any_link());
    if (one_in(3)) look.forked(any_lineage(), position / 2);
    if (leads && one_in(2))
      look.reports(member, any_member(), Role::replica, lineage, position / 2, Link::up);
  }

  std::mt19937_64 random_;
  std::uint64_t members_, lineages_;
  double now_ = 0;
};

TEST(Churn, YieldsOnlyValidSeries) {
  for (std::uint64_t seed = 0; seed < kChurnSeeds; ++seed) {
    ChurningCluster cluster(seed);
    Story story(seed % 2 == 0 ? redis() : etcd());
    for (int round = 0; round < kChurnRounds; ++round) {
      story.round({cluster.next_round()});
      for (const auto& [series, value] : story.values())
        ASSERT_FALSE(std::isnan(value)) << series << ", seed " << seed << ", round " << round;
    }
    EXPECT_FALSE(story.repeated()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace qw::signals
