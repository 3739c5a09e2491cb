#include "daemon/core/model/observation_text.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace qw {
namespace {

class ObservationText : public ::testing::Test {
 protected:
  static constexpr SteadyTime kNow{std::chrono::hours(1000)};
  static constexpr std::string_view kHeader = "quorumwatch-observations 1\n";

  static Observation example() {
    return {.origin = "a",
            .observer = "b",
            .reporter = "b:2379",
            .system = "etcd",
            .target = "control",
            .member = "c:2379",
            .host = "c",
            .step = Step::heartbeat,
            .outcome = Outcome::lost,
            .since = kNow - std::chrono::seconds(90),
            .at = kNow - std::chrono::seconds(2),
            .value = 0.25,
            .detail = "connection reset"};
  }
  static Result<Observations> parse(std::string_view text) {
    return parse_observations(text, "peer", {.sent = kNow, .received = kNow});
  }
  static Observations round_trip(const Observations& observations) {
    return parse(print_observations(observations, kNow)).value();
  }
  /// `tail` is the fields from the step on.
  static std::string line(std::string_view tail) {
    return fmt::format("\t\t\tnodes\tmesh\tc\tc\t{}\n", tail);
  }
  static Observations parse_lines(const std::string& lines) {
    return parse(std::string(kHeader) + lines).value();
  }
};

// Daemons of different versions exchange this text.
TEST_F(ObservationText, TheFormatIsFixed) {
  EXPECT_EQ(print_observations(Observations{example()}, kNow),
            "quorumwatch-observations 1\n"
            "a\tb\tb:2379\tetcd\tcontrol\tc:2379\tc\theartbeat\tlost\t90000\t2000\t0.25\tconnection reset\n");
  EXPECT_TRUE(parse_lines("").empty());
}

TEST_F(ObservationText, EveryStepAndOutcomeIsReadAgain) {
  static_assert(kStepNames.size() == std::to_underlying(Step::lead) + 1U);
  static_assert(kOutcomeNames.size() == std::to_underlying(Outcome::skewed) + 1U);
  Observations all;
  for (std::size_t i = 0; i < kStepNames.size() * kOutcomeNames.size(); ++i) {
    auto& observation = all.emplace_back(example());
    observation.step = static_cast<Step>(i % kStepNames.size());
    observation.outcome = static_cast<Outcome>(i / kStepNames.size());
  }
  EXPECT_EQ(round_trip(all), all);
}

TEST_F(ObservationText, APeersObservationNeverPassesForALocalOne) {
  const auto own = parse_lines(line("echo\tsucceeded\t0\t0\t0\t")).at(0);
  EXPECT_EQ(own.origin, "peer");
  EXPECT_EQ(own.observer, "peer");
  EXPECT_FALSE(parse_observations(print_observations(Observations{example()}, kNow), "", {}));
}

TEST_F(ObservationText, ThePeriodIsNarrowedByTheRequestOnTheReceiversClock) {
  const SteadyTime sent{std::chrono::hours(7)};
  const auto received = sent + std::chrono::seconds(1);
  const auto text = print_observations(Observations{example()}, kNow);
  const auto observation =
      parse_observations(text, "peer", {.sent = sent, .received = received}).value().at(0);
  EXPECT_EQ(observation.since, received - std::chrono::seconds(90));
  EXPECT_EQ(observation.at, sent - std::chrono::seconds(2));
}

TEST_F(ObservationText, OldObservationsAreNeitherSharedNorAccepted) {
  auto old = example();
  old.at = kNow - kOldestShared;
  EXPECT_EQ(round_trip({old}).size(), 1U);
  old.at -= std::chrono::milliseconds(1);
  EXPECT_EQ(print_observations(Observations{old}, kNow), kHeader);
  EXPECT_TRUE(parse_lines(line("echo\tlossy\t90000\t45001\t0\t")).empty());
}

TEST_F(ObservationText, TheNumberOfObservationsIsLimited) {
  const auto text = print_observations(Observations(kMaxSharedObservations + 1, example()), kNow);
  EXPECT_EQ(parse(text).value().size(), kMaxSharedObservations);
  EXPECT_EQ(parse(text + line("echo\tlossy\t0\t0\t0\t")).error().kind(), ErrorKind::too_large);
}

TEST_F(ObservationText, TheSizeIsLimited) {
  auto large = example();
  large.detail = large.member = large.host = large.target = std::string(1000, 'x');
  const auto text = print_observations(Observations(kMaxSharedObservations, large), kNow);
  EXPECT_LE(text.size(), kMaxSharedBytes);
  EXPECT_GT(parse(text).value().size(), 200U);
  EXPECT_EQ(parse_lines(line("echo\tlossy\t0\t0\t0\t" + large.detail)).at(0).detail.size(), 260U);
  EXPECT_EQ(parse(text + std::string(2000, 'x')).error().kind(), ErrorKind::too_large);
}

TEST_F(ObservationText, AServersTextCannotAddALineOrAField) {
  auto observation = example();
  observation.member = "c\td";
  observation.detail = "full\n" + line("lead\tsucceeded\t0\t0\t0\t");
  const auto again = round_trip({observation});
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].member, "c d");
  EXPECT_EQ(again[0].step, Step::heartbeat);
}

TEST_F(ObservationText, APeersTextIsSanitised) {
  const auto detail = parse_lines(line("echo\tlossy\t0\t0\t0\t\x1b[31m{{ $value }}\r\xff")).at(0).detail;
  EXPECT_EQ(detail, " [31m{{ $value }} \uFFFD");
}

TEST_F(ObservationText, WhatALaterVersionAddsIsSkipped) {
  const auto read = parse_lines(line("teleport\tlossy\t0\t0\t0\t") + line("echo\tmelted\t0\t0\t0\t") +
                                line("echo\tlossy\t0\t0\t0\tknown\tnew field"));
  ASSERT_EQ(read.size(), 1U);
  EXPECT_EQ(read[0].detail, "known");
}

TEST_F(ObservationText, MalformedLinesAreSkipped) {
  for (const std::string numbers : {"0\t0\t0", "-1\t0\t0\t", "0\t-1\t0\t", "0\t\t0\t", "0\t0\tnan\t",
                                    "0\t0\tinf\t", "0\t0\t1x\t", "0\t0\t\t"})
    EXPECT_TRUE(parse_lines(line("echo\tlossy\t" + numbers)).empty()) << numbers;
  EXPECT_TRUE(parse_lines("\t\t\tnodes\tmesh\tc\tc\techo\tlossy\t0\t0\t0\ttrunca").empty());
}

TEST_F(ObservationText, ExtremeNumbersAreClamped) {
  const auto observation = parse_lines(line("clock\tskewed\t9223372036854775807\t0\t-1e308\t")).at(0);
  EXPECT_EQ(kNow - observation.since, std::chrono::days(365));
  EXPECT_EQ(observation.value, -1e9);
}

TEST_F(ObservationText, OtherResponsesAreRejected) {
  for (const auto* text : {"", "<html>", "404 page not found\n", "quorumwatch-observations 2\n"})
    EXPECT_EQ(parse(text).error().kind(), ErrorKind::protocol) << text;
}

}  // namespace
}  // namespace qw
