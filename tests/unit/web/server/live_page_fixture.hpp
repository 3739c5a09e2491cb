#pragma once
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "daemon/web/server/live_page.hpp"
#include "tests/unit/web/metrics/exposition.hpp"

namespace qw::exporting {

class LivePageTest : public ::testing::Test {
 protected:
  LivePageTest() { publish("etcd", "control-plane"); }

  void publish(std::string system, std::string name) {
    RoundBuilder builder(std::move(system), std::move(name));
    store_.publish(builder.build());
  }
  status::View view() {
    status::View out;
    out.problems = problems_;
    return out;
  }
  void break_it(std::string text) {
    journal::ListedProblem condition;
    condition.severity = journal::Severity::critical;
    condition.target = {.system = "etcd", .name = "control-plane"};
    condition.text = std::move(text);
    condition.since = SystemClock().wall();
    problems_ = {std::make_shared<const journal::ListedProblem>(condition)};
  }
  template <class T>
  T wait(Task<T> task) {
    std::optional<T> out;
    tasks_.spawn("wait", keep(std::move(task), out));
    io_.restart();
    while (!out) io_.run_one();
    return std::move(*out);
  }
  LivePage::Body wait(Task<Result<LivePage::Body>> page) {
    return wait<Result<LivePage::Body>>(std::move(page)).value();
  }
  template <class T>
  static Task<void> keep(Task<T> task, std::optional<T>& out) {
    out = co_await std::move(task);
  }
  static Task<bool> truly(Task<void> task) {
    co_await std::move(task);
    co_return true;
  }
  static Task<void> read_all(std::shared_ptr<net::ServerStream> stream, std::size_t& pieces,
                             std::size_t& bytes) {
    while (true) {
      const auto piece = co_await stream->next();
      if (!piece) co_return;
      ++pieces;
      bytes += piece->size();
    }
  }
  static std::string since_of(const std::string& page) {
    const auto at = page.find("events?since=") + 7;
    return page.substr(at, page.find('"', at) - at);
  }

  asio::io_context io_{1};
  async::TaskGroup tasks_{io_.get_executor(),
                          [](std::string_view, const std::string& what) { ADD_FAILURE() << what; }};
  store::Store store_{store::Store::Options()};
  async::WorkerPool pool_{1};
  journal::ProblemList problems_;
  LivePage live_{store_, pool_, [this] { return view(); }};
};

}  // namespace qw::exporting
