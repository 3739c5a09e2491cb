#include "daemon/web/server/shared_builds.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "daemon/core/async/condition_variable.hpp"

namespace qw::exporting {
namespace {

/// Pages that may be in the hands of slow readers before they are shared.
constexpr std::size_t kMaxAlive = 8;
constexpr auto kSharedFor = std::chrono::seconds(1);

}  // namespace

struct SharedBuilds::Build {
  std::uint64_t number = 0;
  std::uint64_t generation = 0;
  Result<Body> body;  // null until the build has ended
  std::exception_ptr thrown;
  bool cancelled = false;  // with the request that began it
  async::ConditionVariable ended;
};

Task<Result<SharedBuilds::Body>> SharedBuilds::get(unsigned key, std::uint64_t generation,
                                                   std::function<Plan()> plan) {
  auto& slot = slots_[key];
  if (auto body = newest_if_too_many(slot)) co_return body;
  // The first build that will show what there is to see now.
  const bool running_will_do = slot.running && slot.running->generation == generation;
  const auto wanted = running_will_do ? slot.running->number : slot.builds + 1;
  while (slot.running) {
    const auto running = slot.running;
    co_await running->ended.wait();
    if (running->number < wanted || running->cancelled) continue;
    if (running->thrown) std::rethrow_exception(running->thrown);
    if (!running->body || *running->body) co_return running->body;
    // We were cancelled before it ended.
    throw boost::system::system_error(asio::error::operation_aborted);
  }
  auto body = co_await build(slot, plan());
  co_return body;
}

SharedBuilds::Body SharedBuilds::newest_if_too_many(const Slot& slot) {
  std::erase_if(alive_, [](const auto& page) { return page.expired(); });
  if (alive_.size() < kMaxAlive || SystemClock().steady() - slot.newest_at > kSharedFor) return nullptr;
  return slot.newest.lock();
}

Task<Result<SharedBuilds::Body>> SharedBuilds::build(Slot& slot, Plan plan) {
  auto running = std::make_shared<Build>();
  running->number = ++slot.builds;
  running->generation = plan.generation;
  slot.running = running;
  try {
    Result<std::string> page;
    // Whoever asks all the time keeps a worker busy, not the loop.
    if (plan.small && SystemClock().steady() - slot.newest_at > kSharedFor) {
      // Those who have asked in this turn of the loop share it.
      const auto executor = co_await asio::this_coro::executor;
      co_await asio::post(executor, asio::use_awaitable);
      page = plan.job();
    } else {
      page = co_await async::run(&pool_, std::move(plan.job));
    }
    if (page) {
      const auto body = std::make_shared<const std::string>(std::move(*page));
      running->body = body;
      alive_.push_back(body);
      slot.newest = body;
      slot.newest_at = SystemClock().steady();
    } else {
      running->body = std::unexpected(page.error());
    }
  } catch (const boost::system::system_error& error) {
    running->cancelled = error.code() == asio::error::operation_aborted;
    running->thrown = std::current_exception();
  } catch (...) {
    running->thrown = std::current_exception();
  }
  slot.running = nullptr;
  running->ended.notify_all();
  if (running->thrown) std::rethrow_exception(running->thrown);
  co_return running->body;
}

}  // namespace qw::exporting
