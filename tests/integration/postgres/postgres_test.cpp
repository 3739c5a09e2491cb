// The PostgreSQL probe and the signals against real servers that are broken on purpose. What really happened
// is read with psql, so that truth never comes from what is tested.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <fstream>
#include <functional>
#include <thread>

#include "daemon/core/base/text.hpp"
#include "tests/integration/support.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

extern const ProbeKind kPostgres;

namespace {

using namespace std::chrono_literals;

constexpr Nanoseconds kInterval = 200ms;
/// Where a server is frozen, each round takes this long.
constexpr Nanoseconds kShortTimeout = 2s;
constexpr WatchedTarget::Pace kPace{.interval = kInterval, .timeout = kLongTimeout};

std::optional<double> of_member(const Round& round, std::string_view family, const lab::Node& node) {
  return value(round, family, "member", node.endpoint());
}
std::optional<double> lag_seconds(const Round& round, const lab::Node& node) {
  return of_member(round, "quorumwatch_replication_lag_seconds", node);
}
std::optional<double> lag_bytes(const Round& round, const lab::Node& node) {
  return of_member(round, "quorumwatch_replication_lag_bytes", node);
}
std::optional<double> link_up(const Round& round, const lab::Node& node) {
  return of_member(round, "quorumwatch_replication_link_up", node);
}
std::optional<double> split_brain(const Round& round) {
  return value(round, "quorumwatch_split_brain", "kind", "unfenced");
}
double elections(const Round& round, std::string_view cause) {
  return value(round, "quorumwatch_leader_elections_total", "cause", cause).value_or(-1);
}

const Unanswered* unanswered_by(const Round& round, const lab::Node& node) {
  const auto found = std::ranges::find(round.facts->unanswered, node.endpoint(), &Unanswered::member);
  return found == round.facts->unanswered.end() ? nullptr : &*found;
}

std::string warnings_in(const Round& round) {
  std::string out;
  for (const auto& warning : round.facts->warnings) out += warning.member + ": " + warning.text + "\n";
  return out;
}

std::string sql(const lab::Node& node, std::string_view statement) {
  // /usr/bin/psql is a Perl wrapper that costs ten times the CPU of the client itself.
  const auto text = shell(
      fmt::format("PATH=/usr/lib/postgresql/15/bin:$PATH psql -XAtq -h {} -p {} -U postgres -c \"{}\" 2>&1",
                  node.address, node.port, statement));
  return std::string(trim(text));
}

std::int64_t number(const lab::Node& node, std::string_view statement) {
  const auto text = sql(node, statement);
  EXPECT_TRUE(parse_int64(text)) << statement << ": " << text;
  return parse_int64(text).value_or(-1);
}

/// Bytes of the log that the primary has written and the standby has not replayed.
std::int64_t behind(const lab::Node& primary, const lab::Node& standby) {
  const auto replayed = sql(standby, "select pg_last_wal_replay_lsn()");
  return number(primary, fmt::format("select pg_wal_lsn_diff(pg_current_wal_lsn(), '{}')", replayed));
}

void set(const lab::Node& node, std::string_view setting) {
  EXPECT_EQ(sql(node, fmt::format("alter system set {}", setting)), "");
  EXPECT_EQ(sql(node, "select pg_reload_conf()"), "t");
}

void write_rows(const lab::Node& node, int rows) {
  const auto said =
      sql(node, fmt::format("insert into lab select repeat('x', 500) from generate_series(1, {})", rows));
  EXPECT_EQ(said, "");
}

/// The lab's servers as a target; each round is measured when it is asked for.
class Watched : public WatchedTarget {
 public:
  explicit Watched(const lab::Lab& lab, std::string_view options = "username: monitor")
      : WatchedTarget(kPostgres,
                      fmt::format("members: [{}], {}", fmt::join(lab.endpoints("postgres"), ", "), options),
                      kPace, lab.directory()) {}
};

void start(lab::Lab& lab, std::vector<std::string> options = {}) {
  options.insert(options.begin(), "postgres");
  const auto up = lab.up(options);
  ASSERT_TRUE(up) << up.error().message();
}

/// One primary, and every standby linked and with all that there is.
bool is_healthy(const Round& round) {
  const auto links = value(round, "quorumwatch_replication_link_up");
  return value(round, "quorumwatch_leaders") == 1 && round.facts->unanswered.empty() &&
         links.value_or(0) == static_cast<double>(round.facts->claims.size()) - 1 &&
         value(round, "quorumwatch_replication_lag_bytes") == 0;
}

void expect_healthy(WatchedTarget& watched, std::source_location at = std::source_location::current()) {
  watched.until(is_healthy);
  expect_quiet(watched, {}, at);
}

TEST(Postgres, SeesAHealthyPairAsItIs) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--slots", "--sync"});
  const auto primary = lab.node("postgres-1");
  const auto standby = lab.node("postgres-2");
  Watched watched(lab);
  const Round round = watched.until(is_healthy);

