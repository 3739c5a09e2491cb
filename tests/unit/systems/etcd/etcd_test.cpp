// The etcd probe against servers that answer as real ones did (tests/fuzz/corpus/etcd_reply), and as bad ones
// might.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include <any>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>

#include "config/config.hpp"
#include "probes/probe.hpp"
#include "probes/signals/leadership/peer_contacts.hpp"
#include "tests/support/cpp/patience.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/systems/scripted_http.hpp"

namespace qw::probes {

extern const ProbeKind kEtcd;

namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::ScriptedHttp;
using testing::ScriptedReply;
using testing::ScriptedRequest;
using ::testing::SizeIs;
using ::testing::StartsWith;

constexpr std::string_view kVars = "GET /debug/vars";
constexpr std::string_view kStatus = "POST /v3/maintenance/status";
constexpr std::string_view kMembers = "POST /v3/cluster/member/list";
constexpr std::string_view kLogin = "POST /v3/auth/authenticate";
constexpr std::string_view kLineage = "d400300872284ec2";  // 15276262748873838274

std::string recorded(std::string_view name) {
  const std::string path =
      fmt::format("{}/tests/fuzz/corpus/etcd_reply/{}.json", qw::test::source_dir(), name);
  std::ifstream in(path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), {}};
}

std::string changed(std::string text, std::string_view what, std::string_view into) {
  const auto at = text.find(what);
  EXPECT_NE(at, std::string::npos) << what;
  return text.replace(at, what.size(), into);
}

/// The replies of one member by request; what is not there is 404, as in etcd.
using Replies = std::map<std::string, ScriptedReply, std::less<>>;

Replies member(std::string_view name) {
  Replies replies;
  replies[std::string(kVars)].body = recorded(fmt::format("vars_{}", name));
  replies[std::string(kStatus)].body = recorded(fmt::format("status_{}", name));
  replies[std::string(kMembers)].body = recorded(fmt::format("members_{}", name));
  return replies;
}

ScriptedReply& at(Replies& replies, std::string_view line) {
  return replies[std::string(line)];
}

ScriptedHttp::Script always(Replies replies) {
  return [replies = std::move(replies)](const ScriptedRequest& request) {
    const auto found = replies.find(request.line);
    if (found != replies.end()) return found->second;
    ScriptedReply missing;
    missing.status = 404;
    missing.body = "404 page not found\n";
    return missing;
  };
}

/// A probe made from configuration text, as the daemon makes it.
Result<ProbeMaker> configure(const std::string& options, std::vector<config::Problem>* problems = nullptr) {
  const config::Kind kind{.system = "etcd", .summary = "", .read = [](config::Fields& fields) {
                            return std::any(kEtcd.read(fields));
                          }};
  auto loaded = config::load_text("targets: [{system: etcd, name: t, " + options + "}]", "test.yml",
                                  std::span(&kind, 1));
  if (problems != nullptr) *problems = loaded.problems;
  if (!loaded.problems.empty()) return fail(ErrorKind::config, loaded.problems[0].print());
  return std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan);
}

class EtcdProbe : public ::testing::Test {
 protected:
  ScriptedHttp& serve(ScriptedHttp::Script script) {
    servers_.push_back(std::make_unique<ScriptedHttp>(io_, std::move(script)));
    return *servers_.back();
  }

  /// The recorded cluster: leader, follower, both scripts replaceable.
  void serve_pair() {
    serve(always(member("leader")));
    serve(always(member("follower")));
  }

  /// The next probe has other members; the tasks of these still end in TearDown.
  void retire_servers() {
    std::ranges::move(servers_, std::back_inserter(retired_));
    servers_.clear();
  }

  std::string name(std::size_t index) const { return servers_.at(index)->address(); }

  void make(const std::string& more = "") {
    std::string list;
    for (const auto& server : servers_) list += (list.empty() ? "" : ", ") + server->address();
    auto maker = configure("members: [" + list + "]" + (more.empty() ? "" : ", " + more));
    ASSERT_TRUE(maker) << maker.error().message();
    auto made = (*maker)(ProbeContext{.net = net_, .clock = clock_, .memory = memory_});
    ASSERT_TRUE(made) << made.error().message();
    probe_ = std::move(*made);
  }

