#include "tests/unit/systems/mysql/mysql_servers.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

signals::Transactions set_of(const Result<wire::Gtids>& gtids) {
  std::vector<TransactionRange> ranges;
  for (const auto& gtid : gtids.value())
    ranges.push_back({gtid.origin, gtid.stream, gtid.first, gtid.last, gtid.applied});
  return signals::Transactions(ranges);
}

TEST_F(MysqlServers, ReadersOfAuroraDoNotLead) {
  for (const std::string name : {"a", "b", "c"}) {
    auto& server = add(name, true);
    server.values.values.insert(
        {{"aurora_server_id", name}, {"innodb_read_only", name == "a" ? "OFF" : "ON"}});
    server.gtids.reset();
    server.aurora_lag = 250ms;
  }
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("replication_lag_seconds", "member", "b"), 0.25);
  EXPECT_FALSE(seen_("replication_link_up")) << "shared storage is a source";
}

TEST_F(MysqlServers, GaleraWithAnArbitratorHasNoLeaderAndOnePart) {
  for (const auto* name : {"a", "b"})
    add(name, true)
        .values.values.insert({{"wsrep_on", "ON"},
                               {"wsrep_ready", "ON"},
                               {"wsrep_cluster_status", "Primary"},
                               {"wsrep_cluster_size", "3"}});
  poll();
  EXPECT_FALSE(seen_("leaders"));
  EXPECT_EQ(seen_("quorum_failures_tolerated"), 1);
  EXPECT_EQ(seen_("mysql_group_size", "member", "a"), 3);
}

TEST_F(MysqlServers, AWritableReplicaLeadsOnlyOnceItWritesApart) {
  add("a", true);
  add("b", true, "a:1-9,b:1", "a");
  poll();
  EXPECT_EQ(seen_("split_brain_diverged_transactions", "member", "b"), 1);
  channel("b").receives = false;
  poll();
  EXPECT_EQ(seen_("split_brain"), 0);
  servers_["b"].gtids = wire::parse_mysql_gtids("a:1-9,b:1-2").value();
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, TheLastGaleraNodeReportsThatThereIsNoMajority) {
  add("a", true).values.values.insert({{"wsrep_on", "ON"}, {"wsrep_cluster_status", "non-Primary"}});
  unreachable_ = 2;
  poll();
  EXPECT_LT(seen_("quorum_failures_tolerated").value_or(0), 0);
}

TEST_F(MysqlServers, TransactionsFromBeforeTheFirstProbeMakeNoSecondPrimary) {
  add("a", true);
  add("b", true, "a:1-9,b:1", "a");
  channel("b").applies = false;
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  servers_["b"].gtids = wire::parse_mysql_gtids("a:1-9,b:1-2").value();
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, ABrokenReplicaWithOldTransactionsIsASecondPrimaryOnlyOnceItWrites) {
  add("a", true, "a:1-12");
  add("b", true, "a:1-9,b:1-3", "a");
  channel("b").receives = false;
  channel("b").connecting = true;
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 0);
  EXPECT_EQ(seen_("split_brain_diverged_transactions", "member", "b"), 3);
  write("b", "a:1-9,b:1-4");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, ADetachedReplicaIsASecondPrimaryOnlyOnceItWrites) {
  add("a", true);
  add("b", true, "a:1-9", "a");
  poll();
  add("b", true);
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("replication_link_up", "member", "b"), 0);
  add("b", true, "a:1-9,b:1");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, ComparesTwoPrimariesByTheTransactionsOfAllOrigins) {
  const auto unshared = [this](const char* member) {
    return seen_("split_brain_unshared_transactions", "member", member);
  };
  add("a", true);
  add("b", false, "a:1-9", "a");
  poll();
  add("b", true, "a:1-9,b:1-2");
  poll(6);
  EXPECT_FALSE(seen_("split_brain_side_info", "state", "keep")) << "there is no binary log";
  for (auto& [name, server] : servers_)
    server.values.values.insert({{"log_bin", "ON"}, {"binlog_cache_use", "9"}});
  poll();
  EXPECT_EQ(unshared("b"), 2);
  EXPECT_EQ(seen_("split_brain_side_info", "state", "keep"), 1);

  write("a", "a:1-9,former:1-3");
  poll(20);
  EXPECT_EQ(unshared("a"), 3);
  EXPECT_FALSE(seen_("split_brain_side_info", "state", "keep"));

  write("a", "a:1-4");
  poll(20);
  EXPECT_FALSE(unshared("a")) << "it was reset, so these are other transactions";
  EXPECT_FALSE(seen_("split_brain_side_info", "state", "keep"));
}

