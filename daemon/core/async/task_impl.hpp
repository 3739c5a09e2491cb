#pragma once
// Template bodies of task.hpp. They only carry results, so that Asio's parallel_group is compiled once.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <optional>

namespace qw::async {
namespace detail {

/// False if `deadline` came first.
Task<bool> ends_by(Task<void> op, SteadyTime deadline);
Task<void> all(std::vector<Task<void>> tasks);

template <class T>
Task<void> store_result(Task<T> task, std::optional<T>& into) {
  into.emplace(co_await std::move(task));
}

}  // namespace detail

template <class T>
Task<Result<T>> with_deadline(Task<Result<T>> op, SteadyTime deadline) {
  std::optional<Result<T>> result;
  const bool in_time = co_await detail::ends_by(detail::store_result(std::move(op), result), deadline);
  if (!in_time) co_return fail(ErrorKind::timeout, "deadline exceeded");
  co_return std::move(*result);
}

template <class T>
Task<std::vector<T>> all(std::vector<Task<T>> tasks) {
  std::vector<std::optional<T>> slots(tasks.size());
  std::vector<Task<void>> storing;
  storing.reserve(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); ++i)
    storing.push_back(detail::store_result(std::move(tasks[i]), slots[i]));
  co_await detail::all(std::move(storing));
  std::vector<T> results;
  results.reserve(slots.size());
  for (auto& slot : slots) results.push_back(std::move(*slot));
  co_return results;
}

}  // namespace qw::async
