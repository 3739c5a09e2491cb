// A runbook page is adapted to one alert: its system, its subject and the variables for its commands.
#include "daemon/web/runbooks/runbook_now.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>

#include "config/written.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/web/runbooks/runbooks.hpp"
#include "tests/support/cpp/in_order.hpp"

namespace qw {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr MetricFamily kRunbookUp{"quorumwatch_member_up", MetricType::gauge, "", "member"};
constexpr MetricFamily kRunbookOrder{"quorumwatch_split_brain_leader_order", MetricType::gauge, "", "member"};
constexpr MetricFamily kRunbookSide{"quorumwatch_split_brain_side_info", MetricType::gauge, "",
                                    "member state"};

struct MemberSample {
  const MetricFamily* family;
  std::string member;
  double value;
  std::string state = {};
};

class RunbookNowTest : public testing::Test {
 protected:
  void configure(const std::string& target) {
    config_.file = "/etc/qw/quorumwatch.yml";
    config_.text = std::make_shared<const std::string>("targets:\n  - " + target + "\n");
    targets_ = config::written_targets(*config_.text, config_.file);
    ASSERT_EQ(targets_.size(), 1U);
    id_ = {.system = targets_[0].system, .name = targets_[0].name};
  }

  void observe(const std::vector<MemberSample>& all, Facts facts = {}) {
    Samples samples(id_.system, id_.name);
    for (const auto& one : all) {
      std::vector<Samples::Label> labels{{.name = "member", .value = one.member}};
      if (!one.state.empty()) labels.push_back({.name = "state", .value = one.state});
      samples.add(*one.family, one.value, labels);
    }
    auto round = std::make_shared<Round>();
    round->target = id_;
    round->samples = samples.take();
    round->facts = std::move(facts);
    round_ = round;
  }

  void raise(Labels labels, const std::string& target = {}) {
    auto& alert = alerts_.shown.emplace_back();
    alert.firing = true;
    alert.target = {.system = id_.system, .name = target.empty() ? id_.name : target};
    alert.labels = std::move(labels);
    ++alerts_.firing;
  }

  void report(const std::string& target, std::string_view code) {
    static constexpr MetricFamily kProblem{"quorumwatch_problem", MetricType::gauge, "", "code"};
    Samples samples(id_.system, target);
    samples.add(kProblem, 2, std::vector<Samples::Label>{{.name = "code", .value = code}});
    auto round = std::make_shared<Round>();
    round->samples = samples.take();
    problems_.push_back(round);
  }

  RunbookRequest request(std::string_view query) const {
    auto out = runbook_request(config_, query);
    out.url = "https://mon-1:10979";
    out.alerts = alerts_;
    if (round_)
      out.snapshot = std::make_shared<const store::Snapshot>(
          store::Snapshot{.generation = 1, .rounds = {round_}, .derived = problems_});
    return out;
  }

  probes::RunbookSetup setup(std::string_view page, Labels labels = {}) const {
    return runbook_setup(
        page, id_, {.labels = std::move(labels), .keys = &targets_[0].keys, .round = round_, .pods = pods_},
        request(""));
  }

  std::string page(std::string_view alert, std::string_view query = "") const {
    const auto sources = exporting::runbook_sources();
    return runbook_now(std::ranges::find(sources, alert, &exporting::RunbookSource::name)->html,
                       request(query));
  }

  /// What a real shell prints for `command` after the setup.
  static std::string shell(const probes::RunbookSetup& setup, std::string_view command) {
    std::FILE* pipe = ::popen(fmt::format("exec 2>&1\n{}{}", setup.connection, command).c_str(), "r");
    std::string out;
    if (pipe == nullptr) return out;
    for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) out += static_cast<char>(c);
    ::pclose(pipe);
    return out;
  }

  config::Config config_;
  std::vector<config::WrittenTarget> targets_;
  TargetId id_;
  RoundPtr round_;
  std::vector<RoundPtr> problems_;
  std::shared_ptr<const std::vector<Pod>> pods_;
  status::AlertViews alerts_{.shown = {}, .any_rules = true};
};

TEST_F(RunbookNowTest, SetsOnlyWhatThePageUses) {
  configure("{system: etcd, name: a, members: ['10.0.0.1', '[fd00::2]:2380'], tls: {ca_file: ca.crt}}");
  EXPECT_EQ(setup("$TARGET $TARGETS etcdctl").connection,
            "export TARGET='etcd/a'\n"
            "export ETCDCTL_ENDPOINTS='https://10.0.0.1:2379,https://[fd00::2]:2380'\n"
            "export ETCDCTL_CACERT='/etc/qw/ca.crt'\n");
  EXPECT_EQ(setup("$TARGETS ETCD_MEMBER").connection, "");
}