  Facts ask(std::vector<std::string> only = {}, Nanoseconds limit = 5s, bool risks = false) {
    Question question(std::move(only));
    question.risks = risks;
    Facts facts;
    async::TaskGroup group(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    group.spawn("ask", ask_into(std::move(question), clock_.steady() + limit, facts));
    io_.restart();
    while (group.size() > 0 && io_.run_one() > 0) {
    }
    return facts;
  }

  void TearDown() override {
    probe_.reset();
    async::TaskGroup group(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    retire_servers();
    for (const auto& server : retired_) group.spawn("stop", server->stop());
    io_.restart();
    while (group.size() > 0 && io_.run_one() > 0) {
    }
  }

  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  std::vector<std::unique_ptr<ScriptedHttp>> servers_;
  std::vector<std::unique_ptr<ScriptedHttp>> retired_;
  ProbeMemory memory_;
  signals::PeerContacts contacts_;
  std::unique_ptr<Probe> probe_;

 private:
  Task<void> ask_into(Question question, SteadyTime deadline, Facts& into) {
    auto facts = co_await probe_->ask(std::move(question), deadline);
    EXPECT_TRUE(facts) << (facts ? "" : facts.error().message());
    if (facts) into = std::move(*facts);
    contacts_.derive(into);
  }
};

TEST_F(EtcdProbe, TellsLeaderAndFollowerWithTheTrueTerm) {
  serve_pair();
  make();
  const Facts facts = ask();
  EXPECT_THAT(facts.unanswered, IsEmpty());
  ASSERT_THAT(facts.claims, SizeIs(2));
  const auto& leader = facts.claims[0];
  EXPECT_EQ(leader.member, name(0));
  EXPECT_EQ(leader.claim, Claim::leader);
  EXPECT_EQ(leader.tenure, (Tenure{.lineage = std::string(kLineage), .epoch = 2, .token = ""}));
  EXPECT_EQ(leader.follows, name(0));
  EXPECT_TRUE(leader.votes && leader.may_lead);
  EXPECT_FALSE(leader.campaigning || leader.handing_over);
  const auto& follower = facts.claims[1];
  EXPECT_EQ(follower.claim, Claim::not_leader);
  EXPECT_EQ(follower.tenure, leader.tenure);
  EXPECT_EQ(follower.follows, name(0));
  EXPECT_EQ(facts.traits.fencing, Fencing::fenced);
}

TEST_F(EtcdProbe, TakesPositionsFromEachMemberAndFromTheLeader) {
  serve_pair();
  make();
  const Facts facts = ask();
  std::vector<std::string> seen;
  for (const auto& one : facts.positions) {
    EXPECT_EQ(one.lineage, kLineage);
    EXPECT_EQ(one.unit, PositionUnit::entries);
    EXPECT_EQ(one.link, Link::up);
    EXPECT_EQ(one.role == Role::leader, one.member == name(0));
    seen.push_back(fmt::format("{} by {}: {}", one.member, one.reported_by, one.position));
  }
  // The third member is not configured, so it has the name that the leader gives it.
  EXPECT_THAT(seen, ::testing::UnorderedElementsAre(fmt::format("{0} by {0}: 11", name(0)),
                                                    fmt::format("{} by {}: 11", name(1), name(0)),
                                                    fmt::format("id:4999ba532caeb48b by {}: 11", name(0)),
                                                    fmt::format("{0} by {0}: 11", name(1))));
}

TEST_F(EtcdProbe, ANewLeaderThatHasHeardOfNothingYetTakesNoPositionFromAnybody) {
  // As the successor of a leader that was killed shows it until that one is back (tests/replay/traces).
  auto replies = member("leader");
  auto& vars = at(replies, kVars).body;
  for (const std::string_view peer : {"4999ba532caeb48b", "bb7d371eb677b2bf"}) {
    vars = changed(vars, fmt::format(R"("{}":{{"match":11,"next":12,"state":"StateReplicate"}})", peer),
                   fmt::format(R"("{}":{{"match":0,"next":12,"state":"StateProbe"}})", peer));
  }
  bool answers = false;
  serve(always(replies));
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("follower"))(request);
    reply.cut_in_half = !answers;
    return reply;
  });
  make();
  const auto told = [&] {
    std::vector<std::string> seen;
    for (const auto& one : ask().positions)
      seen.push_back(fmt::format("{} by {}: {}", one.member, one.reported_by, one.position));
    return seen;
  };
  const std::string leader = fmt::format("{0} by {0}: 11", name(0));
  EXPECT_THAT(told(), ElementsAre(leader)) << "nobody knows how far the others are";
  answers = true;
  ask();
  answers = false;
  EXPECT_THAT(told(), ::testing::UnorderedElementsAre(leader, fmt::format("{} by {}: 11", name(1), name(0))))
      << "what it once said that it had, it still has";
}

TEST_F(EtcdProbe, CountsVotersAndLearnersAsEachMemberDoes) {
  serve(always(member("leader_with_learner")));
  serve(always(member("learner")));
  make();
  const Facts facts = ask();
  // A learner refuses to list members.
  ASSERT_THAT(facts.memberships, SizeIs(1));
  EXPECT_EQ(facts.memberships[0].member, name(0));
  EXPECT_EQ(facts.memberships[0].voters, 3U);
  EXPECT_EQ(facts.memberships[0].learners, 1U);
  ASSERT_THAT(facts.claims, SizeIs(2));
  EXPECT_TRUE(facts.claims[0].votes);
  EXPECT_FALSE(facts.claims[1].votes || facts.claims[1].may_lead);
  // A second look, which asks for nothing but the raft state, still knows.
  const Facts again = ask({name(1)});
  ASSERT_THAT(again.claims, SizeIs(1));
  EXPECT_FALSE(again.claims[0].votes);
}

TEST_F(EtcdProbe, SaysThatACandidateFollowsNobody) {
  serve(always(member("lonely")));
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.claims, SizeIs(1));
  EXPECT_EQ(facts.claims[0].claim, Claim::not_leader);
  EXPECT_EQ(facts.claims[0].tenure.epoch, 6U);
  EXPECT_TRUE(facts.claims[0].campaigning);
  EXPECT_FALSE(facts.claims[0].follows);
  ASSERT_THAT(facts.positions, SizeIs(1));
  EXPECT_EQ(facts.positions[0].link, Link::down);
}

TEST_F(EtcdProbe, SaysThatALeaderIsHandingOver) {
  auto replies = member("leader");
  at(replies, kVars).body =
      changed(at(replies, kVars).body, R"("leadtransferee":"0")", R"("leadtransferee":"4999ba532caeb48b")");
  serve(always(replies));
  make();
  EXPECT_TRUE(ask().claims.at(0).handing_over);
}

TEST_F(EtcdProbe, NamesAMemberThatDoesNotAnswerByItsAdvertisedAddress) {
  auto& dead = serve(always({}));
  auto replies = member("follower");
  at(replies, kMembers).body = changed(at(replies, kMembers).body, "127.0.0.1:23792", dead.address());
  serve(always(replies));
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.claims, SizeIs(1));
  EXPECT_EQ(facts.claims[0].follows, name(0));
}

TEST_F(EtcdProbe, DatesAClaimByTheExchangeThatItCameIn) {
  auto replies = member("leader");
  at(replies, kVars).delay = 60ms;
  at(replies, kStatus).delay = 60ms;
  serve(always(replies));
  make();
  const auto begun = clock_.steady();
  const Facts facts = ask();
  const auto ended = clock_.steady();
  const auto& asked = facts.claims.at(0).asked;
  EXPECT_GE(asked.sent, begun);
  EXPECT_GE(asked.received - asked.sent, 60ms);
  EXPECT_GE(ended - asked.received, 60ms);  // status came after it
}

TEST_F(EtcdProbe, MeasuresTheRoundTripAndTheClockByTheShortestExchange) {
  auto replies = member("leader");
  at(replies, kVars).delay = 2s;
  at(replies, kVars).date = "Sat, 21 Nov 2026 09:33:00 GMT";
  serve(always(replies));
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.round_trips, SizeIs(1));
  EXPECT_EQ(facts.round_trips[0].method, "http");
  EXPECT_LT(facts.round_trips[0].value, at(replies, kVars).delay);
  EXPECT_EQ(facts.round_trips[0].error, std::nullopt);
  ASSERT_THAT(facts.clocks, SizeIs(1));
  EXPECT_EQ(facts.clocks[0].source, "http_date");
  EXPECT_EQ(facts.clocks[0].remote, WallTime(std::chrono::seconds(1795253639)));  // 09:33:59
  EXPECT_EQ(facts.clocks[0].resolution, 1s);
  EXPECT_LE(facts.clocks[0].local_sent, facts.clocks[0].local_received);
}

