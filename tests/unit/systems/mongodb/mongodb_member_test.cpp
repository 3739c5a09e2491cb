#include "probes/systems/mongodb/mongodb_member.hpp"

#include "tests/unit/systems/reply_fixture.hpp"

namespace qw::probes {

extern const ProbeKind kMongodb;

namespace {

class MongodbServer : public ReplyFixture {
 protected:
  using Builder = wire::bson::Builder;

  static std::string reply_to(std::string_view request, const Builder& document) {
    return wire::mongodb::write_message(0, document).replace(8, 4, request.substr(4, 4));  // responseTo
  }
  static Builder hello() { return Builder().number("ok", 1).number("maxWireVersion", 9); }
  static Builder refusal(std::int32_t code, std::string_view code_name) {
    return Builder().number("ok", 0).number("code", code).text("codeName", code_name);
  }

  /// A member of a replica set whose primary is "a". It permits only `hello`.
  std::string start_member(const std::string& me) {
    return start_server([me](std::string_view request) {
      if (request.contains("saslStart")) return reply_to(request, refusal(18, "AuthenticationFailed"));
      if (!request.contains("hello")) return reply_to(request, refusal(13, "Unauthorized"));
      return reply_to(request, hello().text("setName", "rs0").text("me", me).text("primary", "a"));
    });
  }

  bool lists_shards_ = true;
  int held_requests_ = 0;
};

TEST_F(MongodbServer, AClosedPortFailsToConnect) {
  const auto error = failure_of(kMongodb, {{"members", {closed_port()}}});
  EXPECT_EQ(error.step(), ErrorStep::connect);
  EXPECT_EQ(error.code(), "ECONNREFUSED");
}

TEST_F(MongodbServer, ARefusedHelloHasItsCodeName) {
  const auto server = start_server(
      [](std::string_view request) { return reply_to(request, refusal(91, "ShutdownInProgress")); });
  const auto error = failure_of(kMongodb, {{"members", {server}}});
  EXPECT_EQ(error.step(), ErrorStep::request);
  EXPECT_EQ(error.code(), "ShutdownInProgress");
}

TEST_F(MongodbServer, ARejectedLoginHasItsCodeName) {
  MongoAccount account;
  account.login.username = "monitor";
  account.login.password.value = Secret(std::string("hunter2"));
  const auto address = net::HostPort::parse(start_member("a"), 27017).value();
  MongoMember member(ProbeContext{.net = net_, .clock = clock_}, address, nullptr, account);
  const auto error = run(member.poll(clock_.steady() + std::chrono::seconds(5))).value().login_error.value();
  EXPECT_EQ(error.step(), ErrorStep::login);
  EXPECT_EQ(error.code(), "AuthenticationFailed");
}

TEST_F(MongodbServer, AMembersNameIsKeptUntilItLeaves) {
  const auto a = start_member("a"), b = start_member("b");
  auto probe = create(kMongodb, {{"members", {a, b}}});
  EXPECT_EQ(ask(*probe).responded.size(), 2U);
  const auto primary_of_b = [&] {
    return ask(*probe, std::chrono::seconds(5), Question(std::vector<std::string>{b})).claims.at(0).follows;
  };
  probe = create(kMongodb, {{"members", {a, b, closed_port()}}});
  EXPECT_EQ(primary_of_b(), a);
  probe = create(kMongodb, {{"members", {b}}});
  EXPECT_EQ(primary_of_b(), "a");
}

TEST_F(MongodbServer, ShardsAreKeptAcrossAChangeOfRouters) {
  const auto shard = start_member("b");
  const Responder router = [this, shard](std::string_view request) {
    if (request.contains("hello")) return reply_to(request, hello().text("msg", "isdbgrid"));
    if (!lists_shards_) return reply_to(request, refusal(13, "Unauthorized"));
    return reply_to(request, Builder().number("ok", 1).child("map", Builder().text("rs0", "rs0/" + shard)));
  };
  auto probe = create(kMongodb, {{"members", {start_server(router)}}});
  EXPECT_EQ(ask(*probe).claims.at(0).member, shard);
  lists_shards_ = false;
  probe = create(kMongodb, {{"members", {start_server(router)}}});
  EXPECT_EQ(ask(*probe).claims.at(0).member, shard);
}

TEST_F(MongodbServer, RoutersAndStandaloneServersReportTheirConnections) {
  const auto shard = start_member("b");
  for (const auto* kind : {"isdbgrid", ""}) {
    const auto server = start_server([kind, shard](std::string_view request) {
      if (request.contains("hello")) return reply_to(request, hello().text("msg", kind));
      return reply_to(request,
                      Builder()
                          .number("ok", 1)
                          .child("map", Builder().text("rs0", "rs0/" + shard))
                          .child("connections", Builder().number("current", 9).number("available", 1)));
    });
    const auto probe = create(kMongodb, {{"members", {server}}});
    EXPECT_EQ(ask(*probe).headroom.at(0).limit, 10) << kind;
  }
}

TEST_F(MongodbServer, AFailedServerStatusIsAGapUnlessThePrivilegeIsMissing) {
  for (const std::int32_t code : {8, 13}) {
    const auto server = start_server([code](std::string_view request) {
      return reply_to(request, request.contains("hello") ? hello() : refusal(code, "Failed"));
    });
    const auto probe = create(kMongodb, {{"members", {server}}});
    for (int round = 0; round < 2; ++round) {
      const auto facts = ask(*probe);
      EXPECT_EQ(std::ranges::count(facts.warnings, "alarms", &Warning::part), code == 8 ? 1 : 0) << code;
    }
  }
}

TEST_F(MongodbServer, AServerIsUpWhileAnOptionalCommandHangs) {
  const auto member = hello().text("setName", "rs0").text("me", "a").text("primary", "a");
  const std::pair<const char*, Builder> cases[]{{"saslStart", member},
                                                {"replSetGetStatus", member},
                                                {"getShardMap", hello().text("msg", "isdbgrid")},
                                                {"serverStatus", hello()}};
  for (const auto& one : cases) {
    const auto server = start_server([this, one](std::string_view request) {
      if (request.contains("hello")) return reply_to(request, one.second);
      if (!request.contains(one.first)) return reply_to(request, refusal(13, "Unauthorized"));
      ++held_requests_;
      return std::string();
    });
    GivenFields::Values keys{{"members", {server}}};
    if (one.first == std::string_view("saslStart"))
      keys.insert({{"username", {"u"}}, {"password_file", {"p"}}});
    held_requests_ = 0;
    EXPECT_EQ(ask(*create(kMongodb, keys), std::chrono::seconds(1)).responded.size(), 1U) << one.first;
    EXPECT_GT(held_requests_, 0) << one.first;
  }
}

}  // namespace
}  // namespace qw::probes
