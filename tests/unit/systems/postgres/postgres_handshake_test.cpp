// The deadline passes while libpq runs on the handshake thread. A FIFO as the CA file holds the thread there.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <vector>

#include "probes/systems/postgres/postgres_connection.hpp"
#include "tests/unit/journal/scratch.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

class PostgresSlowHandshake : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(::mkfifo(ca_file_.c_str(), 0600), 0);
    tasks_.spawn("server", offer_tls_and_hang());
  }

  void TearDown() override {
    release_thread();
    tasks_.cancel();
    while (tasks_.size() > 0) io_.run_one();
  }

  Error failed_query(Nanoseconds timeout) {
    Result<PostgresTable> result;
    tasks_.spawn("query", query(timeout, result));
    while (tasks_.size() > 1) io_.run_one();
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
  Task<void> query(Nanoseconds timeout, Result<PostgresTable>& into) {
    auto result = co_await connection_.query("SELECT 1", clock_.steady() + timeout);
    into = std::move(result);
  }

  Task<void> offer_tls_and_hang() {
    while (true) {
      auto socket = co_await acceptor_.async_accept(asio::use_awaitable);
      accepted_.emplace_back(std::move(socket)).send(asio::buffer("S", 1));
    }
  }

  const journal::Scratch directory_;
  const std::string ca_file_ = directory_.path("ca.pem");
  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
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
  async::TaskGroup tasks_{io_.get_executor(),
                          [](std::string_view, const std::string& what) { ADD_FAILURE() << what; }};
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
