#pragma once
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string_view>

namespace qw {

/// A path in the test data from Prometheus' repository (tests/README.md). Needs QW_NEEDS_UPSTREAM().
inline std::filesystem::path upstream(std::string_view name) {
  return std::filesystem::path(std::getenv("QW_PROMETHEUS_DATA")) / name;
}

}  // namespace qw

/// Skips the test without that data, or fails it in CI.
#define QW_NEEDS_UPSTREAM()                                               \
  if (!std::getenv("QW_PROMETHEUS_DATA")) {                               \
    if (std::getenv("CI")) FAIL() << "QW_PROMETHEUS_DATA is not set";     \
    GTEST_SKIP() << "QW_PROMETHEUS_DATA is not set: see tests/README.md"; \
  }                                                                       \
  static_assert(true)
