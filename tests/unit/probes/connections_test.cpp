#include <gtest/gtest.h>

#include "daemon/core/base/error_codes.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/connections/local.hpp"
#include "probes/common/connections/text_client.hpp"
#include "tests/unit/config/scratch_folder.hpp"
#include "tests/unit/core/net/loopback.hpp"

namespace qw::probes {
namespace {

class ConnectionErrors : public net::test::LoopbackTest {
 protected:
  void TearDown() override {
    resolver_.reset();
    LoopbackTest::TearDown();
  }
  ProbeContext context() { return {.net = *network_, .clock = clock_}; }
  static SteadyTime deadline() { return net::test::in(std::chrono::seconds(5)); }

 private:
  SystemClock clock_;
  std::unique_ptr<net::Resolver> resolver_ =
      std::make_unique<net::Resolver>(loop().executor(), net::Resolver::Options());
  std::unique_ptr<net::Net> network_ = std::make_unique<net::Net>(loop().executor(), *resolver_);
};

TEST_F(ConnectionErrors, AnHttpStatusIsTheCodeAndShowsAFailedLogin) {
  struct Case {
    unsigned status;
    const char* body;
    ErrorStep step;
  };
  const HttpMember member(context(), net::HostPort("127.0.0.1", 1), nullptr, {});
  for (const auto& entry :
       {Case{401, "", ErrorStep::login}, Case{403, "ACL not found", ErrorStep::login},
        Case{403, "Permission denied", ErrorStep::request}, Case{503, "", ErrorStep::request}}) {
    net::HttpReply reply;
    reply.status = entry.status;
    reply.body = entry.body;
    const auto error = member.refusal_in(reply);
    EXPECT_EQ(codes::http_status(error), entry.status);
    EXPECT_EQ(error.step(), entry.step) << error.message();
  }
}

TEST_F(ConnectionErrors, APlainTextServerThatClosesWithoutAResponseHasFailed) {
  net::test::Server server(loop(), net::test::answer_and_close);
  TextClient client(context(), server.address(), nullptr);
  const auto empty = loop().run(client.query("ruok\r\n\r\n", deadline()));
  ASSERT_FALSE(empty);
  EXPECT_EQ(empty.error().code(), codes::kEndOfStream);
  EXPECT_EQ(empty.error().step(), ErrorStep::request);

  server.script().reply = "imok";
  const auto response = loop().run(client.query("ruok\r\n\r\n", deadline()));
  ASSERT_TRUE(response) << response.error().message();
  EXPECT_EQ(response->text, "imok");
}

TEST_F(ConnectionErrors, AMissingSocketOrProgramFailsToConnect) {
  const config::ScratchFolder directory;
  const auto path = (directory.path() / "missing").string();
  const auto local = context();
  for (const auto& result : {loop().run(query_socket(local, path, "", nullptr, deadline())),
                             loop().run(program_output(local, {path}, deadline()))}) {
    ASSERT_FALSE(result);
    EXPECT_EQ(result.error().step(), ErrorStep::connect);
    EXPECT_EQ(result.error().code(), "ENOENT");
  }
}

}  // namespace
}  // namespace qw::probes
