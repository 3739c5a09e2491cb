#include <gtest/gtest.h>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/probe_failure.hpp"
#include "daemon/core/model/visibility.hpp"
#include "probes/common/connections/tls_preference.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/own_delay.hpp"

namespace qw::probes {
namespace {

Facts with_failed_member(const Error& error) {
  Facts facts;
  facts.responded = {{.member = "b"}, {.member = "c"}};
  facts.unanswered.push_back({.member = "a", .asked = {}, .error = error});
  return facts;
}

TEST(OwnShortage, MakesTheTargetUnknownInsteadOfBlamingAMember) {
  const Error shortage(ErrorKind::timeout, "no worker", codes::kOwnShortage);
  EXPECT_FALSE(unless_short_of_resources(with_failed_member(shortage)));
  EXPECT_TRUE(unless_short_of_resources(with_failed_member({ErrorKind::timeout, "no reply"})));
  EXPECT_EQ(CheckResult::from(shortage).outcome, ServiceOutcome::skipped);
}

TEST(OwnShortage, DoesNotHideAnOutageThatTheOtherMembersState) {
  auto facts = with_failed_member({ErrorKind::internal, "no memory", codes::kOwnShortage});
  facts.service.push_back(
      reported_refusal("b", {}, Operation::write, /*essential=*/true, "the disk is full"));
  EXPECT_TRUE(unless_short_of_resources(facts));
}

TEST(StalledHandshake, ShowsARunningServer) {
  const auto error = stalled_handshake(/*is_optional=*/true);
  EXPECT_FALSE(is_lost(error));
  EXPECT_TRUE(failure_of(error).host_responded);
}

}  // namespace
}  // namespace qw::probes
