#include "probes/common/connections/tls_preference.hpp"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <string>
#include <utility>

#include "tests/unit/ahead_clock.hpp"

namespace qw::probes {
namespace {

class TlsPreferenceTest : public ::testing::Test {
 protected:
  using Outcome = TlsPreference::Outcome;

  static Outcome mismatch(const std::string& reason) { return {fail(ErrorKind::rejected, reason), true}; }

  /// Returns the attempts of one connection: "T" with TLS, and "P" in plain text.
  std::string connect() {
    std::string attempts;
    const TlsPreference::Attempt attempt = [&](bool with_tls) {
      attempts += with_tls ? 'T' : 'P';
      return reply_with(with_tls ? tls_ : plain_text_);
    };
    asio::io_context io;
    auto done = asio::co_spawn(io, preference_.connect(attempt), asio::use_future);
    io.run();
    result_ = done.get();
    return attempts;
  }

  test::AheadClock clock_;
  Outcome tls_, plain_text_;
  Result<void> result_;

 private:
  static Task<Outcome> reply_with(Outcome outcome) { co_return outcome; }

  TlsPreference preference_{clock_, "db:3306", {1, std::chrono::seconds(5), std::chrono::hours(24)}};
};

TEST_F(TlsPreferenceTest, AnOutageCausesNoAttemptInPlainText) {
  tls_ = {fail(ErrorKind::refused, "connection refused")};
  for (int round = 0; round < 5; ++round) EXPECT_EQ(connect(), "T");
}

TEST_F(TlsPreferenceTest, PlainTextIsKeptForItsPeriod) {
  tls_ = mismatch("no shared cipher");
  EXPECT_EQ(connect(), "TP");
  EXPECT_TRUE(result_);
  tls_ = {};
  clock_.ahead += TlsPreference::kPlainTextPeriod / 2;
  EXPECT_EQ(connect(), "P");
  clock_.ahead += TlsPreference::kPlainTextPeriod / 2;
  EXPECT_EQ(connect(), "T");
}

TEST_F(TlsPreferenceTest, ARejectionOfPlainTextIsFollowedByTlsAtOnce) {
  tls_ = mismatch("no entry");
  EXPECT_EQ(connect(), "TP");
  std::swap(tls_, plain_text_);
  EXPECT_EQ(connect(), "PT");
  EXPECT_TRUE(result_);
  EXPECT_EQ(connect(), "T");
}

TEST_F(TlsPreferenceTest, OnlyRepeatedTimeoutsLeadToPlainText) {
  tls_ = {fail(ErrorKind::timeout, "timed out"), true};
  EXPECT_EQ(connect(), "T");
  EXPECT_EQ(connect(), "T");
  EXPECT_EQ(connect(), "P");
}

TEST_F(TlsPreferenceTest, HandshakesBackOffWhileNeitherChoiceWorks) {
  tls_ = mismatch("no shared cipher");
  plain_text_ = mismatch("access denied");
  int handshakes = 0;
  for (int minute = 0; minute < 24 * 60; ++minute) {
    handshakes += connect().contains('T') ? 1 : 0;
    ASSERT_EQ(result_.error().message(), "with TLS: no shared cipher; without TLS: access denied");
    clock_.ahead += std::chrono::minutes(1);
  }
  EXPECT_LE(handshakes, 16);
}

}  // namespace
}  // namespace qw::probes
