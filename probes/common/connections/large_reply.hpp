#pragma once
#include <functional>
#include <memory>
#include <string>
#include "daemon/async/worker.hpp"

namespace qw::probes {

/// A smaller reply is parsed within a millisecond.
inline constexpr std::size_t kLargeReplyBytes = 64U << 10U;

/// A large body is read by a worker, where there is one, so `parse` owns all that it touches.
template <class T>
Task<Result<T>> read_reply(async::WorkerPool* pool, std::string body,
                           std::function<Result<T>(std::string_view)> parse) {
  if (pool == nullptr || body.size() < kLargeReplyBytes) co_return parse(body);
  const auto value = std::make_shared<Result<T>>();
  co_await pool->run([value, text = std::move(body), parse] { *value = parse(text); });
  co_return std::move(*value);
}

}  // namespace qw::probes