TEST(MysqlUnsharedTransactions, SharedNumbersProveNothingAcrossOrigins) {
  using Ranges = std::vector<TransactionRange>;
  const signals::Transactions promoted(Ranges{{"1", "0", 0, 9, true}, {"2", "0", 0, 12}});
  const auto count = [&](const Ranges& ranges) {
    return signals::Transactions(ranges).count_unshared(promoted);
  };
  EXPECT_EQ(count({{"1", "0", 0, 9}}), 0U);
  EXPECT_EQ(count({{"1", "0", 0, 11}}), 2U);
  EXPECT_FALSE(count({{"1", "0", 0, 9}, {"3", "0", 0, 5}}));
  EXPECT_FALSE(count({{"3", "0", 0, 20}}));
}

TEST_F(MysqlServers, AnEmptiedServerWithoutASourceIsNotHealthy) {
  add("a", true);
  add("b", false, "");
  poll();
  EXPECT_EQ(seen_("replication_link_up", "member", "b"), 0);
}

TEST_F(MysqlServers, AServerWithoutASourceBesideARingIsNotHealthy) {
  add("a", true, "a:1-9", "b");
  add("b", true, "a:1-9", "a");
  add("c", false);
  poll();
  EXPECT_EQ(seen_("replication_link_up", "member", "c"), 0);
}

TEST_F(MysqlServers, ADetachedReplicaTakesOverFromAPrimaryThatIsGone) {
  add("a", true);
  add("b", true, "a:1-9", "a");
  poll();
  servers_.erase("a");
  timed_out_ = {"a"};
  add("b", true);
  poll(4);
  EXPECT_EQ(seen_("leader_claim", "member", "b"), 1);
}

TEST_F(MysqlServers, AReportingReplicaMayWriteWhileABackupStopsItsApplier) {
  add("a", true);
  for (int own = 1; own < 6; ++own) {
    add("b", true, "a:1-9,b:1-" + std::to_string(own), "a");
    channel("b").applies = own < 3;
    poll(1);
    EXPECT_EQ(seen_("leaders"), 1);
  }
  channel("b").receives = false;
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, AReplicaThatHasNotNoticedTheCutIsASecondWriter) {
  add("a", true, "a:1-12");
  add("b", false, "a:1-9", "a");
  poll();
  add("b", true, "a:1-9,b:1-3", "a");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, AReplicaThatWasMadeWritableAndStillReceivesIsNoSecondWriter) {
  for (int i = 1; i < 9; ++i) {
    add("a", true, "a:1-2" + std::to_string(i));
    add("b", i > 1, "a:1-1" + std::to_string(i) + ",b:1-" + std::to_string(i), "a");
    poll(1);
    EXPECT_EQ(seen_("leaders"), 1);
  }
}

TEST_F(MysqlServers, ChainsRingsAndNewServersAreNoSplitBrain) {
  add("a", true, "a:1-9,old:1-5", "b");
  add("b", false, "a:1-9,old:1-5", "a");
  add("c", false, "a:1-7,old:1-5", "b");
  add("new", true, "");
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("leader_views"), 1);
  EXPECT_EQ(seen_("split_brain_diverged_transactions"), 0);
  EXPECT_EQ(seen_("replication_lag_entries", "member", "c"), 2);
  add("b", true, "a:1-9,b:1", "a");
  poll();
  EXPECT_EQ(seen_("split_brain").value_or(0), 0);
}

TEST_F(MysqlServers, APromotionByStopReplicaAloneIsSeen) {
  add("b", true, "a:1-9", "a");
  add("c", false, "a:1-9", "b");
  channel("b").receives = channel("b").applies = false;
  poll();
  EXPECT_EQ(seen_("leader_claim", "member", "b"), 1);
  EXPECT_EQ(seen_("mysql_replication_stopped"), 0);
}

