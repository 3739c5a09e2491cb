#include "probes/systems/redis/redis_database.hpp"

#include <fmt/format.h>

#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"

namespace qw::probes {

std::string RedisKey::name() const {
  constexpr std::size_t kLongestKey = 1024;
  const auto shown = shown_name(key, kLongestKey);
  return database == 0 ? shown : fmt::format("db{}/{}", database, shown);
}

Task<Result<RedisExchange>> RedisDatabase::exchange(const RedisPipeline& pipeline,
                                                    SteadyTime deadline) const {
  if (number_ == 0) co_return co_await connection_->exchange(pipeline, deadline);
  RedisPipeline selecting;
  selecting.add({"SELECT", std::to_string(number_)});
  selecting.append(pipeline);
  selecting.add({"SELECT", "0"});
  auto replies = co_await connection_->exchange(selecting, deadline);
  if (!replies) co_return replies;
  // After a failed SELECT, the other replies are about database 0.
  const auto code = wire::error_code(replies->value(0));
  if (code == "NOPERM")
    co_return fail(ErrorKind::rejected,
                   fmt::format("the user lacks +select, which database {} needs", number_), code);
  if (replies->value(0).is(wire::RespValue::Kind::error))
    co_return fail(ErrorKind::protocol,
                   fmt::format("SELECT {}: {}", number_, sanitize(replies->value(0).text)), code);
  replies->answers.pop_back();
  replies->answers.erase(replies->answers.begin());
  co_return replies;
}

}  // namespace qw::probes
