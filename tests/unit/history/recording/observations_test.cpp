#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "daemon/history/recording/reader.hpp"
#include "daemon/history/recording/renamer.hpp"
#include "daemon/history/recording/writer.hpp"

namespace qw::recording {
namespace {

class RecordedObservations : public ::testing::Test {
 protected:
  static constexpr SteadyTime kStarted{std::chrono::seconds(5000)};

  RecordedObservations() {
    Facts facts;
    facts.responded.push_back({"10.1.1.2"});
    facts.observations.push_back({.member = "10.1.1.2", .step = Step::large_echo, .value = 1500});
    facts.observations.push_back({.origin = "10.1.1.2",
                                  .observer = "secret-observer",
                                  .reporter = "secret-reporter:5432",
                                  .system = "secret-system",
                                  .target = "secret-target",
                                  .member = "10.1.1.3:5432",
                                  .host = "secret-host",
                                  .step = Step::write,
                                  .outcome = Outcome::disk_full,
                                  .since = kStarted - std::chrono::hours(24),
                                  .at = kStarted - std::chrono::seconds(3),
                                  .value = 0.5,
                                  .detail = "could not extend /srv/secret"});
    facts.service.push_back({.member = "10.1.1.2", .asked = {kStarted, kStarted}, .disk = DiskFault::failed});
    facts.pending_work.push_back({.member = "10.1.1.2", .asked = {kStarted, kStarted}, .on_disk = true});
    round_.target = {.system = "nodes", .name = "mesh"};
    round_.started = round_.finished = kStarted;
    round_.success = true;
    round_.looks.emplace_back().until = facts.counts();
    round_.facts = std::move(facts);
  }
  std::string text() const {
    std::string out;
    write(out, recording::Run(), std::vector{std::make_shared<const Round>(round_)});
    return out;
  }
  Round read_again() const {
    Round out;
    Reader reader({.find_family = [](std::string_view) -> const MetricFamily* { return nullptr; },
                   .take = [&out](Recorded recorded) { out = std::move(recorded.round); }});
    reader.add(text());
    reader.end();
    EXPECT_EQ(reader.outcome().problem, "");
    return out;
  }

  Round round_;
};

TEST_F(RecordedObservations, AreReadAgainWithTheirTimes) {
  auto again = read_again();
  ASSERT_EQ(again.facts->observations.size(), 2U);
  auto shared = again.facts->observations[1];
  shared.since += kStarted - again.started;
  shared.at += kStarted - again.started;
  EXPECT_EQ(shared, round_.facts->observations[1]);
  EXPECT_EQ(again.facts->observations[0], round_.facts->observations[0]);
  EXPECT_THAT(text(), ::testing::HasSubstr("\nobservation member=10.1.1.2 step=large_echo value=1500\n"));
}

TEST_F(RecordedObservations, DiskFaultsAreReadAgain) {
  auto again = read_again();
  EXPECT_EQ(again.facts->service.at(0).disk, DiskFault::failed);
  EXPECT_TRUE(again.facts->pending_work.at(0).on_disk);
}

TEST_F(RecordedObservations, AnAnonymousRecordingHasNoAddressNameOrServerText) {
  Renamer().rename(round_);
  EXPECT_FALSE(text().contains("10.1.1")) << text();
  EXPECT_FALSE(text().contains("secret")) << text();
  auto again = read_again();
  const auto& observations = again.facts->observations;
  ASSERT_EQ(observations.size(), 2U);
  EXPECT_EQ(observations[0].origin, "") << "it is still this daemon's own";
  EXPECT_EQ(observations[0].member, again.facts->responded.at(0).member);
  EXPECT_EQ(observations[1].origin, observations[0].member);
  EXPECT_EQ(observations[1].outcome, Outcome::disk_full);
}

}  // namespace
}  // namespace qw::recording