TEST_F(MysqlServers, ADelayIsNoLagAndAReplicaThatConnectsIsNotCurrent) {
  add("a", true);
  add("b", false, "a:1-9", "a");
  add("c", false, "a:1-9", "a");
  poll(1);
  channel("b").delay = 1h;
  channel("c") = read_mysql_channel({{{"source_uuid", "a"},
                                      {"replica_io_running", "Connecting"},
                                      {"replica_sql_running", "Yes"},
                                      {"seconds_behind_source", "0"}}});
  add("a", true, "a:1-20");
  poll(20);
  EXPECT_EQ(seen_("replication_lag_seconds", "member", "b"), 0);
  EXPECT_EQ(seen_("replication_lag_seconds", "member", "c"), 100);
  EXPECT_EQ(seen_("replication_link_up", "member", "c"), 0);
}

TEST_F(MysqlServers, WithoutRightsAndGtidsNothingIsMadeUp) {
  for (const auto* name : {"a", "b"}) {
    add(name, true).channels.reset();
    servers_[name].gtids.reset();
  }
  poll();
  EXPECT_FALSE(seen_("leaders"));
  EXPECT_FALSE(seen_("replication_lag_seconds"));
}

TEST_F(MysqlServers, AReplicaThatIsDetachedAtTheFirstProbeIsASecondPrimaryOnlyOnceItWrites) {
  add("a", true, "a:1-9,z:1-3");
  add("0", true, "a:1-7,z:1-3,0:1");
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("leader_claim", "member", "a"), 1);
  EXPECT_EQ(seen_("replication_link_up", "member", "0"), 0);
  write("a", "a:1-10,z:1-3");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 0);
  write("0", "a:1-7,z:1-3,0:1-2");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, AWrongGuessAtTheFirstProbeIsCorrectedWithoutASplitBrain) {
  add("former", true, "former:1-900");
  add("primary", true, "former:1-900,primary:1-5");
  poll();
  write("primary", "former:1-900,primary:1-6");
  poll();
  EXPECT_EQ(seen_("leader_claim", "member", "primary"), 1);
  EXPECT_EQ(seen_("leader_claim", "member", "former"), 0);
  EXPECT_EQ(seen_("split_brain_overlaps_total", "kind", "unfenced"), 0);
}

TEST_F(MysqlServers, AReplicaThatIsMadeWritableForARestoreIsNoSecondPrimaryUntilItIsFollowed) {
  add("a", true);
  add("b", false, "a:1-9", "a");
  poll();
  add("b", true);
  poll(4);
  EXPECT_EQ(seen_("leaders"), 1);
  add("c", false, "a:1-9", "b");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, WithoutGtidsADetachedReplicaIsASecondPrimaryOnlyOnceItWrites) {
  add_without_gtids("a", 50);
  add_without_gtids("b", 40, "a");
  poll(1);
  add_without_gtids("b", 50);  // it applied more before it was detached
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("replication_link_up", "member", "b"), 0);
  set("b", "binlog_cache_use", 51);
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(MysqlServers, WithoutGtidsWorkingOffTheRelayLogIsNoWrite) {
  add_without_gtids("a", 50);
  for (int logged = 10; logged < 15; ++logged) {
    add_without_gtids("b", logged, "a");
    channel("b").receives = logged == 10;
    channel("b").behind = 30s;
    poll(1);
    EXPECT_EQ(seen_("leaders"), 1);
  }
}

TEST_F(MysqlServers, AMemberThatIsNeverPrimaryMayWrite) {
  never_primary_ = {"b"};
  add("a", true);
  add("b", true, "a:1-9,b:1", "a");
  poll();
  channel("b").receives = channel("b").applies = false;
  write("b", "a:1-9,b:1-5");
  poll();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_FALSE(seen_("split_brain_diverged_transactions", "member", "b"));
  EXPECT_EQ(seen_("replication_link_up", "member", "b"), 0);
}

TEST_F(MysqlServers, ADualPrimaryPairIsSplitOnceBothWriteAndNeitherReceives) {
  add("a", true, "a:1-9,b:1-2", "b");
  add("b", true, "a:1-9,b:1-2", "a");
  poll();
  EXPECT_FALSE(seen_("leaders"));
  channel("a").receives = channel("b").receives = false;
  write("a", "a:1-12,b:1-2");
  poll();
  EXPECT_EQ(seen_("split_brain").value_or(0), 0);
  write("b", "a:1-9,b:1-4");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
  EXPECT_EQ(seen_("split_brain_diverged_transactions", "member", "a"), 3);
  EXPECT_EQ(seen_("split_brain_diverged_transactions", "member", "b"), 2);
  add("a", true, "a:1-12,b:1-4", "b");
  add("b", true, "a:1-12,b:1-4", "a");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced").value_or(0), 0);
  EXPECT_FALSE(seen_("leader_absent_seconds"));
}

