#include "probes/common/certificates/certificate_readings.hpp"
#include <gmock/gmock.h>
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

using std::chrono::days;
constexpr WallTime kToday{days(20'000)};

PlacedCertificate leaf(Nanoseconds life, Nanoseconds left, std::optional<Nanoseconds> habit = {}) {
  return {"n1:1", "leaf", {"CN=a", kToday + left - life, kToday + left}, habit};
}

class CertificateReadings : public ::testing::Test {
 protected:
  void poll(const std::vector<PlacedCertificate>& all, const ClockOffsets& clocks = {}) {
    Facts facts;
    add_certificate_readings(all, clocks, kToday, facts);
    seen_.round(facts);
  }
  bool is_overdue(const PlacedCertificate& placed) {
    poll({placed});
    return seen_("certificate_expiry_seconds") < seen_("certificate_renewal_seconds");
  }
  SignalRounds seen_;
};

TEST_F(CertificateReadings, ARenewalIsOverdueByItsOwnHabit) {
  EXPECT_FALSE(is_overdue(leaf(24h, 9h)));
  EXPECT_TRUE(is_overdue(leaf(days(90), days(12), days(30))));
  EXPECT_FALSE(is_overdue(leaf(days(90), days(18), days(15))));
  EXPECT_FALSE(is_overdue(leaf(days(90), days(40), days(80))));
  EXPECT_FALSE(is_overdue(leaf(days(365), days(7), days(7))));
  EXPECT_TRUE(is_overdue(leaf(days(3650), days(19))));
}

TEST_F(CertificateReadings, AMemberRefusesOnlyWhereItsWholeIntervalDoes) {
  poll({leaf(days(90), days(2))}, {{"n2:1", {days(3), days(3) + 1s}}, {"n3:1", {days(1), days(3)}}});
  EXPECT_EQ(seen_("certificate_refused_seconds", "member", "n2:1"), 86400);
  EXPECT_EQ(seen_("certificate_refused_seconds", "member", "n3:1"), 0);
  EXPECT_FALSE(seen_("certificate_refused_seconds", "member", "n1:1"));
  poll({leaf(days(90), days(90) - 2min)}, {{"n3:1", {-11min, -10min}}});
  EXPECT_EQ(seen_("certificate_refused_seconds", "reason", "not_yet_valid"), 480);
}

TEST_F(CertificateReadings, AFileIsHeldAgainstWhatIsServedUnderItsSubject) {
  auto file = leaf(days(90), days(89));
  file.part = "file";
  poll({leaf(days(90), days(1)), file});
  EXPECT_EQ(seen_("certificate_file_newer"), 1);
  file.certificate.subject = "CN=client";
  poll({leaf(days(90), days(1)), file});
  EXPECT_FALSE(seen_("certificate_file_newer"));
}

TEST_F(CertificateReadings, OneReasonCountsAndAGuessIsOnlyAGap) {
  using enum net::CertificateDefect::Reason;
  Facts facts;
  add_certificate_verdict(
      "n1:1",
      {{}, true, {{not_yet_valid, "early"}, {untrusted, "no chain"}, {wrong_name, "other name", true}}},
      facts);
  seen_.round(facts);
  EXPECT_EQ(seen_("certificate_invalid", "reason", "untrusted"), 1);
  EXPECT_EQ(seen_("certificate_invalid", "reason", "not_yet_valid"), 0);
  EXPECT_FALSE(seen_("certificate_invalid", "reason", "wrong_name"));
  ASSERT_EQ(facts.warnings.size(), 1U);
  EXPECT_THAT(facts.warnings[0].text, ::testing::StartsWith("other name: set 'server_name'"));
}

TEST(CertificateFiles, ARenewedCaReplacesTheOldOneBesideIt) {
  const auto ending = [](std::string subject, int left) {
    return net::Certificate{std::move(subject), {}, kToday + days(left)};
  };
  std::vector all{ending("CN=leaf", 1), ending("CN=root", 900), ending("CN=team", 2)};
  EXPECT_EQ(first_authority_to_expire(all)->subject, "CN=team");
  all.push_back(ending("CN=team", 1000));
  EXPECT_EQ(first_authority_to_expire(all)->subject, "CN=root");
}

}  // namespace
}  // namespace qw::probes