TEST_F(RunbookNowTest, UnsetsWhatAnEarlierAlertMayHaveSet) {
  configure("{system: postgres, name: p, username: u, members: [a, b]}");
  const auto unsets = HasSubstr("unset PG_DISCARD\n");
  EXPECT_THAT(setup("psql $PG_DISCARD").connection, unsets);
  observe({{&kRunbookOrder, "a:5432", 0}, {&kRunbookOrder, "b:5432", 0}});
  EXPECT_THAT(setup("psql $PG_DISCARD").connection, unsets) << "the order is unknown";
  observe({{&kRunbookOrder, "a:5432", 2}, {&kRunbookOrder, "b:5432", 1}});
  EXPECT_THAT(setup("psql $PG_DISCARD").connection, unsets) << "the order is no advice";
  observe({{&kRunbookSide, "a:5432", 1, "kept"}, {&kRunbookSide, "b:5432", 1, "rejoined"}});
  EXPECT_THAT(setup("psql $PG_DISCARD").connection, unsets) << "it is repaired";
  observe({{&kRunbookSide, "a:5432", 1, "keep"}, {&kRunbookSide, "b:5432", 1, "stop"}});
  EXPECT_EQ(shell(setup("psql $PG_DISCARD $PG_KEEP"), "echo $PG_DISCARD $PG_KEEP"), "b a\n");
}

TEST_F(RunbookNowTest, NamesTheSides) {
  const auto sides = [this](const std::string& system, std::string_view prefix) {
    configure("{system: " + system + ", name: p, username: u, members: ['a:1', 'b:1']}");
    const auto page =
        fmt::format("psql $REDIS_CLI $MYSQL ${0}_SIDE_A ${0}_SIDE_B ${0}_KEEP ${0}_DISCARD", prefix);
    return shell(setup(page),
                 fmt::format("echo ${0}_SIDE_A ${0}_SIDE_B keep ${0}_KEEP discard ${0}_DISCARD", prefix));
  };
  observe({{&kRunbookSide, "b:1", 1, "undecided"}, {&kRunbookSide, "a:1", 1, "undecided"}});
  EXPECT_EQ(sides("postgres", "PG"), "a b keep discard\n");
  observe({{&kRunbookSide, "b:1", 1, "keep"}, {&kRunbookSide, "a:1", 1, "stop"}});
  EXPECT_EQ(sides("postgres", "PG"), "a b keep b discard a\n");
  EXPECT_EQ(sides("redis", "REDIS"), "a:1 b:1 keep b:1 discard a:1\n");
  EXPECT_EQ(sides("mysql", "MYSQL"), "a:1 b:1 keep b:1 discard a:1\n");
}

TEST_F(RunbookNowTest, TheLoginReadsSecretsAndDoesNotShowThem) {
  configure("{system: postgres, name: p, username: u, password_file: secrets/pg, members: [a]}");
  EXPECT_EQ(setup("psql ").login, "export PGUSER='u'\nexport PGPASSWORD=\"$(cat '/etc/qw/secrets/pg')\"\n");
  configure("{system: postgres, name: p, username: u, password_file: 'env:SECRET', members: [a]}");
  EXPECT_THAT(setup("psql ").login, HasSubstr("export PGPASSWORD=\"${SECRET:?}\"\n"));
  configure("{system: postgres, name: p, username: u, password_file: 'env:A};reboot', members: [a]}");
  EXPECT_THAT(setup("psql ").login, Not(HasSubstr("reboot")));
  configure("{system: application, name: p, members: ['https://user:hidden@a']}");
  EXPECT_THAT(setup("$MEMBER_URLS", Labels{{"alertmanager", "http://user:hidden@am"}}).connection,
              Not(HasSubstr("hidden")));
  EXPECT_THAT(setup("$ALERTMANAGER_URL", Labels{{"alertmanager", "http://user:hidden@am"}}).connection,
              Not(HasSubstr("hidden")));
}

TEST_F(RunbookNowTest, HostileNamesAreTextToAShell) {
  configure("{system: kafka, name: k, bootstrap: [a]}");
  for (const std::string name : {"'; echo evaluated; '", "$(echo evaluated)", "`echo evaluated`", "a\\'\"b",
                                 "* !! ~ #", "gr\xC3\xBCppe"})
    EXPECT_EQ(shell(setup("$KAFKA_GROUP", Labels{{"consumer_group", name}}), "printf %s \"$KAFKA_GROUP\""),
              name);
}