  EXPECT_TRUE(round.success);
  EXPECT_EQ(of_member(round, "quorumwatch_leader_claim", primary), 1);
  EXPECT_EQ(of_member(round, "quorumwatch_leader_claim", standby), 0);
  EXPECT_EQ(value(round, "quorumwatch_leader_epoch"), 1);
  EXPECT_EQ(value(round, "quorumwatch_leader_views"), 1);
  EXPECT_EQ(value(round, "quorumwatch_split_brain"), 0);
  EXPECT_FALSE(value(round, "quorumwatch_quorum_members")) << "replication by itself has no quorum";
  ASSERT_EQ(round.facts->claims.size(), 2u);
  EXPECT_EQ(round.facts->claims[1].follows, primary.endpoint());
  EXPECT_EQ(round.facts->claims[0].tenure.lineage,
            sql(primary, "select system_identifier from pg_control_system()"));
  EXPECT_EQ(value(round, "quorumwatch_postgres_synchronous_standbys"), 1);
  EXPECT_EQ(value(round, "quorumwatch_postgres_slot_active", "slot", "postgres_2"), 1);
  // Version 12 does not say of a slot that it has lost what it needs.
  const bool tells_lost = number(primary, "show server_version_num") >= 130000;
  EXPECT_EQ(value(round, "quorumwatch_postgres_slot_lost", "slot", "postgres_2"),
            tells_lost ? std::optional(0.0) : std::nullopt);
  EXPECT_LT(value(round, "quorumwatch_postgres_slot_retained_bytes", "slot", "postgres_2").value_or(-1), 1e8);
  EXPECT_EQ(value(round, "quorumwatch_postgres_read_only"), 0);
  EXPECT_EQ(value(round, "quorumwatch_postgres_replay_paused"), 0);
  EXPECT_EQ(value(round, "quorumwatch_postgres_commits_hanging"), 0);
  EXPECT_EQ(warnings_in(round), "");
  EXPECT_TRUE(round.facts->claims[1].hears_leader);
  EXPECT_EQ(round.facts->round_trips.size(), 2u);
  ASSERT_EQ(round.facts->clocks.size(), 2u);
  for (const auto& clock : round.facts->clocks) {
    EXPECT_LE(clock.remote, clock.local_received) << clock.member << " runs on our own clock";
    EXPECT_GE(clock.remote + clock.resolution, clock.local_sent) << clock.member;
  }
  expect_quiet(watched);
}