TEST_F(EtcdProbe, ReportsNoClockWhereThereIsNoDate) {
  auto replies = member("leader");
  for (auto& [line, reply] : replies) reply.date = "yesterday";
  serve(always(replies));
  make();
  const Facts facts = ask();
  EXPECT_THAT(facts.clocks, IsEmpty());
  EXPECT_THAT(facts.claims, SizeIs(1));
}

TEST_F(EtcdProbe, ASecondLookAsksOnlyForTheRaftStateOfThoseInQuestion) {
  serve_pair();
  make();
  ask();
  const auto before = servers_[0]->requests().size();
  const Facts facts = ask({name(1)});
  ASSERT_THAT(facts.claims, SizeIs(1));
  EXPECT_EQ(facts.claims[0].member, name(1));
  EXPECT_EQ(facts.claims[0].tenure.lineage, kLineage);
  EXPECT_THAT(facts.readings, IsEmpty());
  EXPECT_THAT(facts.positions, IsEmpty());
  EXPECT_EQ(servers_[0]->requests().size(), before);
  EXPECT_EQ(servers_[1]->count(kVars), 2U);
  EXPECT_EQ(servers_[1]->count(kStatus), 1U);
}

TEST_F(EtcdProbe, ExportsAlarmsWithTheirMembersAndZeroForTheOthers) {
  serve(always(member("alarm")));
  serve(always(member("follower")));
  make();
  std::vector<std::string> alarms;
  for (const auto& reading : ask().readings) {
    if (reading.family->name == "quorumwatch_alarm_active") {
      alarms.push_back(
          fmt::format("{} {} {}", reading.labels[0].second, reading.labels[1].second, reading.value));
    } else {
      EXPECT_EQ(reading.labels[1].second, "3.4.23");
      EXPECT_EQ(reading.labels[2].second, "debug_vars");
    }
  }
  EXPECT_THAT(alarms, ::testing::UnorderedElementsAre(name(0) + " NOSPACE 0", name(0) + " CORRUPT 0",
                                                      name(1) + " NOSPACE 1", name(1) + " CORRUPT 1"));
}

TEST_F(EtcdProbe, OneMemberThatFailsSpoilsNoOther) {
  struct Case {
    std::string what;
    std::function<void(ScriptedReply&)> spoil;
    ErrorKind kind;
  };
  const Case cases[] = {
      {"hangs", [](ScriptedReply& reply) { reply.hangs = true; }, ErrorKind::timeout},
      {"closes in the middle", [](ScriptedReply& reply) { reply.cut_in_half = true; }, ErrorKind::protocol},
      {"sends 2 MiB", [](ScriptedReply& reply) { reply.body.assign(2 << 20, 'x'); }, ErrorKind::too_large},
      {"is no JSON", [](ScriptedReply& reply) { reply.body = "<html>hello</html>"; }, ErrorKind::protocol},
      {"is another JSON", [](ScriptedReply& reply) { reply.body = "{}"; }, ErrorKind::protocol},
      {"is an error", [](ScriptedReply& reply) { reply.status = 500; }, ErrorKind::protocol},
      {"is a redirect", [](ScriptedReply& reply) { reply.status = 307; }, ErrorKind::protocol},
      {"is forbidden", [](ScriptedReply& reply) { reply.status = 403; }, ErrorKind::rejected},
  };
  for (const auto& one : cases) {
    SCOPED_TRACE(one.what);
    retire_servers();
    auto replies = member("leader");
    for (auto& [line, reply] : replies) one.spoil(reply);
    serve(always(replies));
    serve(always(member("follower")));
    make();
    const auto begun = clock_.steady();
    const Facts facts = ask({}, one.kind == ErrorKind::timeout ? 2s : qw::test::kLongTimeout);
    EXPECT_LT(clock_.steady() - begun, qw::test::kNoHang);
    ASSERT_THAT(facts.unanswered, SizeIs(1));
    EXPECT_EQ(facts.unanswered[0].member, name(0));
    EXPECT_EQ(facts.unanswered[0].error.kind(), one.kind) << facts.unanswered[0].error.message();
    EXPECT_EQ(facts.unanswered[0].error.step(), ErrorStep::request);
    ASSERT_THAT(facts.responded, SizeIs(1));
    EXPECT_EQ(facts.responded[0].member, name(1));
    EXPECT_LE(facts.unanswered[0].asked.sent, facts.unanswered[0].asked.received);
    ASSERT_THAT(facts.claims, SizeIs(1));
    EXPECT_EQ(facts.claims[0].member, name(1));
    probe_.reset();
  }
}

TEST_F(EtcdProbe, AMemberThatIsGoneIsUnansweredAndComesBack) {
  bool answers = true;
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("leader"))(request);
    reply.cut_in_half = !answers;
    return reply;
  });
  make();
  EXPECT_THAT(ask().claims, SizeIs(1));
  answers = false;
  EXPECT_THAT(ask().claims, IsEmpty());
  answers = true;
  EXPECT_THAT(ask().claims, SizeIs(1));
}

TEST_F(EtcdProbe, AProbeWithOtherMembersKnowsThoseThatStay) {
  bool answers = true;
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("leader"))(request);
    reply.cut_in_half = !answers;
    return reply;
  });
  serve(always(member("follower")));
  memory_ = ProbeMemory::for_new_target();
  make();
  EXPECT_THAT(ask().claims, SizeIs(2));
  answers = false;
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.claims, SizeIs(1));
  EXPECT_EQ(facts.claims[0].follows, name(0));

  const auto departed = name(0);
  retired_.push_back(std::move(servers_.front()));
  servers_.erase(servers_.begin());
  make();
  EXPECT_NE(ask().claims.at(0).follows, departed);
}

TEST_F(EtcdProbe, AMemberListThatHangsSpoilsNothingElse) {
  auto replies = member("leader");
  at(replies, kMembers).hangs = true;
  serve(always(replies));
  make();
  const Facts facts = ask({}, 400ms);
  EXPECT_THAT(facts.claims, SizeIs(1));
  ASSERT_THAT(facts.memberships, SizeIs(1));
  EXPECT_EQ(facts.memberships[0].voters, 3U) << "the leader counts them in its progress, too";
  EXPECT_THAT(facts.unanswered, IsEmpty());
  EXPECT_THAT(ask().claims, SizeIs(1));
}

