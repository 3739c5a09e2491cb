#include "daemon/alerting/rules/alert_texts.hpp"

#include <gtest/gtest.h>

#include "daemon/alerting/rules/alert_sources.hpp"

namespace qw::rules {
namespace {

/// `down` has one series for each target, and `detail` has one in all.
struct OutageSource final : promql::Source {
  Selection fetch(std::span<const store::Matcher> matchers, Millis /*from*/, Millis to,
                  Need /*need*/) const override {
    return std::make_shared<const std::vector<Series>>(select(matchers, to));
  }
  std::vector<Series> select(std::span<const store::Matcher> matchers, Millis to) const {
    if (std::ranges::count(matchers, "detail", &store::Matcher::value) > 0) {
      ++detail_queries;
      return {{promql::share({{"__name__", "detail"}}), {{to, detail}}}};
    }
    std::vector<Series> out;
    for (std::size_t i = 0; i < targets; ++i)
      out.push_back({promql::share({{"__name__", "down"}, {"system", "toy"}, {"target", std::to_string(i)}}),
                     {{to, 1}}});
    return out;
  }

  std::size_t targets = 1;
  double detail = 1;
  mutable std::size_t detail_queries = 0;
};

class MassOutage : public testing::Test {
 protected:
  static constexpr std::string_view kRules = R"(groups:
- name: g
  rules:
  - alert: Down
    expr: down
    for: 10s
    annotations:
      summary: '{{ $labels.target }} is down.'
      description: '{{ printf "detail{target=%q}" $labels.target | query | first | value }}'
      first_step: '{{ printf "detail{target=%q}" $labels.target | query | first | value }}'
)";
  enum class Texts : std::uint8_t { in_time, late };

  void evaluate(int times, Texts when = Texts::in_time) {
    for (int i = 0; i < times; ++i) {
      group_.begin(now_ += 5000);
      const auto result = ActiveGroup::query(*group_.group().rules[0], source_, now_, {}).value();
      AlertTexts texts(group_, 0);
      if (when == Texts::late) texts.identify(result, source_, {});
      group_.apply(0, when == Texts::late ? texts.finish(source_, {}) : texts.run(result, source_, {}));
      group_.finish();
    }
  }
  const ActiveAlert& first() const { return *group_.alerts(0)->all().at(0).alert; }
  std::ptrdiff_t count_described(std::string_view text) const {
    return std::ranges::count(group_.alerts(0)->all(), text,
                              [](const auto& entry) { return entry.alert->annotations.get("description"); });
  }

  OutageSource source_;
  ActiveGroup group_{read_rule_file(kRules, "r.yml").groups.at(0), {}};
  Millis now_ = 1'000'000;
};

TEST_F(MassOutage, AnAlertFiresWithStaticTextsAndGetsItsOwnLater) {
  evaluate(3, Texts::late);
  EXPECT_EQ(first().state, AlertState::firing);
  EXPECT_EQ(first().annotations.get("summary"), "0 is down.");
  EXPECT_TRUE(first().annotations.get("first_step").contains("link"));
  evaluate(1);
  EXPECT_EQ(count_described("1"), 1);
}

TEST_F(MassOutage, LateTextsFallBackToThoseOfTheSameFaultOnly) {
  evaluate(3);
  source_.detail = 2;
  evaluate(1, Texts::late);
  EXPECT_EQ(count_described("1"), 1);
  source_.targets = 0;
  evaluate(1);
  source_.targets = 1;
  evaluate(1, Texts::late);
  EXPECT_TRUE(first().annotations.get("description").starts_with("toy 0: quorumwatch could not"));
}

TEST_F(MassOutage, ManyAlertsFireWithCurrentTextsAndAreThenRefreshedOncePerRotation) {
  source_.targets = 400;
  evaluate(2);
  source_.detail = 2;
  evaluate(1);
  EXPECT_EQ(count_described("2"), 400);

  source_.detail = 3;
  source_.detail_queries = 0;
  evaluate(4);
  EXPECT_EQ(count_described("3"), 400);
  EXPECT_EQ(source_.detail_queries, 400U);
}

TEST_F(MassOutage, FindingTheSeriesOfAllAlertsTakesLinearWork) {
  source_.targets = 400;
  evaluate(1);
  source_.targets = 300;
  AlertSources sources(*group_.group().rules[0], source_, now_, group_.options());
  EXPECT_EQ(std::ranges::count(group_.alerts(0)->all(), SeriesThere::all,
                               [&](const auto& entry) { return sources.presence(*entry.alert); }),
            300);
  EXPECT_EQ(sources.comparisons(), 300U);
}

}  // namespace
}  // namespace qw::rules