TEST(Postgres, LagIsTheTruthWhenIdleWhenLoadedAndWhenReplayIsPaused) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto primary = lab.node("postgres-1");
  const auto standby = lab.node("postgres-2");
  Watched watched(lab);
  expect_healthy(watched);
  SteadyTime had_everything = watched.until(is_healthy).started;
  for (int i = 0; i < 10; ++i) {
    const Round idle = watched.round();
    if (lag_bytes(idle, standby) == 0) had_everything = idle.started;
    EXPECT_LT(lag_bytes(idle, standby).value_or(-1), 100'000) << "the primary writes a little on its own";
    EXPECT_LE(lag_seconds(idle, standby).value_or(99), seconds(idle.finished - had_everything))
        << "nothing is written, nothing is late";
  }
  for (int i = 0; i < 10; ++i) {
    const SteadyTime complete =
        watched.until([&](const Round&) { return behind(primary, standby) == 0; }).started;
    write_rows(primary, 2000);
    const Round loaded = watched.round();
    EXPECT_LE(lag_seconds(loaded, standby).value_or(99), seconds(loaded.finished - complete))
        << "it had everything until then";
  }
  expect_healthy(watched);

  // The standby falls behind between these two rounds.
  const SteadyTime before = watched.until(is_healthy).started;
  EXPECT_EQ(sql(standby, "select pg_wal_replay_pause()"), "");
  watched.until([&](const Round& round) { return value(round, "quorumwatch_postgres_replay_paused") == 1; });
  write_rows(primary, 100);
  const SteadyTime after = watched.round().finished;
  for (int i = 0; i < 10; ++i) {
    // Load goes on meanwhile, and does not make the oldest of what is missing any younger.
    write_rows(primary, 10);
    const Round round = watched.round();
    EXPECT_GE(lag_seconds(round, standby).value_or(-1), seconds(round.started - after));
    EXPECT_LE(lag_seconds(round, standby).value_or(99), seconds(round.finished - before));
    EXPECT_EQ(link_up(round, standby), 1) << "what is paused is the replay";
  }
  // The primary writes a little on its own, so the truth is taken before and after.
  const auto [paused, truth] = watched.until_unchanged([&] { return behind(primary, standby); });
  EXPECT_EQ(lag_bytes(paused, standby), static_cast<double>(truth));
  EXPECT_GT(truth, 50'000);
  EXPECT_EQ(sql(standby, "select pg_wal_replay_resume()"), "");
  const Round caught_up = watched.until(is_healthy);
  EXPECT_LT(lag_seconds(caught_up, standby).value_or(99), 0.5);
  expect_resolved(watched);
}

TEST(Postgres, ShowsTheGrowingLagOfACutStandbyAndThatItsLinkIsDown) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--standbys", "2"});
  const auto primary = lab.node("postgres-1");
  const auto cut = lab.node("postgres-2");
  const auto good = lab.node("postgres-3");
  Watched watched(lab);
  expect_healthy(watched);

  const SteadyTime since = watched.until(is_healthy).started;
  ASSERT_TRUE(lab.cut("postgres-2"));
  double last = 0;
  const Round down = watched.until([&](const Round& round) {
    write_rows(primary, 10);
    const double lag = lag_seconds(round, cut).value_or(-1);
    EXPECT_GE(lag, 0) << "unknown is not what a cut standby is: its position is known";
    if (last > 1.0) EXPECT_GT(lag, last) << "nothing is under way any more: it grows from round to round";
    last = lag;
    EXPECT_EQ(link_up(round, good), 1);
    return link_up(round, cut) == 0;
  });
  EXPECT_EQ(sql(cut, "select status from pg_stat_wal_receiver"), "streaming")
      << "three of its status intervals, and not wal_receiver_timeout";
  EXPECT_GT(lag_bytes(down, cut).value_or(0), 10'000);
  EXPECT_LE(last, seconds(down.finished - since));
  watched.until([&](const Round& round) { return lag_seconds(round, good) == 0; });
  expect_alert(watched, "QuorumwatchReplicationLinkDown");
  EXPECT_EQ(value(down, "quorumwatch_split_brain"), 0);

  ASSERT_TRUE(lab.heal());
  watched.until(is_healthy);
  expect_resolved(watched);
}

TEST(Postgres, AnIdleStandbyThatIsCutOffIsReportedDownToo) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto standby = lab.node("postgres-2");
  Watched watched(lab);
  expect_healthy(watched);
  ASSERT_TRUE(lab.cut("postgres-2"));
  const Round down = watched.until([&](const Round& round) { return link_up(round, standby) == 0; });
  EXPECT_LT(lag_bytes(down, standby).value_or(-1), 100'000);
  const double lag = lag_seconds(down, standby).value_or(-1);
  const Round later = watched.round();
  EXPECT_GT(lag_seconds(later, standby).value_or(-1), lag) << "nobody knows what it misses by now";
  expect_alert(watched, "QuorumwatchReplicationLinkDown");
}

TEST(Postgres, KnowsOfAStoppedStandbyWhatItsPrimaryKnows) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto primary = lab.node("postgres-1");
  const auto standby = lab.node("postgres-2");
  Watched watched(lab);
  expect_healthy(watched);
  watched.set_timeout(kShortTimeout);
  ASSERT_TRUE(lab.stop("postgres-2"));
  double last = 0;
  const Round down = watched.until([&](const Round& round) {
    write_rows(primary, 10);
    EXPECT_TRUE(unanswered_by(round, standby));
    EXPECT_FALSE(unanswered_by(round, primary)) << "the standby does not hold up the probe of the primary";
    last = std::max(last, lag_seconds(round, standby).value_or(0));
    return link_up(round, standby) == 0;
  });
  EXPECT_GT(lag_bytes(down, standby).value_or(0), 5'000);
  EXPECT_GT(last, 1.0);
  EXPECT_EQ(of_member(down, "quorumwatch_leader_claim", primary), 1);
  EXPECT_FALSE(of_member(down, "quorumwatch_leader_claim", standby)) << "unknown, not 'no'";
  expect_alert(watched, "QuorumwatchReplicationLinkDown");
  ASSERT_TRUE(lab.cont("postgres-2"));
  watched.until(is_healthy);
  expect_resolved(watched);
}

TEST(Postgres, AStoppedPrimaryIsUnknownAndComesBackAsTheSame) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto primary = lab.node("postgres-1");
  const auto standby = lab.node("postgres-2");
  Watched watched(lab);
  expect_healthy(watched);
  watched.set_timeout(kShortTimeout);
  ASSERT_TRUE(lab.stop("postgres-1"));
  for (int i = 0; i < 3; ++i) {
    const Round round = watched.round();
    EXPECT_TRUE(unanswered_by(round, primary));
    EXPECT_FALSE(unanswered_by(round, standby));
    EXPECT_FALSE(of_member(round, "quorumwatch_leader_claim", primary));
    EXPECT_EQ(lag_seconds(round, standby).value_or(0), 0) << "nothing shows that the standby is behind";
    EXPECT_FALSE(lag_bytes(round, standby));
  }
  expect_alert(watched, "QuorumwatchNoLeader");
  EXPECT_FALSE(watched.on_call().active().contains("QuorumwatchReplicationLag"));
  ASSERT_TRUE(lab.cont("postgres-1"));
  const Round back = watched.until(is_healthy);
  EXPECT_EQ(value(back, "quorumwatch_leader_elections_total"), 0);
  EXPECT_EQ(value(back, "quorumwatch_split_brain_overlaps_total"), 0);
  expect_resolved(watched);
}