TEST_F(EtcdProbe, AStatusThatHangsSpoilsNothingOnceTheClusterIsKnown) {
  bool hangs = false;
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("leader"))(request);
    reply.hangs = hangs && request.line == kStatus;
    return reply;
  });
  make();
  ask();
  hangs = true;
  const Facts facts = ask({}, 400ms);
  ASSERT_THAT(facts.claims, SizeIs(1));
  EXPECT_EQ(facts.claims[0].tenure, (Tenure{.lineage = std::string(kLineage), .epoch = 2, .token = ""}));
}

std::vector<std::string> texts(const Facts& facts) {
  std::vector<std::string> out;
  for (const auto& warning : facts.warnings) {
    out.push_back(warning.member.empty() ? warning.text : warning.member + ": " + warning.text);
  }
  return out;
}

// /debug/vars tells who leads, in which term, and how far everybody is.
TEST_F(EtcdProbe, WhereTheGatewayIsClosedOnlyWhatItTellsIsMissingAndAWarningSaysWhy) {
  struct Case {
    unsigned status;
    std::string body, cure;
  };
  const Case cases[] = {
      {404, "404 page not found\n", "enable-grpc-gateway"},
      {400, "CommonName of client sending a request against gateway will be ignored\n",
       "must not have a common name (CN)"},
      {503, R"({"error":"all SubConns are in TransientFailure"})", "clientAuth"},
  };
  for (const auto& one : cases) {
    SCOPED_TRACE(one.status);
    retire_servers();
    for (const std::string_view who : {"leader", "follower"}) {
      auto replies = member(who);
      for (const auto line : {kStatus, kMembers}) {
        at(replies, line).status = one.status;
        at(replies, line).body = one.body;
      }
      serve(always(replies));
    }
    make();
    const Facts facts = ask();
    EXPECT_THAT(facts.unanswered, IsEmpty());
    ASSERT_THAT(facts.claims, SizeIs(2));
    EXPECT_EQ(facts.claims[0].claim, Claim::leader);
    EXPECT_EQ(facts.claims[0].tenure, (Tenure{.lineage = "", .epoch = 2, .token = ""}));
    EXPECT_EQ(facts.claims[1].follows, name(0));
    EXPECT_THAT(facts.positions, SizeIs(4));
    EXPECT_THAT(facts.positions, Each(Field(&ReplicaPosition::lineage, Not(IsEmpty())))) << "they have a lag";
    ASSERT_THAT(facts.memberships, SizeIs(1)) << "by the leader's own progress";
    EXPECT_EQ(facts.memberships[0].voters, 3U);
    EXPECT_THAT(facts.readings, IsEmpty()) << "no alarm is known not to be active";
    EXPECT_THAT(texts(facts),
                ElementsAre(AllOf(StartsWith("the member's alarms, version and cluster ID are unknown"),
                                  HasSubstr(one.cure)),
                            HasSubstr("more members than are configured")));
    probe_.reset();
  }
}

TEST_F(EtcdProbe, AMemberWithoutAStatusBelongsToTheClusterThatListsIt) {
  serve(always(member("leader")));
  auto replies = member("follower");
  replies.erase(std::string(kStatus));
  serve(always(replies));
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.claims, SizeIs(2));
  EXPECT_EQ(facts.claims[1].tenure.lineage, kLineage);
  EXPECT_THAT(texts(facts), ::testing::Contains(StartsWith(name(1) + ": the member's version and cluster")));
}

/// Members and alarms that are active.
std::vector<std::string> active_alarms(const Facts& facts) {
  std::vector<std::string> alarms;
  for (const auto& reading : facts.readings) {
    if (reading.family->name != "quorumwatch_alarm_active" || reading.value == 0) continue;
    alarms.push_back(reading.labels[0].second + " " + reading.labels[1].second);
  }
  return alarms;
}

TEST_F(EtcdProbe, HealthTellsTheAlarmsWhereNoStatusDoes) {
  const auto probe_with = [this](std::initializer_list<std::string_view> well) {
    retire_servers();
    auto replies = member("leader");
    replies.erase(std::string(kStatus));
    replies.erase(std::string(kMembers));
    at(replies, "GET /health").status = 503;
    at(replies, "GET /health").body = R"({"health":"false"})";
    for (const auto line : well) {
      at(replies, line).status = 200;
      at(replies, line).body = R"({"health":"true"})";
    }
    serve(always(std::move(replies)));
    make();
    return ask();
  };
  const auto full = probe_with({"GET /health?exclude=NOSPACE"});
  EXPECT_THAT(active_alarms(full), ElementsAre(name(0) + " NOSPACE"));
  EXPECT_THAT(texts(full),
              ElementsAre(StartsWith(name(0) + ": the member's version and cluster ID are unknown"),
                          HasSubstr("more members")));
  EXPECT_THAT(active_alarms(ask()), SizeIs(1)) << "it stays known";
  EXPECT_EQ(servers_[0]->count("GET /health"), 1U) << "and is not asked for in each round";
  EXPECT_THAT(active_alarms(probe_with({"GET /health?exclude=NOSPACE&exclude=CORRUPT"})), SizeIs(2));
  const auto well = probe_with({"GET /health"});
  EXPECT_THAT(active_alarms(well), IsEmpty());
  EXPECT_THAT(well.readings, SizeIs(2)) << "both are known not to be active";
  EXPECT_THAT(probe_with({}).readings, IsEmpty()) << "something else is wrong with it";
}

TEST_F(EtcdProbe, WhereRaftStatusIsHiddenAClaimHasNoEpoch) {
  auto leader = member("leader");
  leader.erase(std::string(kVars));
  serve(always(leader));
  auto follower = member("follower");
  at(follower, kVars).status = 403;
  serve(always(follower));
  make();
  const Facts facts = ask();
  EXPECT_THAT(facts.unanswered, IsEmpty());
  ASSERT_THAT(facts.claims, SizeIs(2));
  EXPECT_EQ(facts.claims[0].claim, Claim::leader);
  EXPECT_EQ(facts.claims[0].tenure,
            (Tenure{.lineage = std::string(kLineage), .epoch = std::nullopt, .token = "e285923851f2723f/2"}));
  EXPECT_EQ(facts.claims[1].claim, Claim::not_leader);
  EXPECT_EQ(facts.claims[1].tenure.epoch, std::nullopt);
  EXPECT_EQ(facts.claims[1].follows, name(0));
  EXPECT_THAT(facts.positions, SizeIs(2));
  // So does a second look, which has to ask for the status then.
  const Facts again = ask({name(0)});
  ASSERT_THAT(again.claims, SizeIs(1));
  EXPECT_EQ(again.claims[0].tenure, facts.claims[0].tenure);
}