TEST_F(RunbookNowTest, NamesThatQuotesCannotProtectAreLeftOut) {
  configure("{system: kafka, name: k, bootstrap: [a]}");
  for (const auto& name : std::vector<std::string>{"--delete", "a\nreboot", "a\x03reboot", "a\x1b[201~",
                                                   "\xFF", std::string(20'000, 'x')})
    EXPECT_EQ(setup("$KAFKA_GROUP", Labels{{"consumer_group", name}}).connection, "unset KAFKA_GROUP\n");
  configure("{system: postgres, name: p, username: u, members: [a]}");
  EXPECT_EQ(setup("$SLOT", Labels{{"slot", "x'); drop table t; --"}}).connection, "unset SLOT\n");
}

TEST_F(RunbookNowTest, HostileHostsReachNoListOrCommandPrefix) {
  configure("{system: mongodb, name: m, members: {dns: [m.example]}}");
  for (const std::string host : {"a b:1", "-oProxyCommand=x:1", "a;b:1", "a'b:1", "*:1", "$(x):1"}) {
    observe({{&kRunbookUp, host, 1}, {&kRunbookUp, "good:1", 1}});
    EXPECT_EQ(shell(setup("$MONGOSH $MONGODB_NODES $ON_PEER $PEER", Labels{{"member", host}}),
                    "echo \"$MONGODB_NODES$ON_PEER$PEER\""),
              "good:1\n");
  }
}

TEST_F(RunbookNowTest, AHostileMasterNameAndHostilePathsAreQuoted) {
  configure(
      "{system: redis, name: r, members: ['[fd00::1]'], sentinels: [s], tls: {ca_file: \"it's $(x).crt\"}}");
  Facts facts;
  auto& claim = facts.claims.emplace_back();
  claim.member = "s:26379";
  claim.tenure.lineage = "sentinel:'$(echo evaluated)";
  observe({}, std::move(facts));
  auto known = setup("$REDIS_CLI $REDIS_NODES $SENTINEL_MASTER");
  known.connection.replace(known.connection.find("redis-cli"), 9, "printf '%s|'");
  EXPECT_EQ(shell(known, R"($REDIS_CLI -u "redis://$REDIS_NODES" "$SENTINEL_MASTER")"),
            "--tls|--cacert|/etc/qw/it's $(x).crt|-h|fd00::1|-p|6379|'$(echo evaluated)|");
}

TEST_F(RunbookNowTest, ReachableMembersComeFirstAndPodsGetTheirAddresses) {
  configure("{system: zookeeper, name: z, members: [a, b, 'c:1']}");
  observe({{&kRunbookUp, "a:2181", 0}});
  EXPECT_EQ(setup("$ZOOKEEPER_NODES").connection, "export ZOOKEEPER_NODES='b:2181 c:1 a:2181'\n");
  configure("{system: zookeeper, name: z, members: {kubernetes: {selector: app=z}}}");
  pods_ = std::make_shared<const std::vector<Pod>>(
      std::vector<Pod>{{"z-0", "fd00::5", "", ""}, {"z-1", "", "", "pending"}});
  observe({{&kRunbookUp, "z-0:2181", 1}, {&kRunbookUp, "z-1:2181", 0}});
  EXPECT_EQ(setup("$ZOOKEEPER_NODES").connection, "export ZOOKEEPER_NODES='[fd00::5]:2181'\n");
}

TEST_F(RunbookNowTest, QueueNamesAreSplitAsEachSystemJoinsThem) {
  const auto print = [this](const std::string& variables, const std::string& topic) {
    return shell(setup("$REDIS_CLI " + variables, Labels{{"topic", topic}}), "echo " + variables);
  };
  configure("{system: redis, name: r, members: [a]}");
  EXPECT_EQ(print("$REDIS_DB $REDIS_KEY", "db12/a/b"), "12 a/b\n");
  EXPECT_EQ(print("$REDIS_DB $REDIS_KEY", "db/a"), "0 db/a\n");
  configure("{system: rabbitmq, name: r, members: [a]}");
  EXPECT_EQ(print("$RABBITMQ_VHOST $RABBITMQ_QUEUE", "jobs"), "/ jobs\n");
  EXPECT_EQ(print("$RABBITMQ_VHOST $RABBITMQ_QUEUE", "shop/jobs"), "shop jobs\n");
  configure("{system: temporal, name: t, members: [a], namespaces: [shop]}");
  EXPECT_EQ(print("$TEMPORAL_QUEUE_PATH", "shop/a b"), "/api/v1/namespaces/shop/task-queues/a%20b\n");
}

TEST_F(RunbookNowTest, ShowsOnlyTheSystemOfTheAlertAndItsFirstStep) {
  configure("{system: redis, name: r, members: [a, b]}");
  EXPECT_THAT(page("QuorumwatchSplitBrain"),
              AllOf(HasSubstr("This alert is not firing"), HasSubstr("<h3>etcd</h3>")));
  raise({});
  alerts_.shown[0].first_step = "Stop <a>.";
  const auto html = page("QuorumwatchSplitBrain");
  EXPECT_THAT(html,
              AllOf(HasSubstr("<h3>Redis</h3>"), Not(HasSubstr("<h3>etcd</h3>")), Not(HasSubstr("psql"))));
  EXPECT_THAT(html, HasSubstr("</h1>\n<p><strong>First step:</strong> Stop &lt;a&gt;.</p>"));
  EXPECT_THAT(html, HasSubstr("<a href=\"../target/redis/r\">open the status page</a>"));
  EXPECT_THAT(
      html,
      HasSubstr("uses them: <code>REDIS_DISCARD</code>, <code>REDIS_KEEP</code>, <code>REDIS_SIDE_A</code>"));
  EXPECT_TRUE(appear_in_order(html, "export REDIS_NODES", "<h2 id=\"first-commands\">"));
  EXPECT_THAT(page("QuorumwatchSplitBrain", "system=all"),
              AllOf(HasSubstr("<h3>etcd</h3>"), Not(HasSubstr("REDIS_NODES="))));
}

TEST_F(RunbookNowTest, EveryOtherRunbookDefersToASplitBrainOfItsTarget) {
  configure("{system: redis, name: r, members: [a, b]}");
  observe({});
  raise({});
  alerts_.shown[0].first_step = "Start the Sentinels.";
  report("other", "split_brain");
  report("r", "failover_quorum_lost");
  EXPECT_THAT(page("QuorumwatchQuorumLost"), HasSubstr("First step:</strong> Start the Sentinels."));

  report("r", "isolated_leader");
  report("r", "split_brain");
  const auto defers = HasSubstr(
      "</h1>\n<p><strong>First step:</strong> redis r has a split brain, or is at risk of one, so follow "
      "<a href=\"QuorumwatchSplitBrain?system=redis&amp;target=r\">");
  for (const auto* alert : {"QuorumwatchQuorumLost", "QuorumwatchNoFailOver", "QuorumwatchMemberUnanswered"})
    EXPECT_THAT(page(alert), AllOf(defers, Not(HasSubstr("Start the Sentinels.")), HasSubstr("Impact</h2>")));
  EXPECT_THAT(page("QuorumwatchSplitBrain"), Not(defers));

  alerts_ = {};
  EXPECT_THAT(page("QuorumwatchHostUnreachable"),
              AllOf(HasSubstr("redis r has a split brain"), HasSubstr("redis other has a split brain")));
}

TEST_F(RunbookNowTest, TheQuerySelectsOneOfSeveralAlerts) {
  configure("{system: redis, name: r, members: [a, b]}");
  raise(Labels{{"member", "<m>"}}, "other");
  raise(Labels{{"member", "a:6379"}});
  raise(Labels{{"member", "b:6379"}});
  const auto html = page("QuorumwatchReplicationLinkDown", "system=redis&target=r&member=b%3A6379");
  EXPECT_THAT(html, HasSubstr("export REDIS_MEMBER=&#39;b:6379&#39;"));
  EXPECT_THAT(html, HasSubstr("Other active alerts with this name: 2"));
  EXPECT_THAT(html, HasSubstr("href=\"?system=redis&amp;target=other&amp;member=%3Cm%3E\""));
  EXPECT_THAT(html, Not(HasSubstr("<m>")));
}

TEST_F(RunbookNowTest, ALinkCannotDirectCommandsToAnotherHost) {
  configure("{system: redis, name: r, members: [a, b]}");
  observe({{&kRunbookUp, "b:6379", 1}});
  EXPECT_THAT(page("QuorumwatchReplicationLinkDown", "system=redis&target=r&member=b:6379"),
              AllOf(HasSubstr("REDIS_MEMBER=&#39;b:6379"), HasSubstr("this alert is not active")));
  for (const auto* query :
       {"system=redis&target=r&member=evil:1&host=evil", "system=redis&target=evil", "system=evil"})
    EXPECT_THAT(page("QuorumwatchReplicationLinkDown", query), Not(HasSubstr("evil"))) << query;
}

TEST_F(RunbookNowTest, FindsATargetThatIsConfiguredByAnAlias) {
  configure("{system: opensearch, name: s, members: ['https://a', 'https://b:1']}");
  EXPECT_THAT(page("QuorumwatchNoLeader", "system=elasticsearch&target=s"),
              HasSubstr("https://a:9200 https://b:1"));
}

}  // namespace
}  // namespace qw