TEST(Postgres, ProvesTheSplitBrainOfASecondPrimaryAndMeasuresWhatIsLost) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto old = lab.node("postgres-1");
  const auto fresh = lab.node("postgres-2");
  Watched watched(lab, "username: forks");
  expect_healthy(watched);
  EXPECT_EQ(sql(fresh, "select pg_promote()"), "t");
  write_rows(old, 100);
  write_rows(fresh, 20);
  const Round split = watched.until([](const Round& round) { return split_brain(round) == 1; });
  EXPECT_EQ(value(split, "quorumwatch_leaders"), 2);
  EXPECT_EQ(value(split, "quorumwatch_leader_epoch"), 2);
  EXPECT_TRUE(watched.on_call().paged("QuorumwatchSplitBrain"));

  const std::string fork(trim(shell(
      fmt::format("cut -f2 {}/data/postgres-2/data/pg_wal/00000002.history", lab.directory().string()))));
  const auto lost = [&] {
    return number(old, fmt::format("select pg_wal_lsn_diff(pg_current_wal_lsn(), '{}')", fork));
  };
  const auto [steady, truth] = watched.until_unchanged(lost);
  EXPECT_EQ(value(steady, "quorumwatch_split_brain_diverged_bytes"), static_cast<double>(truth));
  EXPECT_GT(truth, 50'000);
  expect_alert(watched, "QuorumwatchDivergedWrites");

  ASSERT_TRUE(lab.kill("postgres-1"));
  ASSERT_TRUE(lab.run({"start", "postgres-1", "--follow", "postgres-2", "--rebuild"}));
  const Round healed =
      watched.until([](const Round& round) { return is_healthy(round) && split_brain(round) == 0; });
  EXPECT_EQ(value(healed, "quorumwatch_leader_elections_total"), 1);
  EXPECT_EQ(value(healed, "quorumwatch_split_brain_overlaps_total", "kind", "unfenced"), 1);
  EXPECT_EQ(value(healed, "quorumwatch_leader_epoch_regressions_total"), 0);
  expect_resolved(watched,
                  {{"QuorumwatchDivergedWrites", "the lost bytes are still reported after the split"}});
}

TEST(Postgres, WithoutTheRightToReadHistoriesASplitBrainHasNoSize) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  Watched watched(lab);
  expect_healthy(watched);
  EXPECT_EQ(sql(lab.node("postgres-2"), "select pg_promote()"), "t");
  write_rows(lab.node("postgres-1"), 10);
  const Round split = watched.until([](const Round& round) { return split_brain(round) == 1; });
  EXPECT_FALSE(value(split, "quorumwatch_split_brain_diverged_bytes"));
  EXPECT_TRUE(warnings_in(split).contains("ALTER ROLE monitor REPLICATION")) << warnings_in(split);
  expect_alert(watched, "QuorumwatchSplitBrain");
  // The other of the two ways: a function that reads files.
  for (const auto* statement :
       {"grant pg_read_server_files to monitor", "grant execute on function pg_read_file(text) to monitor"}) {
    EXPECT_EQ(sql(lab.node("postgres-1"), statement), "");
    EXPECT_EQ(sql(lab.node("postgres-2"), statement), "");
  }
  const Round sized = watched.until(
      [](const Round& round) { return value(round, "quorumwatch_split_brain_diverged_bytes").has_value(); });
  EXPECT_GT(value(sized, "quorumwatch_split_brain_diverged_bytes").value_or(0), 1000);
  expect_alert(watched, "QuorumwatchDivergedWrites");
}

TEST(Postgres, ACleanSwitchOverIsOnePlannedElectionAndNoSplitBrain) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto old = lab.node("postgres-1");
  const auto fresh = lab.node("postgres-2");
  write_rows(old, 10);
  Watched watched(lab);
  expect_healthy(watched);
  const auto look = [&] {
    const Round round = watched.round();
    EXPECT_NE(split_brain(round), 1);  // absent while a server that is shutting down rejects the probe
    EXPECT_LE(value(round, "quorumwatch_leaders").value_or(0), 1);
  };
  ASSERT_TRUE(lab.run({"kill", "postgres-1", "--in-order"}));
  look();
  EXPECT_EQ(sql(fresh, "select pg_promote()"), "t");
  look();
  ASSERT_TRUE(lab.run({"start", "postgres-1", "--follow", "postgres-2"}));
  const Round after = watched.until([&](const Round& round) {
    EXPECT_NE(split_brain(round), 1);
    return is_healthy(round);
  });
  EXPECT_EQ(elections(after, "planned"), 1);
  EXPECT_EQ(value(after, "quorumwatch_leader_elections_total"), 1);
  EXPECT_EQ(value(after, "quorumwatch_leader_epoch"), 2);
  EXPECT_EQ(value(after, "quorumwatch_split_brain_overlaps_total"), 0);
  EXPECT_EQ(value(after, "quorumwatch_leader_epoch_regressions_total"), 0);
  EXPECT_EQ(of_member(after, "quorumwatch_leader_claim", fresh), 1);
  EXPECT_EQ(of_member(after, "quorumwatch_leader_claim", old), 0);
  expect_quiet(watched);
}