TEST_F(EtcdProbe, TwoClaimsOfOneAppliedTermNeverLookLikeOneTenure) {
  // What a new leader says before its first entry is applied: itself, with its predecessor's term.
  for (const std::string_view name : {"leader", "follower"}) {
    auto replies = member(name);
    replies.erase(std::string(kVars));
    auto& body = at(replies, kStatus).body;
    const std::string own = name == "leader" ? "16322613195064898111" : "13510015062231200447";
    body = changed(body, R"("leader":"16322613195064898111")", R"("leader":")" + own + '"');
    serve(always(replies));
  }
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.claims, SizeIs(2));
  for (const auto& claim : facts.claims) {
    EXPECT_EQ(claim.claim, Claim::leader);
    EXPECT_EQ(claim.tenure.epoch, std::nullopt);
  }
  EXPECT_NE(facts.claims[0].tenure.token, facts.claims[1].tenure.token);
}

TEST_F(EtcdProbe, OneBadReplyDoesNotMakeItTrustALesserSource) {
  bool bad = false;
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("leader"))(request);
    if (bad && request.line == kVars) reply.body = "oops";
    return reply;
  });
  make();
  ask();
  bad = true;
  const Facts facts = ask();
  EXPECT_THAT(facts.claims, IsEmpty());
  ASSERT_THAT(facts.unanswered, SizeIs(1));
  EXPECT_THAT(facts.unanswered[0].error.message(), StartsWith("/debug/vars: not JSON"));
}

TEST_F(EtcdProbe, CountsAMemberOnceThatIsConfiguredTwice) {
  serve(always(member("leader")));
  serve(always(member("leader")));
  make();
  const Facts facts = ask();
  EXPECT_THAT(facts.unanswered, IsEmpty()) << "it answers";
  ASSERT_THAT(facts.claims, SizeIs(1));
  EXPECT_EQ(facts.claims[0].member, name(0));
  EXPECT_EQ(facts.claims[0].follows, name(0));
  EXPECT_THAT(facts.memberships, SizeIs(1));
  EXPECT_THAT(texts(facts), ::testing::Contains(HasSubstr(name(1) + " is the same server")));
}

/// What a leader says of its connections; it is connected with those that are given.
std::string connected(std::initializer_list<std::string_view> peers) {
  std::string out = "etcd_server_has_leader 1\n";
  for (const auto peer : peers) {
    out += fmt::format("etcd_network_active_peers{{Local=\"e285923851f2723f\",Remote=\"{}\"}} 1\n", peer);
  }
  return out;
}

TEST_F(EtcdProbe, TheLeaderTellsHowTheVotersAreThatNobodyAsks) {
  auto replies = member("leader");
  at(replies, "GET /metrics").body = connected({"4999ba532caeb48b", "bb7d371eb677b2bf"});
  serve(always(replies));
  serve(always(member("follower")));
  make();
  Facts facts = ask();
  ASSERT_THAT(facts.memberships, SizeIs(2));
  EXPECT_EQ(facts.memberships[0].voters, 3U);
  EXPECT_EQ(facts.memberships[0].heard_from, 3U);
  EXPECT_EQ(facts.memberships[1].heard_from, std::nullopt) << "a follower hears from its leader alone";
  EXPECT_TRUE(facts.claims[1].hears_leader);
  EXPECT_THAT(texts(facts), ElementsAre(StartsWith("the target's 'members' setting omits the voter ")));

  at(replies, "GET /metrics").body = connected({"bb7d371eb677b2bf"});
  servers_[0]->set_script(always(replies));
  EXPECT_EQ(ask().memberships.at(0).heard_from, 2U);
  replies.erase("GET /metrics");
  servers_[0]->set_script(always(replies));
  EXPECT_EQ(ask().memberships.at(0).heard_from, std::nullopt) << "nobody knows";
}

TEST_F(EtcdProbe, WhereNoLeaderIsAskedEachVoterTellsWithWhomItIsConnected) {
  auto replies = member("follower");
  at(replies, "GET /metrics").body = connected({"e285923851f2723f", "4999ba532caeb48b"});
  serve(always(replies));
  make();
  EXPECT_EQ(ask().memberships.at(0).heard_from, 3U);
  at(replies, "GET /metrics").body = connected({"e285923851f2723f"});
  servers_[0]->set_script(always(replies));
  EXPECT_EQ(ask().memberships.at(0).heard_from, 2U);
}

TEST_F(EtcdProbe, ReportsTrafficCountersOnlyIfRepliesAreExpected) {
  for (const std::string_view role : {"leader", "follower"}) {
    auto replies = member(role);
    at(replies, "GET /metrics").body =
        connected({"4999ba532caeb48b"}) +
        "etcd_network_peer_received_bytes_total{From=\"4999ba532caeb48b\"} 469\n";
    retire_servers();
    serve(always(replies));
    make();
    const auto traffic = ask().peer_traffic.at(0);
    EXPECT_EQ(traffic.longest_pause, 15s);
    EXPECT_EQ(traffic.connections.at(0).received, role == "leader" ? "469" : "");
  }
}

TEST_F(EtcdProbe, AsksNoLeaderForItsConnectionsWhomAllVotersFollow) {
  serve_pair();
  auto third = member("follower");
  for (const auto line : {kVars, kStatus, kMembers}) {
    auto& body = at(third, line).body;
    const bool hex = line == kVars;
    body = changed(body, hex ? R"("id":"bb7d371eb677b2bf")" : R"("member_id":"13510015062231200447")",
                   hex ? R"("id":"4999ba532caeb48b")" : R"("member_id":"5303474902600168587")");
  }
  serve(always(third));
  make();
  for (int round = 0; round < 3; ++round) {
    const auto facts = ask();
    EXPECT_EQ(facts.memberships.at(0).heard_from, 3U);
    EXPECT_THAT(texts(facts), IsEmpty());
  }
  EXPECT_EQ(servers_[0]->count("GET /metrics"), 1U) << "only before it knows";
}

