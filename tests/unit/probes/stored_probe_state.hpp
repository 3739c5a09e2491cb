#pragma once
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "probes/probe.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::probes {

/// A fixture for the state that a probe keeps in bookmarks. Its context has no ProbeMemory, so each new
/// object reads the files, as after a restart of the daemon.
class StoredProbeState : public ::testing::Test {
 protected:
  ProbeContext context() {
    return {
        .net = net_, .clock = clock_, .storage = scratch_.path(""), .target = {.system = "x", .name = "t"}};
  }
  void advance(Nanoseconds time) { clock_.elapsed += time; }
  void run(Task<void> task) {
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("test", std::move(task));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
  }

 private:
  struct SteppedClock final : Clock {
    SteadyTime steady() const override { return SteadyTime(elapsed); }
    WallTime wall() const override { return WallTime(std::chrono::seconds(1'700'000'000)) + elapsed; }
    Nanoseconds elapsed{};
  };

  journal::Scratch scratch_;
  asio::io_context io_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  SteppedClock clock_;
};

}  // namespace qw::probes
