#include "probes/systems/mongodb/wire/mongodb_replies.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <fstream>
#include <iterator>
#include <list>
#include <string>

#include "probes/systems/mongodb/wire/mongodb_message.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::wire::mongodb {
namespace {

using namespace std::chrono_literals;
using bson::Builder;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class MongodbReplies : public ::testing::Test {
 protected:
  /// A reply of a real server: a primary, a secondary, an arbiter and a hidden member with a delay of 15 s.
  bson::Document recorded(const std::string& name) {
    std::ifstream file(test::source_dir() + "/tests/fuzz/corpus/database_replies/mongodb-" + name,
                       std::ios::binary);
    return read_body(
               bytes_.emplace_back(std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()))
        .value();
  }
  bson::Document built(const Builder& builder) {
    return bson::Document::parse(bytes_.emplace_back(builder.bytes())).value();
  }

  std::list<std::string> bytes_;
};

TEST_F(MongodbReplies, HelloOfEachRole) {
  for (const std::string version : {"4.2", "8.3"}) {
    SCOPED_TRACE(version);
    const auto primary = read_hello(recorded(version + "-hello-primary")).value();
    EXPECT_TRUE(primary.is_primary());
    EXPECT_EQ(primary.elected_in, 1U);
    EXPECT_THAT(primary.listed, SizeIs(3));
    EXPECT_EQ(primary.applied.value().term, 1U);
    EXPECT_TRUE(primary.committed && primary.time);
    const auto delayed = read_hello(recorded(version + "-hello-delayed")).value();
    EXPECT_TRUE(delayed.passive && !delayed.is_primary());
    EXPECT_EQ(delayed.delay, 15s);
    EXPECT_TRUE(read_hello(recorded(version + "-hello-arbiter"))->arbiter);
  }
  EXPECT_EQ(read_hello(recorded("8.3-hello-router"))->kind, Hello::Kind::router);
}

TEST_F(MongodbReplies, StatusConfigurationAndOplog) {
  for (const std::string version : {"4.2", "8.3"}) {
    SCOPED_TRACE(version);
    const auto status = read_status(recorded(version + "-status")).value();
    EXPECT_EQ(status.state, State::primary);
    EXPECT_EQ(status.term, 1U);
    EXPECT_EQ(status.election_reason, "electionTimeout");
    EXPECT_TRUE(status.applied && status.committed);
    ASSERT_THAT(status.rows, SizeIs(4));
    EXPECT_EQ(status.rows[2].state, State::arbiter);
    EXPECT_TRUE(status.rows[2].healthy);
    const auto config = read_config(recorded(version + "-config")).value();
    EXPECT_THAT(config.id, SizeIs(24));
    EXPECT_EQ(config.election_timeout, 4s);
    EXPECT_EQ(config.term, status.config_term) << "or the configuration is read in every round";
    EXPECT_TRUE(config.members.at(2).votes && !config.members.at(3).votes);
    const auto oplog = read_oplog(recorded(version + "-oplog")).value();
    EXPECT_TRUE(oplog.rollback_id && oplog.window);
  }
}

TEST_F(MongodbReplies, ShardMapByReplicaSet) {
  const auto map = read_shard_map(recorded("8.3-shards")).value();
  EXPECT_THAT(map, ::testing::ElementsAre(::testing::Pair("settings", SizeIs(1)),
                                          ::testing::Pair("shard1", SizeIs(1))));
}

TEST_F(MongodbReplies, ErrorsWithAndWithoutACode) {
  EXPECT_EQ(read_error(recorded("8.3-unauthorized"))->code, Code::unauthorized);
  EXPECT_EQ(
      read_error(built(Builder().number("ok", 0).number("code", 18).text("errmsg", "no\nway")))->message,
      "no way (code 18)");
  EXPECT_TRUE(read_error(built(Builder())));
  EXPECT_FALSE(read_error(recorded("8.3-status")));
}

TEST_F(MongodbReplies, CompatibleServicesMayOmitAllButTheState) {
  const auto status = read_status(built(Builder().number("myState", 1))).value();
  EXPECT_EQ(status.state, State::primary);
  EXPECT_FALSE(status.term || status.applied || status.committed);
  EXPECT_THAT(read_status(built(Builder().text("myState", "1"))).error().message(), HasSubstr("'myState'"));
}

TEST_F(MongodbReplies, AMemberReportsThatItIsTooStale) {
  EXPECT_FALSE(read_status(recorded("8.3-status")).value().too_stale);
  EXPECT_TRUE(read_status(built(Builder().number("myState", 3).flag("tooStale", true))).value().too_stale);
}

TEST_F(MongodbReplies, ListsAndNestingAreLimited) {
  Builder hosts;
  for (int i = 0; i < 65; ++i) hosts.text(std::to_string(i).c_str(), "a:1");
  const auto hello = Builder().number("maxWireVersion", 9).text("setName", "rs0").child("hosts", hosts);
  EXPECT_EQ(read_hello(built(hello)).error().kind(), ErrorKind::too_large);
  Builder nested;
  for (int i = 0; i < 32; ++i) nested = Builder().child("a", nested);
  EXPECT_FALSE(bson::Document::parse(nested.bytes()));
}

TEST_F(MongodbReplies, ATruncatedReplyIsAnError) {
  recorded("8.3-hello-primary");
  const std::string_view whole = bytes_.back();
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_FALSE(read_body(whole.substr(0, size))) << size;
}

TEST_F(MongodbReplies, AReplyMustBelongToItsRequest) {
  auto header = write_message(7, Builder().number("hello", 1)).substr(0, kHeaderBytes);
  EXPECT_THAT(read_header(header, 7).error().message(), HasSubstr("another request"));
  header[8] = 7;
  EXPECT_EQ(read_header(header, 7), 36U);
  header[3] = 1;
  EXPECT_EQ(read_header(header, 7).error().kind(), ErrorKind::too_large);
}

}  // namespace
}  // namespace qw::wire::mongodb