TEST(Postgres, AFailOverAfterACrashIsUnplanned) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  Watched watched(lab);
  expect_healthy(watched);
  ASSERT_TRUE(lab.kill("postgres-1"));
  expect_alert(watched, "QuorumwatchReplicationLinkDown");
  EXPECT_EQ(sql(lab.node("postgres-2"), "select pg_promote()"), "t");
  const Round after = watched.until(
      [](const Round& round) { return value(round, "quorumwatch_leader_elections_total") == 1; });
  EXPECT_EQ(elections(after, "unplanned"), 1);
  EXPECT_EQ(split_brain(after), 0);
  EXPECT_FALSE(watched.on_call().paged_for_a_split());
}

TEST(Postgres, CommitsHangOnlyWhileTheyWaitInVain) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto primary = lab.node("postgres-1");
  Watched watched(lab);
  expect_healthy(watched);
  const auto hanging = [](const Round& round) {
    return value(round, "quorumwatch_postgres_commits_hanging");
  };
  set(primary, "synchronous_standby_names = 'ANY 1 (nobody)'");
  watched.until([&](const Round& round) { return hanging(round) == 0; });
  EXPECT_EQ(sql(primary, "set synchronous_commit = local; insert into lab values ('x')"), "");
  EXPECT_EQ(hanging(watched.round()), 0) << "that commit waits for nobody";

  set(primary, "synchronous_standby_names = 'FIRST 2 (\\\"postgres-2\\\", nobody)'");
  shell(fmt::format(
      "timeout 300 psql -XAtq -h {} -p {} -U postgres -c \"insert into lab values ('y')\" >/dev/null 2>&1 &",
      primary.address, primary.port));
  const Round hung = watched.until([&](const Round& round) { return hanging(round) == 1; });
  EXPECT_EQ(value(hung, "quorumwatch_postgres_synchronous_standbys"), 1)
      << "one is there, and two are asked for";
  expect_alert(watched, "QuorumwatchCommitsHang");
  set(primary, "synchronous_standby_names = ''");
  watched.until([&](const Round& round) { return !hanging(round); });
  watched.until(
      [&](const Round&) { return sql(primary, "select count(*) from lab where line = 'y'") == "1"; });
  expect_resolved(watched);
}

