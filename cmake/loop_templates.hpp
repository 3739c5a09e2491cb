// As system_templates.hpp, for what runs on the loop.
#pragma once
#include "cmake/loop_headers.hpp"
#include "cmake/system_templates.hpp"
#include "config/config.hpp"
#include "daemon/core/async/task.hpp"
#include "daemon/core/net/http_client.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::precompiled {

template <class T>
Task<T> use_task(Task<T> task) {
  co_await asio::this_coro::executor;
  co_return co_await std::move(task);
}

template <class... T>
void use_tasks() {
  ((void)use_task(Task<T>()), ...);
}

inline Task<void> use_loop_templates(asio::io_context& context) {
  use_tasks<void, bool, Result<void>, Result<std::string>, Result<net::HttpReply>, net::ServerReply>();
  co_await async::with_deadline(Task<Result<void>>(), {});
  co_await async::all(std::vector<Task<bool>>());

  asio::steady_timer timer(context.get_executor());
  co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
  const asio::ip::tcp::socket socket(context);

  use_vector(journal::Event());
  use_vector(net::HostPort());
  config::Config configuration;
  use_value(configuration);
}

}  // namespace qw::precompiled