TEST_F(MysqlServers, APrimaryMayAlsoReplicateFromOutsideTheTarget) {
  add("a", true, "a:1-9,x:1-5", "x");
  add("b", false, "a:1-9,x:1-5", "a");
  poll();
  write("a", "a:1-9,x:1-6");
  poll();
  EXPECT_EQ(seen_("leader_claim", "member", "a"), 0) << "so far it only relays";
  write("a", "a:1-10,x:1-6");
  poll();
  EXPECT_EQ(seen_("leader_claim", "member", "a"), 1);
  EXPECT_EQ(seen_("replication_lag_entries", "member", "b"), 2);
  channel("a").applies = false;
  add("b", true, "a:1-9,x:1-5,b:1");
  poll();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
  EXPECT_EQ(seen_("replication_link_up", "member", "a"), 0);
}

TEST_F(MysqlServers, APrimaryWithALeftoverChannelLeadsOnceItWrites) {
  add("b", true, "a:1-9,b:1", "a");
  channel("b").receives = channel("b").applies = false;
  poll();
  write("b", "a:1-9,b:1-2");
  poll();
  EXPECT_EQ(seen_("leader_claim", "member", "b"), 1);
  EXPECT_FALSE(seen_("replication_link_up"));
}

TEST_F(MysqlServers, TheFurthestReplicaIsKnownBeyondTheLastAnswerOfThePrimary) {
  add("a", true);
  add("b", false, "a:1-9", "a");
  add("c", false, "a:1-9", "a");
  poll();
  servers_.erase("a");
  timed_out_ = {"a"};
  write("b", "a:1-11");
  write("c", "a:1-12");
  channel("b").receives = channel("c").receives = false;
  poll();
  EXPECT_EQ(seen_("replication_furthest_ahead", "member", "b"), 0);
  EXPECT_EQ(seen_("replication_furthest_ahead", "member", "c"), 1);
  EXPECT_FALSE(seen_("replication_lag_seconds"));
}

TEST_F(MysqlServers, SemiSynchronousCommitsHangOnlyIfNoneIsAcknowledged) {
  add("a", true);
  for (const auto* variable : {"enabled", "status", "wait_sessions"})
    set("a", std::string("rpl_semi_sync_source_") + variable, 1);
  for (int acknowledged = 0; acknowledged < 3; ++acknowledged) {
    set("a", "rpl_semi_sync_source_yes_tx", acknowledged);
    poll(1);
    EXPECT_EQ(seen_("mysql_commits_hanging"), 0);
  }
  poll(1);
  EXPECT_EQ(seen_("mysql_commits_hanging"), 1);
  EXPECT_EQ(seen_("mysql_semi_sync_active"), 1);
  set("a", "rpl_semi_sync_source_wait_sessions", 0);
  set("a", "rpl_semi_sync_source_status", 0);
  poll(1);
  EXPECT_EQ(seen_("mysql_commits_hanging"), 0);
  EXPECT_EQ(seen_("mysql_semi_sync_active"), 0);
}

TEST_F(MysqlServers, CommitsHangIfTheBinaryLogDoesNotGrow) {
  for (int last = 10; last < 13; ++last) {
    add("a", true, "a:1-" + std::to_string(last)).committing = 2;
    poll(1);
    EXPECT_EQ(seen_("mysql_commits_hanging"), 0);
  }
  poll(1);
  EXPECT_EQ(seen_("mysql_commits_hanging"), 2);
}

TEST_F(MysqlServers, WithoutGtidsALongReplicatedTransactionIsNoHangingCommit) {
  add_without_gtids("b", 40, "a");
  servers_["b"].committing = 1;
  poll();
  EXPECT_EQ(seen_("mysql_commits_hanging"), 0);
  servers_["b"].channels.reset();
  poll();
  EXPECT_EQ(seen_("mysql_commits_hanging"), 0);
}

