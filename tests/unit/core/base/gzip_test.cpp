#include "daemon/core/base/gzip.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace qw {
namespace {

/// Read in pieces of `piece` bytes.
std::string unzipped(std::string_view packed, std::size_t piece = 1'000) {
  std::string out;
  Gunzip unpacker;
  bool good = true;
  for (; good && !packed.empty(); packed.remove_prefix(std::min(piece, packed.size())))
    good = unpacker.add(packed.substr(0, piece), [&out](std::string_view text) { out += text; });
  return good && unpacker.is_whole() ? out : out + " broken";
}

TEST(Gzip, IsReadBackAsItWasAgainAndAgain) {
  std::mt19937 random(1);
  std::string noise(100'000, '\0');
  for (auto& c : noise) c = static_cast<char>(random());
  for (const auto& page :
       {std::string(), std::string("a"), std::string(1'000'000, 'x'), noise, std::string("after")}) {
    EXPECT_EQ(unzipped(gzip(page)), page) << page.size();
  }
}

TEST(Gzip, PacksNoiseOnEitherSideOfEachSizeOfItsWindow) {
  std::seed_seq seed{1};
  std::mt19937 random(seed);
  for (std::size_t size = 256; size <= 65'536; size *= 2) {
    std::string noise(size, '\0');
    for (auto& c : noise) c = static_cast<char>(random());
    for (const auto& text : {noise, noise.substr(1)}) EXPECT_EQ(unzipped(gzip(text)), text) << text.size();
  }
}

TEST(Gzip, SeveralPackedTextsAreOne) {
  const auto packed = gzip("one ") + gzip("") + gzip("two");
  for (const std::size_t piece : {1UL, 7UL, 1000UL}) EXPECT_EQ(unzipped(packed, piece), "one two") << piece;
}

TEST(Gzip, WhatIsCutOrDamagedIsReadAsFarAsItGoes) {
  const auto packed = gzip("one ") + gzip(std::string(100, 'x') + "two");
  EXPECT_TRUE(unzipped(packed.substr(0, packed.size() - 12)).starts_with("one "));
  EXPECT_TRUE(unzipped(packed.substr(0, packed.size() - 12)).ends_with(" broken"));
  EXPECT_EQ(unzipped(gzip("one ") + "no gzip"), "one  broken");
}

TEST(Gzip, MakesAPageSmaller) {
  EXPECT_LT(gzip(std::string(1'000'000, 'x')).size(), 10'000U);
}

}  // namespace
}  // namespace qw