TEST(Postgres, AStandbyOfAStandbyAndADelayedOneAreWell) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--standbys", "2"});
  const auto primary = lab.node("postgres-1");
  const auto between = lab.node("postgres-2");
  const auto last = lab.node("postgres-3");
  if (number(primary, "show server_version_num") < 130000)
    GTEST_SKIP() << "12 wants a restart for a new sender";
  Watched watched(lab);
  expect_healthy(watched);
  set(last, fmt::format("primary_conninfo = 'host={} port={} user=postgres'", between.address, between.port));
  watched.until([&](const Round&) {
    return sql(last, "select sender_host from pg_stat_wal_receiver where status = 'streaming'") ==
           between.address;
  });
  watched.until([&](const Round& round) { return link_up(round, last) == 1; });
  for (int i = 0; i < 3; ++i) {
    write_rows(primary, 10);
    const Round round = watched.round();
    EXPECT_EQ(value(round, "quorumwatch_leader_views"), 1);
    EXPECT_EQ(link_up(round, last), 1);
    EXPECT_EQ(warnings_in(round), "");
  }
  watched.until(is_healthy);

  set(last, "recovery_min_apply_delay = '1h'");
  watched.until([&](const Round&) { return sql(last, "show recovery_min_apply_delay") == "1h"; });
  // It applies everything but the commit, and waits there.
  write_rows(primary, 1);
  write_rows(primary, 200);
  Round round = watched.until([&](const Round& now) { return lag_bytes(now, last) > 50'000; });
  for (int i = 0; i < 10; ++i) round = watched.round();
  EXPECT_GT(lag_bytes(round, last).value_or(0), 50'000);
  EXPECT_EQ(lag_seconds(round, last), 0) << "it was told to";
  expect_quiet(watched);
}

TEST(Postgres, AStandbyThatLivesFromAnArchiveHasNoLinkToLose) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto archive = lab.directory() / "archive";
  std::filesystem::create_directory(archive);
  start(lab, {"--set", "archive_mode=on", "--set",
              fmt::format("archive_command='cp %p {}/%f'", archive.string())});
  const auto primary = lab.node("postgres-1");
  const auto standby = lab.node("postgres-2");
  if (number(primary, "show server_version_num") < 140000)
    GTEST_SKIP() << "before 14 a server must end to be told of another archive";
  Watched watched(lab);
  expect_healthy(watched);
  set(standby, fmt::format("restore_command = 'cp {}/%f %p'", archive.string()));
  set(standby, "primary_conninfo = ''");
  watched.until([&](const Round& round) { return !link_up(round, standby); });
  write_rows(primary, 1000);
  EXPECT_NE(sql(primary, "select pg_switch_wal()"), "");
  watched.until([&](const Round&) { return sql(standby, "select count(*) > 999 from lab") == "t"; });
  watched.until([&](const Round& round) { return lag_seconds(round, standby) == 0; });
  // What is written from now on stays in a segment that is not full.
  for (int i = 0; i < 10; ++i) {
    write_rows(primary, 10);
    const Round round = watched.round();
    EXPECT_EQ(lag_seconds(round, standby), 0);
    EXPECT_FALSE(link_up(round, standby));
    EXPECT_EQ(value(round, "quorumwatch_leader_views"), 1);
    EXPECT_EQ(warnings_in(round), "");
  }
  WatchedTarget alone(kPostgres, fmt::format("members: ['{}'], username: monitor", standby.endpoint()),
                      kPace);
  for (int i = 0; i < 3; ++i) {
    const Round round = alone.round();
    EXPECT_FALSE(value(round, "quorumwatch_leader_absent_seconds")) << "its leader is elsewhere";
    EXPECT_FALSE(value(round, "quorumwatch_leaders"));
  }
  expect_quiet(watched);
  expect_quiet(alone);
}

TEST(Postgres, AStandbyClusterByItselfMissesNoLeader) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--standbys", "2"});
  const auto primary = lab.node("postgres-1");
  const auto first = lab.node("postgres-2"), second = lab.node("postgres-3");
  if (number(primary, "show server_version_num") < 130000)
    GTEST_SKIP() << "12 wants a restart for a new sender";
  // As an operator for Kubernetes writes it: the name is a service's.
  set(first, fmt::format("primary_conninfo = 'host=orders-rw hostaddr={} user=postgres'", primary.address));
  set(second, fmt::format("primary_conninfo = 'host={} user=postgres'", first.address));
  // Until it has applied the new setting, a standby still streams from its previous sender.
  const auto streams_from = [](const lab::Node& node, std::string_view sender) {
    return sql(node, "select sender_host from pg_stat_wal_receiver where status = 'streaming'") == sender;
  };
  WatchedTarget watched(
      kPostgres, fmt::format("members: ['{}', '{}'], username: monitor", first.endpoint(), second.endpoint()),
      kPace);
  watched.until(
      [&](const Round&) { return streams_from(first, "orders-rw") && streams_from(second, first.address); });
  const Round round =
      watched.until([](const Round& now) { return value(now, "quorumwatch_leader_absent_seconds") == 0; });
  EXPECT_EQ(value(round, "quorumwatch_leader_views"), 1);
  EXPECT_FALSE(value(round, "quorumwatch_leaders")) << "who leads cannot be asked";
  expect_quiet(watched);
  ASSERT_TRUE(lab.kill("postgres-1"));
  watched.until([&](const Round& now) { return link_up(now, first) == 0; });
  EXPECT_FALSE(value(watched.round(), "quorumwatch_leader_absent_seconds")) << "it may lead all the same";
  expect_alert(watched, "QuorumwatchReplicationLinkDown");
}

TEST(Postgres, APrimaryWhoseConnectionsAreUsedUpStillLeads) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--set", "max_connections=8"});
  const auto primary = lab.node("postgres-1");
  // Three connections are reserved for superusers, and the probe must not get one of the other five. The
  // server refuses the fifth client while the count holds a connection, so clients are added until it has
  // five.
  for (const auto end = std::chrono::steady_clock::now() + patience();
       number(primary, "select count(*) from pg_stat_activity where usename = 'nobody'") < 5;
       std::this_thread::sleep_for(kInterval)) {
    ASSERT_LT(std::chrono::steady_clock::now(), end) << "the clients did not connect";
    shell(
        fmt::format("psql -XAtq -h {} -p {} -U nobody postgres -c \"select pg_sleep(600)\" >/dev/null 2>&1 &",
                    primary.address, primary.port));
  }
  Watched watched(lab);
  const Round round = watched.until([&](const Round& now) { return unanswered_by(now, primary) != nullptr; });
  EXPECT_TRUE(reasons_in(round).contains("connection")) << reasons_in(round);
  EXPECT_EQ(value(round, "quorumwatch_leader_absent_seconds"), 0) << "its standby hears from it";
  EXPECT_EQ(value(round, "quorumwatch_leader_views"), 1);
  EXPECT_FALSE(watched.on_call().raised("QuorumwatchNoLeader"));
}

