#include "daemon/alerting/notify/prometheus_watch.hpp"

#include <gtest/gtest.h>

namespace qw::notify {
namespace {

using namespace std::chrono_literals;
using Set = std::set<std::string, std::less<>>;

const WallTime kDate{1795213540s};  // 2026-11-20T22:25:40Z

std::string group(const std::string& last, const std::string& rules, const std::string& interval = "5") {
  return R"({"name":"g","interval":)" + interval + R"(,"lastEvaluation":")" + last + R"(","rules":[)" +
         rules + "]}";
}
std::string rule(const std::string& name, const std::string& health = "ok",
                 const std::string& type = "alerting") {
  return R"({"name":")" + name + R"(","health":")" + health + R"(","type":")" + type + R"("})";
}
std::string reply(const std::string& groups) {
  return R"({"status":"success","data":{"groups":[)" + groups + "]}}";
}
Set raised(const std::string& groups) {
  const auto names = read_rules_reply(reply(groups), kDate);
  return names ? **names : Set{names.error().message()};
}

TEST(PrometheusWatch, ReadsWhichAlertsAreRaised) {
  EXPECT_EQ(raised(group("2026-11-20T22:25:31.731912379Z", rule("A") + "," + rule("B"))), (Set{"A", "B"}));
  EXPECT_EQ(raised(group("2026-11-20T23:25:37.7+01:00", rule("A"))), Set{"A"}) << "whatever its zone";
  EXPECT_EQ(raised(group("2026-11-20T22:25:20Z", rule("A"))), Set{}) << "20 s ago, with an interval of 5 s";
  EXPECT_EQ(raised(group("2026-11-20T22:24:00Z", rule("A"), "60")), Set{"A"}) << "slow, not dead";
}

TEST(PrometheusWatch, ARuleThatFailsOrOnlyRecordsRaisesNothing) {
  const auto last = "2026-11-20T22:25:39Z";
  EXPECT_EQ(raised(group(last, rule("A", "err") + "," + rule("B", "unknown") + "," + rule("C"))), Set{"C"});
  EXPECT_EQ(raised(group(last, rule("A", "ok", "recording"))), Set{});
}

TEST(PrometheusWatch, KnowsWhenNothingWasEvaluated) {
  EXPECT_EQ(raised(""), Set{});
  EXPECT_EQ(raised(group("0001-01-01T00:00:00Z", rule("A"))), Set{});
  EXPECT_EQ(raised(R"({"name":1,"interval":"x","lastEvaluation":7})"), Set{});
}

TEST(PrometheusWatch, RefusesWhatIsNoAnswer) {
  for (const auto* body : {"", "[]", "{}", R"({"data":{}})", R"({"data":{"groups":{}}})", "<html>"}) {
    const auto names = read_rules_reply(body, kDate);
    ASSERT_FALSE(names) << body;
    EXPECT_EQ(names.error().kind(), ErrorKind::protocol);
    EXPECT_FALSE(read_alertmanagers_reply(body)) << body;
  }
}

TEST(PrometheusWatch, ReadsWhetherItHasAnAlertmanager) {
  const auto active = [](const std::string& list) {
    return *read_alertmanagers_reply(R"({"data":{"activeAlertmanagers":[)" + list + "]}}");
  };
  EXPECT_TRUE(active(R"({"url":"http://am:9093/api/v2/alerts"})"));
  EXPECT_FALSE(active(""));
}

Result<Names> good() {
  return std::make_shared<const Set>(Set{"A"});
}
Result<Names> none() {
  return std::make_shared<const Set>();
}
Result<Names> failed(ErrorKind kind) {
  return fail(kind, "no");
}

TEST(PrometheusWatch, BelievesItAfterSomeGoodAnswers) {
  PrometheusWatch::Verdict verdict;
  EXPECT_EQ(*verdict.observe(good()), Set{});
  EXPECT_EQ(*verdict.observe(good()), Set{});
  EXPECT_EQ(*verdict.observe(good()), Set{"A"});
  EXPECT_EQ(*verdict.observe(failed(ErrorKind::timeout)), Set{"A"}) << "one may be chance";
  EXPECT_EQ(*verdict.observe(good()), Set{"A"});
  verdict.observe(failed(ErrorKind::timeout));
  EXPECT_EQ(*verdict.observe(failed(ErrorKind::timeout)), Set{});
}

TEST(PrometheusWatch, TakesOverAtOnceWhereNobodyListensOrNothingIsRaised) {
  for (const auto& bad : {failed(ErrorKind::refused), failed(ErrorKind::unreachable), none()}) {
    PrometheusWatch::Verdict verdict;
    for (int i = 0; i < 3; ++i) verdict.observe(good());
    EXPECT_EQ(*verdict.observe(bad), Set{});
    EXPECT_EQ(*verdict.observe(good()), Set{}) << "and hands back only after some good answers";
  }
}

}  // namespace
}  // namespace qw::notify
