#include "probes/signals/coverage/fault_texts.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "probes/signals/membership/membership_metrics.hpp"

namespace qw::signals {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

class FaultTextsTest : public testing::Test {
 protected:
  std::vector<std::string> exported(const Facts& facts, bool success = true) {
    texts_.report(facts, success, samples_);
    std::vector<std::string> out;
    for (const auto& sample : samples_.take()) {
      const auto& labels = sample.series->labels;
      out.push_back(fmt::format("{} {}: {}", labels.get("what"), labels.get("member"), labels.get("reason")));
    }
    return out;
  }
  static Facts nodes_down(const std::string& names, double count = 1) {
    Facts facts;
    facts.readings.push_back(
        {.family = &kMembersDown, .labels = {{"member", "a"}}, .value = count, .detail = names});
    return facts;
  }

 private:
  FaultTexts texts_;
  Samples samples_{"rabbitmq", "jobs"};
};

TEST_F(FaultTextsTest, ALongTextIsCutBetweenWordsAndMarked) {
  const std::string word(250, 'x');
  EXPECT_THAT(exported(nodes_down(word + " " + word)), ElementsAre("members_down a: " + word + "…"));
}

TEST_F(FaultTextsTest, ExportsTheDetailOnlyDuringTheFault) {
  EXPECT_THAT(exported(nodes_down("b")), ElementsAre("members_down a: b"));
  EXPECT_THAT(exported(nodes_down("b", 0)), IsEmpty());
  EXPECT_THAT(exported(nodes_down("c")), ElementsAre("members_down a: c"));
}

TEST_F(FaultTextsTest, AFailedRoundHasOnlyTheErrorsOfItsProbes) {
  auto facts = nodes_down("b");
  facts.unanswered.push_back(
      {.member = "a", .asked = {}, .error = Error(ErrorKind::rejected, "AUTH:\nWRONGPASS.")});
  EXPECT_THAT(exported(facts, false), ElementsAre("member_up a: AUTH: WRONGPASS"));
}

TEST_F(FaultTextsTest, ANewTextMustBeStable) {
  exported(nodes_down("b"));
  for (unsigned round = 1; round < FaultTexts::kRoundsToChange; ++round)
    EXPECT_THAT(exported(nodes_down("b, c")), ElementsAre("members_down a: b"));
  EXPECT_THAT(exported(nodes_down("b, c")), ElementsAre("members_down a: b, c"));
}

TEST_F(FaultTextsTest, OneFaultStartsALimitedNumberOfSeries) {
  std::set<std::vector<std::string>> seen;
  for (unsigned round = 0; round < 1000; ++round)
    seen.insert(exported(nodes_down(std::to_string(round / 5))));
  EXPECT_THAT(seen, SizeIs(1 + FaultTexts::kMaxChanges));
}

TEST_F(FaultTextsTest, AFlappingFaultIsOneFault) {
  std::set<std::vector<std::string>> seen;
  for (unsigned round = 0; round < 1000; ++round) {
    seen.insert(exported(nodes_down(std::to_string(round))));
    EXPECT_THAT(exported({}), IsEmpty());
  }
  EXPECT_THAT(seen, SizeIs(1 + FaultTexts::kMaxChanges));
  for (unsigned round = 0; round < FaultTexts::kRoundsRemembered; ++round) exported({});
  EXPECT_THAT(exported(nodes_down("z")), ElementsAre("members_down a: z"));
}

TEST_F(FaultTextsTest, ManyFailedProbesDoNotDisplaceAnotherKindOfFault) {
  auto facts = nodes_down("b");
  for (unsigned member = 0; member < 100; ++member) {
    facts.unanswered.push_back(
        {.member = std::to_string(member), .asked = {}, .error = Error(ErrorKind::timeout, "timeout")});
  }
  EXPECT_THAT(exported(facts), SizeIs(FaultTexts::kMaxPerKind + 1));
}

}  // namespace
}  // namespace qw::signals