TEST_F(EtcdProbe, SaysWhichConfiguredMemberTheClusterListsNoMore) {
  auto replies = member("leader");
  serve(always(replies));
  bool removed = false;
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("follower"))(request);
    reply.cut_in_half = removed;
    return reply;
  });
  make();
  ask();
  removed = true;
  at(replies, kMembers).body = changed(at(replies, kMembers).body, "13510015062231200447", "77");
  servers_[0]->set_script(always(replies));
  EXPECT_THAT(texts(ask()),
              ::testing::Contains(name(1) + ": the cluster no longer lists this member: remove it from "
                                            "'members'"));
}

// The configured ones were replaced one after the other.
TEST_F(EtcdProbe, SaysWhereTheClusterWasWhenNobodyThatItAsksIsLeft) {
  bool answers = true;
  serve([&](const ScriptedRequest& request) {
    auto reply = always(member("leader"))(request);
    reply.cut_in_half = !answers;
    return reply;
  });
  make();
  ask();
  answers = false;
  const auto facts = ask();
  EXPECT_THAT(facts.claims, IsEmpty());
  EXPECT_THAT(texts(facts), ElementsAre(AllOf(StartsWith("the target's 'members' setting omits"),
                                              HasSubstr("127.0.0.1:23793"))));
}

TEST_F(EtcdProbe, CorruptionOfTheWholeClusterIsAnAlarmOfEveryMember) {
  for (const std::string_view who : {"leader", "follower"}) {
    auto replies = member(who);
    auto& body = at(replies, kStatus).body;
    body.insert(body.rfind('}'), R"(,"errors":["alarm:CORRUPT "])");
    serve(always(replies));
  }
  make();
  EXPECT_THAT(active_alarms(ask()),
              ::testing::UnorderedElementsAre(name(0) + " CORRUPT", name(1) + " CORRUPT"));
}

TEST_F(EtcdProbe, MembersOfClustersThatShareAMemberIdAreTwo) {
  serve(always(member("leader")));
  auto replies = member("leader");
  for (const auto line : {kStatus, kMembers}) {
    at(replies, line).body = changed(at(replies, line).body, "15276262748873838274", "1");
  }
  serve(always(replies));
  make();
  const Facts facts = ask();
  ASSERT_THAT(facts.claims, SizeIs(2));
  EXPECT_EQ(facts.claims[1].tenure.lineage, "0000000000000001");
}

TEST_F(EtcdProbe, SaysWhenAnAddressLeadsToSeveralMembers) {
  auto replies = member("leader");
  at(replies, kStatus).body = recorded("status_follower");
  serve(always(replies));
  make();
  const Facts facts = ask();
  EXPECT_THAT(facts.claims, IsEmpty());
  ASSERT_THAT(facts.unanswered, SizeIs(1));
  EXPECT_THAT(facts.unanswered[0].error.message(), HasSubstr("load balancer"));
}

/// A member that wants a token, as etcd's newer versions do.
struct Guard {
  std::string token = "T.1";
  std::string password = "secret";
  bool lacks_role = false;  ///< the version wants the role root

  ScriptedReply operator()(const ScriptedRequest& request, std::string_view who) const {
    ScriptedReply refusal;
    refusal.status = 400;
    if (request.line == kLogin) {
      if (request.body != R"({"name":"monitor","password":")" + password + "\"}") {
        refusal.body = recorded("error_password");
        return refusal;
      }
      ScriptedReply granted;
      granted.body = R"({"token":")" + token + "\"}";
      return granted;
    }
    if (request.authorization == token && lacks_role) {
      refusal.status = 403;
      refusal.body = R"({"error":"etcdserver: permission denied","code":7})";
      return request.line == kVars ? always(member(who))(request) : refusal;
    }
    if (request.line == kVars || request.authorization == token) return always(member(who))(request);
    refusal.status = request.authorization.empty() ? 400 : 401;
    refusal.body = request.authorization.empty() ? R"({"message":"etcdserver: user name is empty"})"
                                                 : R"({"message":"etcdserver: invalid auth token"})";
    return refusal;
  }
};

class EtcdProbeWithUsers : public EtcdProbe {
 protected:
  void SetUp() override {
    ASSERT_EQ(::setenv("QW_TEST_ETCD_PASSWORD", "secret", 1), 0);
    serve([this](const ScriptedRequest& request) { return guard_(request, "leader"); });
    serve([this](const ScriptedRequest& request) { return guard_(request, "follower"); });
  }
  std::size_t logins() const { return servers_[0]->count(kLogin) + servers_[1]->count(kLogin); }

  Guard guard_;
};

TEST_F(EtcdProbeWithUsers, LogsInOnceForAllMembersAndKeepsTheToken) {
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  for (int round = 0; round < 3; ++round) {
    const Facts facts = ask();
    EXPECT_THAT(facts.unanswered, IsEmpty());
    EXPECT_THAT(facts.claims, SizeIs(2));
    EXPECT_THAT(facts.memberships, SizeIs(2));
  }
  EXPECT_EQ(logins(), 1U);
}

TEST_F(EtcdProbeWithUsers, LogsInWhileAMemberHangs) {
  serve([](const ScriptedRequest&) {
    ScriptedReply reply;
    reply.hangs = true;
    return reply;
  });
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  EXPECT_EQ(ask({}, 400ms, true).requirements.at(0).remedy, "") << "a timeout is not permanent";
  EXPECT_THAT(ask({}, 400ms, true).requirements.at(0).members, SizeIs(3));
}

TEST_F(EtcdProbeWithUsers, ALoginThatTimesOutIsRetriedOnceBeforeThePause) {
  servers_[0]->set_script([this](const ScriptedRequest& request) {
    auto reply = guard_(request, "leader");
    reply.hangs = request.line == kLogin;
    return reply;
  });
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  for (int round = 0; round < 3; ++round) ask({}, 400ms);
  EXPECT_EQ(logins(), 2U);
}

TEST_F(EtcdProbeWithUsers, AReloadKeepsTheTokenOnlyIfThePasswordIsTheSame) {
  memory_ = ProbeMemory::for_new_target();
  const auto reload = [this] {
    make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
    ask();
  };
  reload();
  reload();
  EXPECT_EQ(logins(), 1U);
  ASSERT_EQ(::setenv("QW_TEST_ETCD_PASSWORD", "wrong", 1), 0);
  reload();
  EXPECT_EQ(logins(), 2U);
}

TEST_F(EtcdProbeWithUsers, LogsInAgainWhenTheTokenIsNoLongerGood) {
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  ask();
  guard_.token = "T.2";
  const Facts facts = ask();
  EXPECT_THAT(facts.memberships, SizeIs(2));
  EXPECT_EQ(logins(), 2U);
}

