// Joins the probes' background threads before the test program exits, as `quorumwatch run` does.
#include <gtest/gtest.h>

#include <chrono>

#include "probes/probe.hpp"

namespace qw::probes {
namespace {

class ProbeThreads : public ::testing::Environment {
  void TearDown() override {
    for (const auto* kind : probe_kinds()) {
      // A thread may be waiting for a server that the test has frozen, which is not a failure.
      if (kind->threads_ended != nullptr) kind->threads_ended(std::chrono::seconds(3));
    }
  }
};

[[maybe_unused]] const auto* const kProbeThreads = ::testing::AddGlobalTestEnvironment(new ProbeThreads);

}  // namespace
}  // namespace qw::probes
