#include "daemon/web/api/gather.hpp"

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

Task<bool> gather(promql::StoreIndex& index, Nanoseconds offset, std::vector<promql::Ask> selectors,
                  std::size_t most_points, promql::Gathered& into) {
  constexpr std::size_t kPiece = 20'000;
  const auto executor = co_await asio::this_coro::executor;
  std::size_t since_turn = 0;
  for (const auto& selector : selectors) {
    promql::StoreFetch fetch(index, offset, selector, promql::StoreFetch::For::query);
    for (bool done = false; !done;) {
      done = fetch.go_on(kPiece);
      if (into.points() + fetch.points() > most_points) co_return false;
      since_turn += fetch.last_cost();
      if (since_turn < kPiece) continue;
      since_turn = 0;
      co_await asio::post(executor, asio::use_awaitable);
    }
    into.add(selector, fetch.take());
  }
  co_return true;
}

}  // namespace qw::exporting
