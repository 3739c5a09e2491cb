#include "daemon/core/base/masking.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace qw {
namespace {

TEST(MaskSecrets, MasksEveryOccurrenceOfEverySecret) {
  const std::vector secrets{Secret("hunter2"), Secret(), Secret("dTpodW50ZXIy")};
  EXPECT_EQ(mask_secrets("hunter2, hunter2 or dTpodW50ZXIy", secrets), "***, *** or ***");
}

TEST(MaskSecrets, MasksBeforeCutting) {
  const Secret token("eyJhbGciOiJSUzI1NiJ9." + std::string(900, 'p') + ".signature");
  const std::string reply = "Invalid token: " + std::string(token.reveal()) + " has expired";
  EXPECT_EQ(mask_secrets(reply, token), "Invalid token: *** has expired");
  EXPECT_EQ(mask_secrets(reply, token, 20), "Invalid token: *** h");
}

TEST(MaskSecrets, MasksWhatTheServerTruncatedOrEscaped) {
  const Secret token("0123456789abcdef/ghijklmnopqrstuv");
  EXPECT_EQ(mask_secrets("token 0123456789abcd...", token), "token ***...");
  EXPECT_EQ(mask_secrets(R"(0123456789abcdef\/ghijklmnopqrstuv)", token), R"(***\***)");
}

TEST(MaskSecrets, LeavesOrdinaryWordsThatOccurInASecret) {
  EXPECT_EQ(mask_secrets("wrong password", Secret("my-password-1")), "wrong password");
}

TEST(MaskSecrets, SanitizesAndCutsOnACharacterBoundary) {
  EXPECT_EQ(mask_secrets("a\nb\u00e4\u00e4", Secret("x"), 6), "a b\u00e4");
}

}  // namespace
}  // namespace qw
