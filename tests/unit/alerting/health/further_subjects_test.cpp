#include "daemon/alerting/health/further_subjects.hpp"

#include <gtest/gtest.h>

namespace qw::health {
namespace {

constexpr std::int64_t kMinute = 60'000;

PagingAlert failed_at(std::int64_t since, const std::string& name, Labels labels) {
  labels.set("alertname", "Quorumwatch" + name);
  labels.set("severity", "critical");
  labels.set("target", "t");
  return {.labels = std::move(labels), .since = since, .page = {}};
}

/// The page of an alert that follows another after ten minutes.
std::int64_t page_of_second(const std::string& first_name, const Labels& first, const std::string& name,
                            const Labels& second) {
  std::vector alerts{failed_at(0, first_name, first)};
  assign_pages(alerts, 0);
  alerts.push_back(failed_at(10 * kMinute, name, second));
  assign_pages(alerts, 10 * kMinute);
  return alerts.back().page.number;
}

TEST(FurtherSubjects, AFurtherSymptomIsNoFurtherSubject) {
  EXPECT_EQ(page_of_second("NoLeader", {}, "IsolatedLeader", {{"member", "a"}}), 1);
  EXPECT_EQ(page_of_second("NoLeader", {{"scope", "a"}}, "QuorumLost", {{"scope", "a"}}), 1);
  EXPECT_EQ(page_of_second("NoLeader", {{"scope", "a"}}, "QuorumLost", {{"scope", "b"}}), 2);
  EXPECT_EQ(page_of_second("SplitBrain", {}, "DivergedWrites", {{"member", "a"}}), 1);
  EXPECT_EQ(page_of_second("CertificateInvalid", {{"member", "a"}, {"reason", "expired"}},
                           "CertificateInvalid", {{"member", "a"}, {"reason", "untrusted"}}),
            1);
}

TEST(FurtherSubjects, TheWrongClocksOfASiteAreOneFault) {
  EXPECT_EQ(page_of_second("HostClockSkewed", {{"host", "a"}}, "HostClockSkewed", {{"host", "b"}}), 1);
  EXPECT_EQ(page_of_second("ClockSkewed", {{"member", "a"}}, "ClockSkewed", {{"member", "b"}}), 1);
}

TEST(FurtherSubjects, AKafkaGroupStopsOnceButEachRedisStreamHasItsOwnGroups) {
  const auto page_of_second_topic = [](const std::string& system) {
    return page_of_second("ConsumerStopped", {{"system", system}, {"consumer_group", "g"}, {"topic", "a"}},
                          "ConsumerStopped", {{"system", system}, {"consumer_group", "g"}, {"topic", "b"}});
  };
  EXPECT_EQ(page_of_second_topic("kafka"), 1);
  EXPECT_EQ(page_of_second_topic("redis"), 2);
}

TEST(FurtherSubjects, ASubjectThatWasHiddenJoinsOnlyAPageThatHasJustBegun) {
  std::vector alerts{failed_at(30 * kMinute, "SlotLost", {{"slot", "a"}})};
  assign_pages(alerts, 30 * kMinute);
  alerts.push_back(failed_at(0, "SlotLost", {{"slot", "b"}}));
  assign_pages(alerts, 31 * kMinute);
  EXPECT_EQ(alerts.back().page.number, 1);
  alerts.push_back(failed_at(0, "SlotLost", {{"slot", "c"}}));
  assign_pages(alerts, 40 * kMinute);
  EXPECT_EQ(alerts.back().page.number, 2);
}

TEST(FurtherSubjects, ReadsOnlyThePagesThatItWrites) {
  const Page page{
      .number = 3, .joined = 2, .count = 4, .onset = -5, .opened = 6, .quiet_until = 7, .is_owed = true};
  EXPECT_EQ(parse_page(print_page(page)), page);
  for (const auto* text :
       {"", "1 1 1", "1 2 2 0 0 0 0", "1 1 1 x 0 0 0", "1 1 1 0 0 0 2", "1 1 1 9223372036854775807 0 0 0"})
    EXPECT_EQ(parse_page(text), std::nullopt) << text;
}

}  // namespace
}  // namespace qw::health