TEST_F(MysqlServers, TheVerdictsInARecordingAreReplaced) {
  add("a", true);
  add("b", true, "a:1-9", "a");
  poll();
  auto recorded = *seen_.last().facts;
  for (auto& claim : recorded.claims) claim.claim = Claim::leader;
  SignalRounds again;
  again.round(recorded);
  EXPECT_EQ(again("leader_claim", "member", "b"), 0);
  EXPECT_EQ(again.last().facts->claims.size(), 2U);
  EXPECT_EQ(again.last().facts->readings.size(), recorded.readings.size());
}

TEST(MysqlChannel, AnErrorHasItsNumberAndNoneOfTheServersText) {
  const auto error = [](const std::string& thread, const std::string& number, const std::string& text) {
    return read_mysql_channel({{{"last_" + thread + "_errno", number}, {"last_" + thread + "_error", text}}})
        .error;
  };
  EXPECT_EQ(error("sql", "0", ""), "");
  EXPECT_EQ(error("sql", "1062", "Duplicate entry 'secret' for key 'PRIMARY'"), "error 1062: duplicate key");
  EXPECT_EQ(error("sql", "4242", "secret"),
            "error 4242: the server's message is withheld, because it may quote data");
  EXPECT_EQ(error("io", "2003", "error connecting to master 'secret@db:3306'"),
            "error 2003: cannot connect to the source");
  EXPECT_EQ(error("sql", "1030", "Got error 28 \"No space left on device\" from storage engine"),
            "error 1030: the storage engine failed (No space left on device)");
  EXPECT_EQ(error("sql", "1146", "Table 'quorumwatch.write_check' doesn't exist"),
            "error 1146: the table does not exist, in quorumwatch.write_check");
  EXPECT_EQ(error("sql", "1146", "Error 1146. Query: 'INSERT quorumwatch.write_check'"),
            "error 1146: the table does not exist");
}

TEST(Gtids, SetsHaveHolesAndTags) {
  const auto first = set_of(wire::parse_mysql_gtids("a:1-5:7:night:1-2,\nb:3"));
  EXPECT_EQ(first.count(), 9U);
  EXPECT_EQ(first.count_beyond(set_of(wire::parse_mysql_gtids("a:2-7")), "a"), 3U);
  for (const auto* bad : {"a", "a:5-1", "a:1-5:3", "a:1-5,a:3", "a:0", "a:"})
    EXPECT_FALSE(wire::parse_mysql_gtids(bad)) << bad;
}

TEST(Gtids, AreLimitedInNumber) {
  std::string text = "a";
  for (int i = 1; i <= 20'001; ++i) text += ":" + std::to_string(2 * i);
  EXPECT_EQ(wire::parse_mysql_gtids(text).error().kind(), ErrorKind::too_large);
}

TEST(Gtids, OnlyThoseOfTheServerItselfCountAsOwned) {
  EXPECT_EQ(wire::count_owned_gtids("b:1#40,\na:8#38:7#39", "a"), 2U);
  EXPECT_EQ(wire::count_owned_gtids("", "a"), 0U);
}

TEST(Gtids, AFormerLeaderOfMariadbIsNotErrantWhereItsSuccessorLogsNoUpdates) {
  const auto former = set_of(wire::parse_mariadb_gtids("0-1-9", "0-3-25")),
             leader = set_of(wire::parse_mariadb_gtids("0-3-30", "0-2-20"));
  EXPECT_EQ(former.count_beyond(leader, "1"), 0U);
  EXPECT_EQ(former.count_of(leader, "1"), 25U);
}

TEST(Gtids, TheRelayLogHasWhatIsReceivedBeyondTheAppliedNumbers) {
  const auto mysql = [](const char* text) { return wire::parse_mysql_gtids(text).value(); };
  EXPECT_EQ(wire::count_unapplied_gtids(mysql("a:5-30,b:1-2"), mysql("a:1-20,c:1-99")), 12U);
  EXPECT_EQ(wire::count_unapplied_gtids(mysql("a:5-30"), mysql("a:1-31")), 0U);
  EXPECT_EQ(wire::count_unapplied_gtids(wire::parse_mariadb_gtids("", "0-2-30,1-2-4").value(),
                                        wire::parse_mariadb_gtids("0-1-9", "0-1-25,1-2-4").value()),
            5U)
      << "the sequence of a domain continues after a failover";
}

}  // namespace
}  // namespace qw::probes
