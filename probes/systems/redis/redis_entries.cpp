#include "probes/systems/redis/redis_entries.hpp"

#include <algorithm>

namespace qw::probes {

Task<Result<wire::StreamPage>> RedisEntries::next(SteadyTime deadline) {
  constexpr std::size_t kPageBytes = 64U << 10U;
  RedisPipeline pipeline;
  pipeline.add({"XRANGE", key_, wire::entry_id_after(after_), wire::print_entry_id(last_), "COUNT",
                std::to_string(count_)});
  auto replies = co_await master_.exchange(pipeline, deadline);
  if (!replies) co_return std::unexpected(replies.error());
  auto page = wire::read_stream_page(std::move(replies->answers[0].value));
  if (!page) co_return page;
  after_ = page->entries.size() < count_ ? last_ : page->entries.back().id;
  count_ = std::clamp<std::size_t>(page->entries.size() * kPageBytes / (page->bytes + 1), 1, 16 * count_);
  co_return page;
}

}  // namespace qw::probes
