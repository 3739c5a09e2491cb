#include "probes/common/bookmarks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <latch>

#include "tests/support/cpp/patience.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::probes {
namespace {

class BookmarksOnDisk : public ::testing::Test {
 protected:
  struct SteppedClock final : Clock {
    SteadyTime steady() const override { return now; }
    WallTime wall() const override { return {}; }
    SteadyTime now{std::chrono::hours(1)};
  };

  ~BookmarksOnDisk() override { thaw(); }

  Bookmarks start(const ProbeMemory& memory = {}) {
    return {{.net = net_,
             .clock = clock_,
             .storage = storage_,
             .target = {.system = "redis", .name = "t"},
             .disk = &disk_,
             .memory = memory},
            "test"};
  }
  static Task<void> load_into(Bookmarks& bookmarks, bool& loaded) { loaded = co_await bookmarks.load(); }
  bool load(Bookmarks& bookmarks) {
    bool loaded = false;
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("load", load_into(bookmarks, loaded));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
    return loaded;
  }
  /// Started and loaded, however busy the machine is.
  Bookmarks loaded(const ProbeMemory& memory = {}) {
    auto bookmarks = start(memory);
    if (!load(bookmarks)) {
      settle();
      EXPECT_TRUE(load(bookmarks));
    }
    return bookmarks;
  }
  static std::string save(Bookmarks& bookmarks) {
    Facts facts;
    bookmarks.save(facts);
    return facts.warnings.empty() ? "" : facts.warnings.front().text;
  }
  void freeze() {
    frozen_ = std::make_shared<std::latch>(1);
    disk_.post([frozen = frozen_] { frozen->wait(); });
  }
  void thaw() {
    if (frozen_) std::exchange(frozen_, nullptr)->count_down();
    settle();
  }
  void settle() { EXPECT_TRUE(disk_.wait_until_idle(qw::test::kNoHang)); }

  journal::Scratch scratch_;
  std::string storage_ = scratch_.path("");
  SteppedClock clock_;
  asio::io_context io_{1};
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  async::WorkerPool disk_{1};
  std::shared_ptr<std::latch> frozen_;
};

TEST_F(BookmarksOnDisk, AHungWriteDelaysNoRoundAndTheNewestValuesAreWrittenLater) {
  auto bookmarks = loaded();
  freeze();
  for (const auto* const value : {"1", "2", "3"}) {
    bookmarks.values()["offset"] = value;
    EXPECT_EQ(save(bookmarks), "");
  }
  clock_.now += 2 * disk_.timeout();
  EXPECT_THAT(save(bookmarks), testing::HasSubstr("the storage directory does not respond"));
  thaw();
  EXPECT_EQ(save(bookmarks), "");
  EXPECT_EQ(loaded().values(), (Bookmarks::Values{{"offset", "3"}}));
}

TEST_F(BookmarksOnDisk, ValuesThatAreReadLateAreNotOverwritten) {
  auto before = loaded();
  before.values()["offset"] = "stored";
  save(before);
  settle();
  freeze();
  auto restarted = start();
  EXPECT_FALSE(load(restarted));
  restarted.values() = {{"offset", "guessed"}, {"other", "new"}};
  save(restarted);
  thaw();
  EXPECT_TRUE(load(restarted));
  EXPECT_FALSE(load(restarted));
  EXPECT_EQ(restarted.values(), (Bookmarks::Values{{"offset", "stored"}, {"other", "new"}}));
}

TEST_F(BookmarksOnDisk, AReadThatNeverEndsIsGivenUp) {
  freeze();
  auto bookmarks = start();
  EXPECT_FALSE(load(bookmarks));
  clock_.now += 2 * disk_.timeout();
  EXPECT_TRUE(load(bookmarks));
}

TEST_F(BookmarksOnDisk, AFileThatWasGivenUpIsSetAsideBeforeTheNextWrite) {
  auto before = loaded();
  before.values()["identity"] = "stored";
  save(before);
  settle();

  freeze();
  auto restarted = start();
  EXPECT_FALSE(load(restarted));
  clock_.now += 2 * disk_.timeout();
  EXPECT_TRUE(load(restarted));
  restarted.values()["identity"] = "new";
  save(restarted);
  thaw();

  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(storage_ + "/bookmarks"))
    names.push_back(entry.path());
  EXPECT_THAT(names, testing::Contains(testing::HasSubstr(".unread-")));
  EXPECT_EQ(loaded().values(), restarted.values());
}

TEST_F(BookmarksOnDisk, AFailedWriteIsReportedAndRepeated) {
  storage_ = scratch_.path("missing");
  auto bookmarks = loaded();
  bookmarks.values()["offset"] = "1";
  save(bookmarks);
  settle();
  std::filesystem::create_directory(storage_);
  freeze();
  EXPECT_THAT(save(bookmarks), testing::HasSubstr("cannot save bookmarks"));
  thaw();
  EXPECT_EQ(save(bookmarks), "");
  EXPECT_EQ(loaded().values(), bookmarks.values());
}

TEST_F(BookmarksOnDisk, TheNextProbeOfATargetHasTheValuesWithoutTheDisk) {
  const auto memory = ProbeMemory::for_new_target();
  auto before = loaded(memory);
  freeze();
  before.values()["offset"] = "1";
  auto next = start(memory);
  EXPECT_TRUE(load(next));
  EXPECT_EQ(next.values(), (Bookmarks::Values{{"offset", "1"}}));
}

TEST_F(BookmarksOnDisk, AreRemovedAMonthAfterTheirLastUse) {
  namespace fs = std::filesystem;
  const auto keeps_file_of_age = [this](int days) {
    for (const auto& file : fs::directory_iterator(storage_ + "/bookmarks"))
      fs::last_write_time(file, fs::file_time_type::clock::now() - std::chrono::days(days));
    Bookmarks::remove_unused(storage_);
    return !fs::is_empty(storage_ + "/bookmarks");
  };
  {
    auto bookmarks = loaded();
    bookmarks.values()["offset"] = "1";
    save(bookmarks);
    settle();
    EXPECT_TRUE(keeps_file_of_age(400));
  }
  Bookmarks::remove_unused(storage_);
  EXPECT_TRUE(keeps_file_of_age(29));
  EXPECT_FALSE(keeps_file_of_age(31));
}

}  // namespace
}  // namespace qw::probes
