#include "probes/systems/cassandra/cassandra_identity.hpp"

#include "tests/unit/systems/reply_fixture.hpp"

namespace qw::probes {
namespace {

class CassandraRingIdentity : public ReplyFixture {
 protected:
  /// Each text is a responding node's view of a ring of three: its own host ID, and then those of its peers.
  std::string identity_of(const std::vector<std::string>& views) { return run(report(views)); }

 private:
  Task<std::string> report(std::vector<std::string> views) {
    std::vector<Answer<CassandraState>> answers;
    for (const auto& view : views) {
      auto& state = answers.emplace_back().state;
      state.has_listed_peers = true;
      state.local.values["host_id"] = view.substr(0, 1);
      for (const char peer : view.substr(1)) state.peers.emplace_back().values["host_id"] = peer;
    }
    Facts facts;
    co_await identity_.report(answers, 3, facts);
    co_return facts.histories.empty() ? "" : facts.histories.front().identity;
  }

  CassandraIdentity identity_{ProbeContext{.net = net_, .clock = clock_}};
};

TEST_F(CassandraRingIdentity, OutlastsTheReplacementOfEveryNode) {
  EXPECT_EQ(identity_of({"abc", "bac"}), "a");
  for (const auto* ring : {"xbc", "xyc", "xyz"}) EXPECT_EQ(identity_of({ring}), "a");
}

TEST_F(CassandraRingIdentity, ChangesWhenMostMembersRespondAndNoneHasTheData) {
  EXPECT_EQ(identity_of({"abc", "bac"}), "a");
  EXPECT_EQ(identity_of({"x"}), "");
  EXPECT_EQ(identity_of({"xy", "yx", "cab"}), "a");
  EXPECT_EQ(identity_of({"xy", "yx"}), "x");
}

}  // namespace
}  // namespace qw::probes
