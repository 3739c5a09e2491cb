#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/alerting/rules/scripted_source.hpp"

namespace qw::rules {
namespace {

using testing::UnorderedElementsAre;

constexpr Millis kFirstMinute = 1'000'000'000, kOneMinute = 60'000;

/// A plain rule about certificates. The first fails at once, the second after 3 minutes and the third
/// after 5.
class ThreeCertificates {
 public:
  explicit ThreeCertificates(const std::string& alert = "QuorumwatchCertificateInvalid",
                             const std::string& severity = "critical") {
    const auto rules =
        fmt::format("groups: [{{name: g, rules: [{{alert: {}, expr: m > 0, labels: {{severity: {}}}}}]}}]",
                    alert, severity);
    GroupSettings settings;
    settings.external_labels = std::make_shared<const Labels>();
    engine.replace(read_rule_file(rules, "r.yml").groups, settings, kFirstMinute);
    for (const auto* series :
         {R"(member="a"} 1x30)", R"(member="b"} 0x2 1x27)", R"(member="c"} 0x4 1x14 0x10)"})
      source_.add(*promql::parse_series(std::string(R"(m{system="s",target="t",)") + series), kFirstMinute,
                  kOneMinute);
  }

  /// Evaluates the rule every minute. Returns "member:worsened" for each alert that is sent.
  std::vector<std::string> run(int from, int to) {
    for (int minute = from; minute <= to; ++minute) {
      now_ = kFirstMinute + minute * kOneMinute;
      source_.advance(now_);
      engine.group(0).evaluate(source_, now_, {});
    }
    std::vector<std::string> out;
    for (const auto& alert : engine.alerts(now_, {})) {
      out.push_back(fmt::format("{}:{}{}{}", alert->labels.get("member"), alert->labels.get("worsened"),
                                alert->ends_at ? " ended" : "", alert->handed_over ? " handed over" : ""));
    }
    return out;
  }

  SavedState save() const { return decode_state(encode_state(engine.save(now_))).value(); }

  RuleEngine engine;

 private:
  ScriptedSource source_;
  Millis now_ = kFirstMinute;
};

TEST(AlertPages, AFurtherSubjectOfAPlainRuleRingsAtMostEveryFiveMinutes) {
  for (const auto* alert : {"QuorumwatchCertificateInvalid", "OurOwnAlert"}) {
    ThreeCertificates daemon(alert);
    EXPECT_THAT(daemon.run(0, 3), UnorderedElementsAre("a:", "b:page 2"));
    EXPECT_THAT(daemon.run(4, 7), UnorderedElementsAre("a:", "b:page 2", "c:page 2"));
    EXPECT_THAT(daemon.run(8, 8), UnorderedElementsAre("a:", "b:page 2", "c:page 2", "c:page 3"));
    EXPECT_THAT(daemon.run(9, 21),
                UnorderedElementsAre("a:", "b:page 2", "c:page 2 ended", "c:page 3 ended"));
  }
}

TEST(AlertPages, WarningsShareOneGroup) {
  ThreeCertificates daemon("QuorumwatchCertificateInvalid", "warning");
  EXPECT_THAT(daemon.run(0, 10), UnorderedElementsAre("a:", "b:", "c:"));
}

TEST(AlertPages, ARestartKeepsThePagesAndThePostponedOne) {
  ThreeCertificates before, after;
  const auto sent = before.run(0, 5);
  after.engine.restore(before.save(), kFirstMinute + 5 * kOneMinute);
  EXPECT_EQ(after.run(6, 7), sent);
  EXPECT_THAT(after.run(8, 8), UnorderedElementsAre("a:", "b:page 2", "c:page 2", "c:page 3"));
}

TEST(AlertPages, AHandoverResolvesAndRepeatsNothing) {
  const TargetId target{.system = "s", .name = "t"};
  ThreeCertificates first, second;
  const auto sent = first.run(0, 8);
  second.engine.adopt(first.save(), target);
  first.engine.let_go(target, kFirstMinute + 8 * kOneMinute);
  EXPECT_THAT(first.run(9, 8), UnorderedElementsAre("a: handed over", "b:page 2 handed over",
                                                    "c:page 2 handed over", "c:page 3 handed over"));
  EXPECT_EQ(second.run(9, 15), sent);
}

TEST(AlertPages, AnUpgradeKeepsTheLabelsOfTheAlertsThatFire) {
  ThreeCertificates before, after;
  before.run(0, 3);
  auto state = before.save();
  for (auto& alert : state.rules.at(0).alerts) alert.page = {};
  after.engine.restore(std::move(state), kFirstMinute + 3 * kOneMinute);
  EXPECT_THAT(after.run(4, 15), UnorderedElementsAre("a:", "b:", "c:page 2"));
}

}  // namespace
}  // namespace qw::rules