TEST_F(EtcdProbeWithUsers, AMissingRoleIsSaidAndNoReasonToLogInAgain) {
  guard_.lacks_role = true;
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  for (int round = 0; round < 3; ++round) {
    const Facts facts = ask();
    EXPECT_THAT(facts.claims, SizeIs(2));
    EXPECT_THAT(texts(facts), ElementsAre(HasSubstr("lacks the root role"), HasSubstr("more members")));
  }
  EXPECT_EQ(logins(), 1U);
}

TEST_F(EtcdProbeWithUsers, AWrongPasswordIsSaidAndNotTriedAgainAtOnce) {
  guard_.password = "changed";
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  for (int round = 0; round < 3; ++round) {
    const Facts facts = ask();
    EXPECT_THAT(facts.claims, SizeIs(2)) << "/debug/vars wants no user";
    EXPECT_THAT(texts(facts), ElementsAre(AllOf(HasSubstr("authenticate as monitor: "),
                                                HasSubstr("invalid user ID or password"),
                                                ::testing::Not(HasSubstr("secret"))),
                                          HasSubstr("more members")));
  }
  EXPECT_EQ(logins(), 1U);
}

TEST_F(EtcdProbeWithUsers, AFailedLoginHasItsStepAndCode) {
  guard_.password = "changed";
  servers_[0]->set_script([this](const ScriptedRequest& request) {
    return request.line == kVars ? always({})(request) : guard_(request, "leader");
  });
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  const auto error = ask().unanswered.at(0).error;
  EXPECT_EQ(error.step(), ErrorStep::login);
  EXPECT_EQ(error.code(), "HTTP_400");
}

TEST_F(EtcdProbeWithUsers, WithoutAUserTheRefusalIsSaid) {
  make();
  const Facts facts = ask();
  EXPECT_THAT(facts.claims, SizeIs(2));
  EXPECT_THAT(texts(facts), ElementsAre(HasSubstr("user name is empty"), HasSubstr("more members")));
  EXPECT_EQ(logins(), 0U);
}

TEST_F(EtcdProbe, TakesTheElectionTimeoutFromTheSlowestMember) {
  serve_pair();
  make();
  EXPECT_EQ(ask().traits.failure_detection, 200ms);
  EXPECT_EQ(ask().traits.settling, 400ms);

  retire_servers();
  serve(always(member("leader")));
  auto replies = member("follower");
  at(replies, kVars).body =
      changed(at(replies, kVars).body, "--election-timeout=200", "--election-timeout=900");
  serve(always(replies));
  make();
  EXPECT_EQ(ask().traits.failure_detection, 900ms);
  EXPECT_EQ(ask().traits.election_timeout, 900ms);
  make("election_timeout: 3s, heartbeat_interval: 300ms");
  EXPECT_EQ(ask().traits.failure_detection, 3s);
  EXPECT_EQ(ask().traits.election_timeout, 3s);
  EXPECT_EQ(ask().traits.heartbeat_interval, 300ms);
}

// ETCD_ELECTION_TIMEOUT and a configuration file are on no command line.
TEST_F(EtcdProbe, TellsNoTimesThatItCouldOnlyGuess) {
  for (const std::string_view instead : {"--snapshot-count=200", "--config-file=x"}) {
    retire_servers();
    auto replies = member("leader");
    auto& vars = at(replies, kVars).body;
    vars = changed(vars, "--election-timeout=200", instead);
    vars = changed(vars, "--heartbeat-interval", "--max-wals");
    serve(always(replies));
    make();
    const auto traits = ask().traits;
    EXPECT_EQ(traits.failure_detection, 1s) << "its default is good enough to tell elections apart";
    EXPECT_EQ(traits.election_timeout, std::nullopt) << instead;
    EXPECT_EQ(traits.heartbeat_interval, std::nullopt) << instead;
  }
}

TEST(EtcdOptions, AreCheckedAtLoad) {
  const std::pair<std::string, std::string> cases[] = {
      {"interval: 5s", "members"},
      {"members: []", "needs at least one address"},
      {"members: ['10.0.0.1:2379', '10.0.0.1']", "10.0.0.1:2379 is listed twice"},
      {"members: ['10.0.0.1:notaport']", "members"},
      {"members: [a], username: monitor", "username and password_file must be set together"},
      {"members: [a], election_timeout: 0s", "must be greater than 0"},
      {"members: [a], heartbeat_interval: 0s", "must be greater than 0"},
      {"members: [a], election_timout: 1s", "election_timeout"},
  };
  for (const auto& [options, message] : cases) {
    std::vector<config::Problem> problems;
    const auto maker = configure(options, &problems);
    EXPECT_FALSE(maker) << options;
    EXPECT_THAT(problems, ElementsAre(::testing::ResultOf([](const auto& one) { return one.print(); },
                                                          HasSubstr(message))))
        << options;
  }
}

TEST(EtcdOptions, AFileThatHoldsNoCertificateIsAnErrorWhenTheProbeIsMade) {
  auto maker = configure("members: [a], tls: {ca_file: " + qw::test::source_dir() + "/LICENSE}");
  ASSERT_TRUE(maker) << maker.error().message();
  asio::io_context io(1);
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  const SystemClock clock;
  const auto made = (*maker)(ProbeContext{.net = net, .clock = clock});
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().kind(), ErrorKind::config);
  EXPECT_THAT(made.error().message(), HasSubstr("/LICENSE"));
}

TEST_F(EtcdProbe, ThePeerAddressTellsTheClusterWhereClientsAreRefused) {
  Replies peer;
  at(peer, "GET /members").header = "X-Etcd-Cluster-Id: d400300872284ec2\r\n";
  at(peer, "GET /members").body =
      R"([{"id":16322613195064898111,"peerURLs":["http://127.0.0.1:23802"],"name":"n2","clientURLs":["http://127.0.0.1:23792"]},)"
      R"({"id":5303474902600168587,"isLearner":true,"clientURLs":["http://10.0.0.7:2379"]}])";
  const auto address = serve(always(std::move(peer))).address();
  retire_servers();
  auto replies = member("leader");
  replies.erase(std::string(kStatus));
  replies.erase(std::string(kMembers));
  serve(always(replies));
  make("peer_port: " + address.substr(address.find(':') + 1));
  const auto facts = ask();
  EXPECT_EQ(facts.claims.at(0).tenure.lineage, kLineage);
  ASSERT_THAT(facts.memberships, SizeIs(1));
  EXPECT_EQ(facts.memberships[0].voters, 1U);
  EXPECT_EQ(facts.memberships[0].learners, 1U);
  EXPECT_THAT(texts(facts), ElementsAre(StartsWith(name(0) + ": the member's alarms and version are unknown"),
                                        HasSubstr("10.0.0.7:2379")));
}

