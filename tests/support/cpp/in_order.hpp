#pragma once
#include <gtest/gtest.h>

#include <string_view>

namespace qw {

/// Succeeds if `text` contains both parts, and `earlier` appears first.
inline ::testing::AssertionResult appear_in_order(std::string_view text, std::string_view earlier,
                                                  std::string_view later) {
  for (const auto part : {earlier, later}) {
    if (!text.contains(part))
      return ::testing::AssertionFailure() << "'" << part << "' is missing from:\n" << text;
  }
  if (text.find(earlier) < text.find(later)) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "'" << earlier << "' does not precede '" << later << "' in:\n"
                                       << text;
}

}  // namespace qw
