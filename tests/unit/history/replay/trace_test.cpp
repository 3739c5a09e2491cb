// Runs the current signals on recordings of real clusters during faults (tests/replay/traces).
#include "tests/support/cpp/trace.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>
#include <map>

#include "daemon/history/recording/writer.hpp"
#include "daemon/history/replay/families.hpp"
#include "daemon/history/replay/signal_player.hpp"
#include "tests/support/cpp/on_call.hpp"

namespace qw::replay {
namespace {

/// "split_brain{kind=fenced}".
std::string key_of(const Series& series) {
  std::string out(series.family->name.substr(std::string_view("quorumwatch_").size()));
  out += series.suffix;
  char separator = '{';
  for (const auto& [name, value] : series.labels) {
    if (name == "system" || name == "target") continue;
    out += separator;
    out += std::string(name) + "=" + std::string(value);
    separator = ',';
  }
  return separator == '{' ? out : out + "}";
}

std::map<std::string, double> values_of(const Round& round) {
  std::map<std::string, double> out;
  for (const auto& sample : round.samples) {
    EXPECT_TRUE(out.emplace(key_of(*sample.series), sample.value).second) << key_of(*sample.series);
  }
  return out;
}

class RecordedTrace : public ::testing::TestWithParam<std::string> {};

TEST_P(RecordedTrace, AnAbsenceGoesOnOverAReload) {
  SignalPlayer player;
  double before = 0;
  for (auto recorded : traces::read(GetParam(), find_family).rounds) {
    if (before > 0) recorded.round.number = 1;
    auto values = values_of(*player.play(recorded));
    if (values.contains("leader_absent_seconds") && values["leaders"] == 0 &&
        values["leader_absent_seconds"] > 0)
      EXPECT_GT(values["leader_absent_seconds"], before);
    before = values["leader_absent_seconds"];
  }
}

TEST_P(RecordedTrace, ComesOutAsItHappened) {
  const auto trace = traces::read(GetParam(), find_family);
  ASSERT_GE(trace.rounds.size(), 10U);
  ASSERT_FALSE(trace.expectations.empty());
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  std::map<std::string, double> last, highest, lowest;
  SignalPlayer player;
  test::OnCall on_call;
  for (const auto& round : trace.rounds) {
    const auto played = player.play(round);
    on_call.hear(played);
    last = values_of(*played);
    for (const auto& [series, value] : last) {
      highest[series] = std::max(highest.emplace(series, -kInfinity).first->second, value);
      lowest[series] = std::min(lowest.emplace(series, kInfinity).first->second, value);
    }
  }
  if (trace.quiet) EXPECT_THAT(on_call.fired(), testing::IsEmpty());
  if (!trace.alerts.empty()) EXPECT_THAT(on_call.fired(), testing::UnorderedElementsAreArray(trace.alerts));
  for (const auto& [when, series, expected] : trace.expectations) {
    SCOPED_TRACE(when + " " + series);
    ASSERT_TRUE(highest.contains(series)) << "no round had this series";
    if (when == "last") {
      ASSERT_TRUE(last.contains(series));
      EXPECT_EQ(last[series], expected);
    } else {
      EXPECT_EQ((when == "max" ? highest : lowest)[series], expected);
    }
  }
}

// A replayed round can be recorded and replayed again with the same result.
TEST_P(RecordedTrace, RecordedAgainItComesOutTheSame) {
  SignalPlayer first, second;
  std::vector<RoundPtr> rounds;
  recording::Run run;
  for (const auto& round : traces::read(GetParam(), find_family).rounds) {
    run = *round.run;
    rounds.push_back(first.play(round));
  }
  std::string text;
  recording::write(text, run, rounds);
  std::size_t at = 0;
  recording::Reader reader({.find_family = find_family, .take = [&](recording::Recorded recorded) {
                              const auto again = second.play(std::move(recorded));
                              ASSERT_LT(at, rounds.size());
                              EXPECT_EQ(again->looks.size(), rounds[at]->looks.size());
                              EXPECT_EQ(values_of(*again), values_of(*rounds[at++]));
                            }});
  reader.add(text);
  reader.end();
  EXPECT_EQ(at, rounds.size());
  EXPECT_EQ(reader.outcome().problem, "");
}

INSTANTIATE_TEST_SUITE_P(All, RecordedTrace, ::testing::ValuesIn(traces::names()),
                         [](const auto& trace) { return trace.param; });

}  // namespace
}  // namespace qw::replay
