#include "daemon/web/api/gather.hpp"

#include <fmt/format.h>

#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

namespace qw::exporting {

std::shared_ptr<promql::Gathered> make_gathered(async::WorkerPool& pool) {
  auto gathered = std::make_shared<promql::Gathered>();
  auto* const address = gathered.get();
  return {pool.freed_by_worker(std::move(gathered)), address};
}

Task<Result<void>> gather(promql::StoreIndex& index, Nanoseconds offset, std::vector<promql::Ask> selectors,
                          std::size_t most_points, promql::Gathered& into) {
  constexpr std::size_t kPiece = 20'000;
  constexpr std::size_t kMaxSeries = 500'000;
  promql::StoreFetch::QueryLabels labels;
  const auto executor = co_await asio::this_coro::executor;
  std::size_t since_turn = 0;
  for (const auto& selector : selectors) {
    promql::StoreFetch fetch(index, offset, selector, promql::StoreFetch::For::query, &labels);
    for (bool done = false; !done;) {
      done = fetch.go_on(kPiece);
      if (into.points() + fetch.points() > most_points) co_return promql::too_many_samples(most_points);
      if (into.series() + fetch.series() > kMaxSeries)
        co_return fail(
            ErrorKind::too_large,
            fmt::format("the selectors of the query match more than {} series in all", kMaxSeries));
      since_turn += fetch.last_cost();
      if (since_turn < kPiece) continue;
      since_turn = 0;
      co_await asio::post(executor, asio::use_awaitable);
    }
    into.add(selector, fetch.take());
  }
  co_return Result<void>();
}

}  // namespace qw::exporting
