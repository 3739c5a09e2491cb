#include "daemon/web/server/live_page.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <ctime>

#include "daemon/web/server/page_stream.hpp"
#include "tests/unit/web/metrics/exposition.hpp"
#include "tests/unit/web/server/live_page_fixture.hpp"

namespace qw::exporting {
namespace {

const WallTime kAt(std::chrono::seconds(1'795'253'614));

std::vector<status::Section> page(std::string wrong, std::string rest) {
  return {{.id = "part-wrong", .html = std::move(wrong)}, {.id = "part-rest", .html = std::move(rest)}};
}

TEST(PageHub, TellsWhatIsWrongAtOnceAndAllElseWhenItMayNotWait) {
  PageHub hub;
  EXPECT_TRUE(hub.take(10, page("a", "x"), false, kAt));
  EXPECT_EQ(hub.changes_since(10), nullptr);
  EXPECT_FALSE(hub.take(11, page("a", "y"), false, kAt));
  EXPECT_EQ(hub.changes_since(10), nullptr);
  EXPECT_TRUE(hub.take(12, page("b", "y"), false, kAt));
  EXPECT_EQ(*hub.changes_since(10),
            "event: at\ndata: 2026-11-21T09:33:34.000Z\n\nevent: section\ndata: part-wrong\ndata: b\n\n");
  EXPECT_TRUE(hub.take(13, page("b", "y"), true, kAt));
  EXPECT_NE(hub.changes_since(12)->find("data: part-rest\ndata: y\n\n"), std::string::npos);
  EXPECT_EQ(hub.changes_since(12)->find("part-wrong"), std::string::npos);
  EXPECT_NE(hub.changes_since(0)->find("part-wrong"), std::string::npos) << "who comes late gets everything";
  EXPECT_EQ(hub.changes_since(12), hub.changes_since(12)) << "the same bytes for all";
}

TEST(PageHub, ABeatTellsTheTimeAndNothingElse) {
  PageHub hub;
  hub.take(10, page("a", "x"), false, kAt);
  hub.beat(11, kAt + std::chrono::seconds(10));
  EXPECT_EQ(*hub.changes_since(10), "event: at\ndata: 2026-11-21T09:33:44.000Z\n\n");
}

TEST(PageHub, LinesOfASectionStayLinesOfOneEvent) {
  PageHub hub;
  hub.take(1, page("a\nb", "x"), true, kAt);
  EXPECT_NE(hub.changes_since(0)->find("data: part-wrong\ndata: a\ndata: b\n\n"), std::string::npos);
}

TEST_F(LivePageTest, AStreamTellsWhatHasChangedSinceThePageAndNothingElse) {
  const auto first = wait(live_.page(false));
  EXPECT_NE(first->find("All targets are healthy."), std::string::npos) << *first;
  auto stream = wait(live_.open(since_of(*first)));
  EXPECT_EQ(live_.streams(), 1U);
  EXPECT_EQ(*wait(stream->next()), "retry: 2000\n\n");
  break_it("nobody leads");
  wait(truly(live_.renew()));
  const auto piece = wait(stream->next());
  EXPECT_NE(piece->find("Nobody leads"), std::string::npos) << *piece;
  EXPECT_EQ(piece->find("part-timeline"), std::string::npos) << *piece;
  stream->close();
  EXPECT_EQ(wait(stream->next()), nullptr);
  stream = nullptr;
  EXPECT_EQ(live_.streams(), 0U);
}

TEST_F(LivePageTest, WhoHasAPageOfAnEarlierProcessGetsEverything) {
  wait(live_.page(false));
  const auto stream = wait(live_.open("since=12"));
  wait(stream->next());
  const auto piece = wait(stream->next());
  for (const auto* id : {"part-wrong", "part-targets", "part-timeline"}) {
    EXPECT_NE(piece->find(id), std::string::npos) << id;
  }
}

TEST_F(LivePageTest, AnOpenStreamReceivesEachChange) {
  const auto first = wait(live_.page(false));
  tasks_.spawn("run", live_.run());
  auto stream = wait(live_.open(since_of(*first)));
  wait(stream->next());
  for (const auto* text : {"nobody leads", "everybody leads"}) {
    break_it(text);
    live_.hurry();
    const auto piece = wait(stream->next());
    EXPECT_NE(piece->find(std::string(text).substr(1)), std::string::npos) << *piece;
  }
  tasks_.cancel();
  io_.restart();
  io_.run_for(std::chrono::seconds(5));
  EXPECT_EQ(tasks_.size(), 0U);
}

TEST_F(LivePageTest, TheHistoryIsSampledForSmallAndLargeStores) {
  static constexpr MetricFamily kLag{"quorumwatch_replication_lag_seconds", MetricType::gauge, "x", "member"};
  EXPECT_FALSE(wait(live_.page(false))->contains("Last 5 minutes"));
  for (const int replicas : {7, 3000}) {
    RoundBuilder round("redis", "sessions");
    for (int i = 0; i < replicas; ++i) round.add(kLag, replicas, {{"member", std::to_string(i)}});
    store_.publish(round.build());
    wait(truly(live_.sample()));
    EXPECT_TRUE(wait(live_.page(false))->contains(replicas == 7 ? "peak 7s" : "peak 50m")) << replicas;
  }
}

TEST_F(LivePageTest, ThereAreSoManyStreamsAndNoMore) {
  std::vector<std::shared_ptr<net::ServerStream>> streams;
  for (std::size_t i = 0; i < LivePage::kMostStreams; ++i) streams.push_back(wait(live_.open("")));
  EXPECT_EQ(wait(live_.open("")), nullptr);
  streams.pop_back();
  EXPECT_NE(wait(live_.open("")), nullptr);
  live_.close_streams();
  EXPECT_EQ(wait(streams[0]->next()), nullptr);
}

TEST_F(LivePageTest, TheViewersOfATargetShareOnePageUntilSomethingChanges) {
  const TargetId id{"etcd", "control-plane"};
  const auto first = wait(live_.target(id, {}, false));
  EXPECT_EQ(wait(live_.target(id, {}, false)), first);
  publish("etcd", "control-plane");
  EXPECT_NE(wait(live_.target(id, {}, false)), first);
  break_it("no leader");
  live_.hurry();
  EXPECT_TRUE(wait(live_.target(id, {}, false))->contains("No leader"));
}

TEST_F(LivePageTest, ATargetHasAPageUntilItIsForgotten) {
  const TargetId id{"etcd", "control-plane"};
  EXPECT_NE(wait(live_.target(id, {}, false))->find("control-plane"), std::string::npos);
  EXPECT_TRUE(wait(live_.target(id, {}, true))->starts_with("\x1f\x8b"));
  EXPECT_EQ(wait(live_.target({"etcd", "other"}, {}, false)), nullptr);
  store_.forget(id);
  EXPECT_EQ(wait(live_.target(id, {}, false)), nullptr);
}

}  // namespace
}  // namespace qw::exporting
