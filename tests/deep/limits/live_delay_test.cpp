// How soon an open status page shows a change.
#include "tests/unit/web/server/live_page_fixture.hpp"

namespace qw::exporting {
namespace {

TEST_F(LivePageTest, WhatHappensIsToldBeforeTheSecondIsOver) {
  const auto first = wait(live_.page(false));
  tasks_.spawn("run", live_.run());
  auto stream = wait(live_.open(since_of(*first)));
  wait(stream->next());
  const SystemClock clock;
  for (const auto* text : {"nobody leads", "everybody leads"}) {
    break_it(text);
    const auto began = clock.steady();
    live_.hurry();
    wait(stream->next());
    // Sent within 0.4 s of the previous update; without hurry() it takes 1 s.
    EXPECT_LT(clock.steady() - began, std::chrono::milliseconds(900));
  }
  tasks_.cancel();
  io_.restart();
  io_.run_for(std::chrono::seconds(5));
  EXPECT_EQ(tasks_.size(), 0U);
}

}  // namespace
}  // namespace qw::exporting
