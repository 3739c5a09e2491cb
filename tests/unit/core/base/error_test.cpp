#include "daemon/core/base/error.hpp"

#include <gtest/gtest.h>

#include "daemon/core/base/error_codes.hpp"

namespace qw {
namespace {

TEST(Error, KeepsItsStepAndCodeWhenTheMessageChanges) {
  const auto error = Error(ErrorKind::rejected, "wrong password", "28P01").at(ErrorStep::login);
  for (const auto& changed : {error.within("db-1"), error.reworded("other words")}) {
    EXPECT_EQ(changed.kind(), ErrorKind::rejected);
    EXPECT_EQ(changed.step(), ErrorStep::login);
    EXPECT_EQ(changed.code(), "28P01");
  }
  EXPECT_EQ(error.within("db-1").message(), "db-1: wrong password");
}

TEST(Error, BelongsToTheEarliestStepThatClaimsIt) {
  const Error error(ErrorKind::timeout, "deadline exceeded");
  EXPECT_EQ(error.step(), ErrorStep::unknown);
  EXPECT_EQ(error.at(ErrorStep::request).at(ErrorStep::login).step(), ErrorStep::login);
  EXPECT_EQ(error.at(ErrorStep::connect).at(ErrorStep::login).step(), ErrorStep::connect);
  EXPECT_EQ(error.at(ErrorStep::tls).at(ErrorStep::unknown).step(), ErrorStep::tls);
}

TEST(Error, DropsACodeThatCouldBeAnyTextOfAServer) {
  EXPECT_EQ(Error(ErrorKind::rejected, "", "user alice").code(), "");
  EXPECT_EQ(Error(ErrorKind::rejected, "", "db-1.example").code(), "");
  EXPECT_EQ(Error(ErrorKind::rejected, "", std::string(49, 'A')).code(), "");
}

TEST(Error, AnHttpStatusIsReadFromTheCodeAndNotFromTheMessage) {
  EXPECT_EQ(codes::http_status(Error(ErrorKind::protocol, "", codes::http(404))), 404U);
  EXPECT_EQ(codes::http_status(Error(ErrorKind::protocol, "HTTP status 404", "404")), std::nullopt);
}

}  // namespace
}  // namespace qw