// Behind it the next one gets the session that we had, and all that we left there.
TEST(Postgres, APoolerIsNamedAndKeepsNothingOfOurs) {
  QW_NEED_LAB();
  if (shell("command -v pgbouncer").empty()) GTEST_SKIP() << "NOT TESTED, pgbouncer is not installed";
  lab::Lab lab;
  start(lab, {"--standbys", "0"});
  const auto settings = lab.directory() / "pool.ini";
  std::ofstream(settings) << fmt::format(
      "[databases]\n* = host={} port=5432 user=monitor\n"
      "[pgbouncer]\nlisten_addr = *\nlisten_port = 6432\nauth_type = any\npool_mode = transaction\n"
      "default_pool_size = 1\nunix_socket_dir =\n",
      lab.node("postgres-1").address);
  const auto pooler =
      lab.run({"run", "pool", "--", "setpriv", "--reuid", "postgres", "--regid", "postgres", "--init-groups",
               "--inh-caps", "+dac_override", "--ambient-caps", "+dac_override", "pgbouncer", settings});
  ASSERT_TRUE(pooler) << pooler.error().message();
  lab::Node pool = lab.node("pool");
  pool.port = 6432;
  WatchedTarget watched(kPostgres, fmt::format("members: ['{}'], username: monitor", pool.endpoint()), kPace);
  watched.until([&](const Round& round) { return warnings_in(round).contains("pooler such as PgBouncer"); });
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(value(watched.round(), "quorumwatch_leaders"), 1);
    EXPECT_EQ(sql(pool, "show statement_timeout"), "0");
    EXPECT_EQ(sql(pool, "show search_path"), "\"$user\", public");
  }
  expect_quiet(watched);
}

// It confirms nothing while others write than it is there for, and would pass for a standby that lags.
TEST(Postgres, ChangeCaptureIsNoStandby) {
  QW_NEED_LAB();
  const std::string program = "/usr/lib/postgresql/15/bin/pg_recvlogical";
  if (!std::filesystem::exists(program)) GTEST_SKIP() << "no " << program << " here";
  lab::Lab lab;
  start(lab, {"--set", "wal_level=logical"});
  const auto primary = lab.node("postgres-1");
  EXPECT_EQ(sql(primary, "create publication cdc"), "");
  EXPECT_EQ(sql(primary, "select slot_name from pg_create_logical_replication_slot('cdc', 'pgoutput')"),
            "cdc");
  const auto client =
      lab.run({"run", "cdc", "--", program, "-h", primary.address, "-U", "postgres", "-d", "postgres", "-S",
               "cdc", "--start", "-f", "/dev/null", "-o", "proto_version=1", "-o", "publication_names=cdc"});
  ASSERT_TRUE(client) << client.error().message();
  Watched watched(lab);
  watched.until([&](const Round& round) {
    return value(round, "quorumwatch_postgres_slot_active", "slot", "cdc") == 1 && is_healthy(round);
  });
  ASSERT_TRUE(lab.stop("cdc"));
  write_rows(primary, 2000);
  for (int i = 0; i < 10; ++i) {
    const Round round = watched.round();
    for (const auto& position : round.facts->positions) {
      EXPECT_TRUE(position.member == primary.endpoint() ||
                  position.member == lab.node("postgres-2").endpoint())
          << position.member;
    }
  }
  watched.until([](const Round& round) {
    return value(round, "quorumwatch_postgres_slot_retained_bytes", "slot", "cdc") > 1'000'000;
  });
  expect_quiet(watched);
}

TEST(Postgres, ADroppedConnectionIsNotADownMember) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  Watched watched(lab);
  expect_healthy(watched);
  for (const auto& node : lab.nodes("postgres")) {
    EXPECT_EQ(sql(node,
                  "select pg_terminate_backend(pid) from pg_stat_activity where application_name = "
                  "'quorumwatch'"),
              "t");
  }
  const Round round = watched.round();
  EXPECT_TRUE(round.facts->unanswered.empty()) << reasons_in(round);
  EXPECT_EQ(value(round, "quorumwatch_leaders"), 1);
  expect_quiet(watched);
}

TEST(Postgres, ARoleWithLessThanPgMonitorIsToldWhatItDoesNotSee) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto standby = lab.node("postgres-2");
  Watched watched(lab, "username: nobody");
  const Round round = watched.until([](const Round& now) { return now.facts->unanswered.empty(); });
  EXPECT_EQ(value(round, "quorumwatch_leaders"), 1) << "the role of each server is everybody's to know";
  EXPECT_TRUE(lag_bytes(round, standby)) << "so is its position";
  EXPECT_FALSE(link_up(round, standby)) << "unknown, not 'down'";
  EXPECT_EQ(value(round, "quorumwatch_target_incomplete", "reason", "permission"), 1);
  EXPECT_TRUE(warnings_in(round).contains("GRANT pg_monitor TO nobody")) << warnings_in(round);
  expect_alert(watched, "QuorumwatchMonitoringIncomplete");
}