TEST_F(EtcdProbe, ThePeerAddressShowsTheClockToTheNanosecond) {
  Replies peer;
  at(peer, "GET /raft/probing").body = R"({"OK":true,"Now":"2026-11-21T16:43:09.507559428Z"})";
  const auto address = serve(always(std::move(peer))).address();
  retire_servers();
  serve(always(member("leader")));
  make("peer_port: " + address.substr(address.find(':') + 1));
  const auto facts = ask();
  const auto clock = std::ranges::find(facts.clocks, "etcd_probing", &ClockReading::source);
  ASSERT_NE(clock, facts.clocks.end());
  EXPECT_EQ(clock->member, name(0));
  EXPECT_EQ(clock->remote, WallTime(Nanoseconds(1'795'279'389'507'559'428)));
  EXPECT_EQ(clock->resolution, Nanoseconds(1));
  EXPECT_EQ(facts.traits.clock_profile, "etcd");
}

TEST(EtcdConfiguration, TakesAddressesAsEtcdctlWantsThem) {
  EXPECT_TRUE(configure("members: ['http://10.0.0.1:2379', 'http://10.0.0.2:2379/']"));
  EXPECT_TRUE(configure("members: 'https://etcd.example'"));
  std::vector<config::Problem> problems;
  EXPECT_FALSE(configure("members: ['http://10.0.0.1:2379'], tls: {}", &problems));
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_THAT(problems[0].text, HasSubstr("all members must use the same scheme"));
}

TEST_F(EtcdProbeWithUsers, DropsATokenThatIsAheadOfTheLog) {
  guard_.token = "T.999999";
  make("username: monitor, password_file: env:QW_TEST_ETCD_PASSWORD");
  for (int round = 0; round < 3; ++round) ask();
  EXPECT_EQ(logins(), 2U) << "a real server would hold the requests with that token";
}

TEST_F(EtcdProbe, ABacklogOfOver5000EntriesRefusesSomeWrites) {
  auto leader = member("leader");
  at(leader, kStatus).body =
      changed(at(leader, kStatus).body, R"("raftIndex":"11")", R"("raftIndex":"5012")");
  auto follower = member("follower");
  at(follower, kStatus).body =
      changed(at(follower, kStatus).body, R"("raftIndex":"11")", R"("raftIndex":"5011")");
  serve(always(leader));
  serve(always(follower));
  make();
  auto refusals = ask().service;
  std::erase_if(refusals, [](const auto& result) { return !result.reported; });
  ASSERT_THAT(refusals, SizeIs(1));
  EXPECT_EQ(refusals[0].member, name(0));
  EXPECT_TRUE(refusals[0].limited);
}

TEST_F(EtcdProbe, ReportsTheRevisionTheLogAndAFailedRead) {
  auto leader = member("leader");
  at(leader, "POST /v3/kv/range").status = 503;
  at(leader, "POST /v3/kv/range").body = R"({"message":"etcdserver: request timed out"})";
  at(leader, "POST /v3/kv/txn").body = "{}";
  serve(always(leader));
  serve(always(member("follower")));
  make("write_check: true");
  const auto facts = ask();
  EXPECT_THAT(facts.applied_states, SizeIs(2));
  EXPECT_EQ(facts.histories.at(0).identity, kLineage);
  EXPECT_EQ(facts.service.at(0).outcome, ServiceOutcome::unavailable);
  EXPECT_THAT(facts.service.at(0).reason, HasSubstr("request timed out"));
  EXPECT_EQ(facts.service.back().outcome, ServiceOutcome::succeeded);
  EXPECT_EQ(servers_[0]->count("POST /v3/kv/txn"), 1U);
  EXPECT_EQ(servers_[1]->count("POST /v3/kv/txn"), 0U);
}

TEST_F(EtcdProbe, WritesThroughAFollowerIfTheLeaderFails) {
  auto leader = member("leader");
  auto follower = member("follower");
  at(leader, "POST /v3/kv/txn").status = 503;
  at(follower, "POST /v3/kv/txn").body = "{}";
  serve(always(leader));
  serve(always(follower));
  make("write_check: true");
  const auto facts = ask();
  EXPECT_EQ(facts.service.back().outcome, ServiceOutcome::succeeded);
  EXPECT_EQ(servers_[1]->count("POST /v3/kv/txn"), 1U);
}

TEST_F(EtcdProbe, ReportsEachNewSlowSyncOnce) {
  auto replies = member("leader");
  serve([&replies](const ScriptedRequest& request) { return always(replies)(request); });
  make();
  const auto slow_sync_with = [&](int syncs) {
    at(replies, "GET /metrics").body = fmt::format(
        "{0}{{le=\"1.024\"}} 5\n{0}{{le=\"2.048\"}} 5\n{0}{{le=\"4.096\"}} {1}\n{0}{{le=\"+Inf\"}} {1}\n",
        "etcd_disk_wal_fsync_duration_seconds_bucket", syncs);
    return ask().claims.at(0).slow_sync;
  };
  EXPECT_FALSE(slow_sync_with(6)) << "it may have been long ago";
  EXPECT_EQ(slow_sync_with(7), 2048ms);
  EXPECT_FALSE(slow_sync_with(7));
}

TEST_F(EtcdProbe, AMemberIsUpWhileAnOptionalRequestHangs) {
  std::string_view held;
  const auto& server = serve([&held](const ScriptedRequest& request) {
    auto reply = always(member("leader"))(request);
    reply.hangs = request.line == held;
    return reply;
  });
  for (const auto line : {kStatus, kMembers, std::string_view("GET /metrics")}) {
    held = line;
    const auto before = server.count(line);
    make();
    const Facts facts = ask({}, 400ms);
    EXPECT_GT(server.count(line), before) << line;
    EXPECT_THAT(facts.unanswered, IsEmpty()) << line;
    EXPECT_THAT(facts.responded, SizeIs(1)) << line;
  }
}

}  // namespace
}  // namespace qw::probes
