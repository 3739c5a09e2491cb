// The deadline passes while libpq runs on the handshake thread. A FIFO as the CA file holds the thread there.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <vector>

#include "probes/systems/postgres/postgres_connection.hpp"
#include "tests/unit/history/journal/scratch.hpp"
#include "tests/unit/systems/redis/redis_fixture.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

class PostgresSlowHandshake : public RedisFixture {
 protected:
  void SetUp() override {
    ASSERT_EQ(::mkfifo(ca_file_.c_str(), 0600), 0);
    tasks_.spawn("server", offer_tls_and_hang());
  }

  void TearDown() override {
    release_thread();
    RedisFixture::TearDown();
  }

  Error failed_query(Nanoseconds timeout) {
    const auto result = run(connection_.query("SELECT 1", clock_.steady() + timeout));
    return result ? Error(ErrorKind::internal, "the query succeeded") : result.error();
  }

  void release_thread() const {
    while (!wait_for_handshake_turns(1ms)) {
      const int writer = ::open(ca_file_.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC);
      if (writer >= 0) ::close(writer);
    }
  }

  std::size_t connections() const { return accepted_.size(); }

 private:
  Task<void> offer_tls_and_hang() {
    while (true) {
      auto socket = co_await acceptor_.async_accept(asio::use_awaitable);
      accepted_.emplace_back(std::move(socket)).send(asio::buffer("S", 1));
    }
  }

  const journal::Scratch directory_;
  const std::string ca_file_ = directory_.path("ca.pem");
  asio::ip::tcp::acceptor acceptor_{io_, {asio::ip::address_v4::loopback(), 0}};
  std::vector<asio::ip::tcp::socket> accepted_;
  HandshakeTurns turns_;
  const PostgresLogin login_{.username = "monitor",
                             .password = {},
                             .database = "postgres",
                             .sslmode = "verify-ca",
                             .ca_file = ca_file_,
                             .cert_file = {},
                             .key_file = {},
                             .server_name = {}};
  PostgresConnection connection_{
      net_, clock_, turns_, {"127.0.0.1", acceptor_.local_endpoint().port()}, login_};
};

TEST_F(PostgresSlowHandshake, CountsTowardsTheConnectionLimit) {
  for (int round = 0; round < 6; ++round) {
    EXPECT_EQ(failed_query(200ms).kind(), ErrorKind::timeout);
    release_thread();
  }
  EXPECT_GE(connections(), 1U);
  EXPECT_LE(connections(), net::ConnectionLimit::kMaxConnections);
}

TEST_F(PostgresSlowHandshake, IsNotBlamedOnPasswordHashingBeforeTheLogin) {
  EXPECT_EQ(failed_query(2s).kind(), ErrorKind::timeout);
  const auto error = failed_query(2s);
  EXPECT_EQ(error.kind(), ErrorKind::internal);
  EXPECT_TRUE(error.message().contains("blocked on a TLS file")) << error.message();
}

}  // namespace
}  // namespace qw::probes