TEST(Postgres, APrimaryThatIsKeptFromWritingDoesNotLead) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab);
  const auto primary = lab.node("postgres-1");
  Watched watched(lab);
  expect_healthy(watched);
  EXPECT_EQ(sql(primary, "alter role monitor set default_transaction_read_only = on"), "");
  EXPECT_EQ(sql(primary,
                "select count(pg_terminate_backend(pid)) > 0 from pg_stat_activity where usename = "
                "'monitor'"),
            "t");
  EXPECT_EQ(of_member(watched.round(), "quorumwatch_leader_claim", primary), 1)
      << "what a role sets for itself keeps nobody else from writing";
  EXPECT_EQ(sql(primary, "alter role monitor reset default_transaction_read_only"), "");
  EXPECT_EQ(sql(primary, "alter system set default_transaction_read_only = on"), "");
  EXPECT_EQ(sql(primary, "select pg_reload_conf()"), "t");
  EXPECT_EQ(sql(primary,
                "select count(pg_terminate_backend(pid)) > 0 from pg_stat_activity where usename = "
                "'monitor'"),
            "t");
  const Round round = watched.until(
      [&](const Round& now) { return of_member(now, "quorumwatch_leader_claim", primary) == 0; });
  EXPECT_EQ(value(round, "quorumwatch_postgres_read_only"), 1);
  EXPECT_TRUE(lag_bytes(round, lab.node("postgres-2"))) << "it is still where the history is";
}

TEST(Postgres, SaysWhyItWasNotLetIn) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--standbys", "0", "--password", "right-4711"});
  std::ofstream(lab.directory() / "right") << "right-4711\n";
  std::ofstream(lab.directory() / "wrong") << "wrong-4711\n";
  Watched let_in(lab, "username: monitor, password_file: right");
  EXPECT_EQ(value(let_in.round(), "quorumwatch_leaders"), 1);
  expect_quiet(let_in);
  Watched wrong(lab, "username: monitor, password_file: wrong");
  EXPECT_TRUE(reasons_in(wrong.round()).contains("password authentication failed"))
      << reasons_in(wrong.round());
  EXPECT_FALSE(reasons_in(wrong.round()).contains("4711"));
  expect_alert(wrong, "QuorumwatchTargetDown");
  Watched none(lab, "username: monitor");
  EXPECT_TRUE(reasons_in(none.round()).contains("'password_file' is not set")) << reasons_in(none.round());
  Watched elsewhere(lab, "username: monitor, password_file: right, database: nowhere");
  const Round found = elsewhere.round();
  EXPECT_EQ(value(found, "quorumwatch_leaders"), 1) << reasons_in(found);
  EXPECT_TRUE(warnings_in(found).contains("postgres is used instead")) << warnings_in(found);
  ::setenv("PGPASSWORD", "right-4711", 1);
  ::setenv("PGSERVICE", "elsewhere", 1);
  ::setenv("PGSSLMODE", "require", 1);
  Watched environment(lab, "username: monitor");
  EXPECT_TRUE(reasons_in(environment.round()).contains("'password_file' is not set"))
      << "the environment has no say: " << reasons_in(environment.round());
  ::unsetenv("PGPASSWORD");
  ::unsetenv("PGSSLMODE");
}

TEST(Postgres, SpeaksTlsAndRefusesWhoeverIsSomebodyElse) {
  QW_NEED_LAB();
  lab::Lab lab;
  start(lab, {"--standbys", "0", "--client-cert"});
  const std::string files = fmt::format("cert_file: {}, key_file: {}", lab.certificate("client.crt"),
                                        lab.certificate("client.key"));
  const std::string trusted = fmt::format("ca_file: {}, {}", lab.certificate("ca.crt"), files);
  Watched verified(lab, fmt::format("username: monitor, tls: {{{}}}", trusted));
  const Round good = verified.round();
  EXPECT_EQ(value(good, "quorumwatch_leaders"), 1) << reasons_in(good);
  expect_quiet(verified);
  Watched other_name(lab, fmt::format("username: monitor, tls: {{{}, server_name: other.example}}", trusted));
  EXPECT_TRUE(reasons_in(other_name.round()).contains("does not match host name"))
      << reasons_in(other_name.round());
  Watched only_ca(lab, fmt::format("username: monitor, sslmode: verify-ca, tls: {{{}}}", trusted));
  EXPECT_EQ(value(only_ca.round(), "quorumwatch_leaders"), 1);
  Watched stranger(lab, fmt::format("username: monitor, tls: {{ca_file: {}, {}}}",
                                    lab.certificate("other-ca.crt"), files));
  EXPECT_TRUE(reasons_in(stranger.round()).contains("certificate verify failed"))
      << reasons_in(stranger.round());
  Watched blind(lab, fmt::format("username: monitor, tls: {{insecure_skip_verify: true, {}}}", files));
  EXPECT_EQ(value(blind.round(), "quorumwatch_leaders"), 1);
  Watched plain(lab, "username: monitor");
  EXPECT_TRUE(reasons_in(plain.round()).contains("no pg_hba.conf entry")) << reasons_in(plain.round());
  expect_alert(plain, "QuorumwatchTargetDown");
}

}  // namespace
}  // namespace qw::probes
