#pragma once
#include <functional>
#include <string>
#include "daemon/core/async/worker.hpp"

namespace qw::probes {

/// A smaller reply is parsed within a millisecond.
inline constexpr std::size_t kLargeReplyBytes = 64U << 10U;

/// A large body is read by a worker, where there is one, so `parse` owns all that it touches.
template <class T>
Task<Result<T>> read_reply(async::WorkerPool* pool, std::string body,
                           std::function<Result<T>(std::string_view)> parse) {
  if (pool == nullptr || body.size() < kLargeReplyBytes) co_return parse(body);
  // A parsed reply can take 25 times its size, so the largest are parsed one at a time.
  async::JobOptions options{.lane = body.size() > (1U << 20U) ? "large replies" : ""};
  auto parsing =
      async::run(pool, [text = std::move(body), parse] { return parse(text); }, std::move(options));
  co_return co_await std::move(parsing);
}

}  // namespace qw::probes
