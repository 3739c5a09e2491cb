#include "probes/common/members/optional_part.hpp"

#include <gtest/gtest.h>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/blind_spots.hpp"

namespace qw::probes {
namespace {

class OptionalPartTest : public ::testing::Test {
 protected:
  /// The reason of member a's gap after this many further failures.
  std::string_view reason_after(int failures, const Error& error) {
    for (int i = 0; i < failures; ++i) part_.failed("a", error);
    std::vector<Warning> gaps;
    part_.add_gap("b", gaps);
    EXPECT_TRUE(gaps.empty());
    part_.add_gap("a", gaps);
    return gaps.empty() || gaps.front().reason == GapReason::none ? "no gap" : name(gaps.front().reason);
  }

  OptionalPart part_{GapPart::alarms, "its disk space"};
};

TEST_F(OptionalPartTest, ThreeFailuresInARowAreAGapUntilTheNextSuccess) {
  const Error timeout(ErrorKind::timeout, "timed out");
  EXPECT_EQ(reason_after(2, timeout), "no gap");
  EXPECT_EQ(reason_after(1, timeout), "timeout");
  EXPECT_EQ(reason_after(0, timeout), "timeout") << "in a round without the request";
  part_.succeeded("a");
  EXPECT_EQ(reason_after(2, timeout), "no gap");
  EXPECT_EQ(reason_after(1, {ErrorKind::protocol, "no JSON"}), "unreadable");
}

TEST_F(OptionalPartTest, AMissingPermissionOrPathIsNoGap) {
  EXPECT_EQ(reason_after(3, {ErrorKind::rejected, "denied"}), "no gap");
  for (const unsigned status : {400U, 403U, 404U, 410U})
    EXPECT_EQ(reason_after(3, {ErrorKind::protocol, "denied", codes::http(status)}), "no gap") << status;
  EXPECT_EQ(reason_after(3, {ErrorKind::protocol, "failed", codes::http(500)}), "unavailable");
}

TEST_F(OptionalPartTest, ADenialIsABlindSpotThatNamesThePermission) {
  OptionalPart part(GapPart::alarms, "its disk space", "the tag monitoring");
  Round round;
  round.success = true;
  part.failed("a", {ErrorKind::protocol, "not found", codes::http(404)});
  EXPECT_FALSE(part.is_denied("a"));
  part.failed("a", {ErrorKind::rejected, "denied", codes::http(401)});
  EXPECT_TRUE(part.is_denied("a"));
  part.add_gap("a", round.facts->warnings);
  EXPECT_TRUE(
      blind_spots(round).at(0).advice.contains("its disk space is denied, and needs the tag monitoring"));
}

}  // namespace
}  // namespace qw::probes
