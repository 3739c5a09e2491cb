#include "probes/systems/etcd/etcd_locks.hpp"

#include <fmt/format.h>

#include "daemon/core/net/base64.hpp"
#include "probes/systems/etcd/wire/etcd_keys.hpp"

namespace qw::probes {

Task<Result<Grant>> EtcdLocks::read(std::string name, SteadyTime deadline) {
  const bool prefix = name.ends_with('/');
  if (prefix) name.pop_back();
  // '0' is the byte after '/'.
  auto oldest = co_await read_range(
      fmt::format(R"({{"key":"{}","range_end":"{}","sort_target":"CREATE","sort_order":"ASCEND","limit":1}})",
                  net::base64(name + "/"), net::base64(name + "0")),
      deadline);
  if (prefix || !oldest || !oldest->holder.empty()) co_return oldest;
  // Patroni and others keep one key of just that name. Who may not read it has no such lock.
  auto single = co_await read_range(fmt::format(R"({{"key":"{}"}})", net::base64(name)), deadline);
  co_return single || single.error().kind() != ErrorKind::rejected ? single : oldest;
}

Task<Result<Grant>> EtcdLocks::read_range(std::string range, SteadyTime deadline) {
  const auto reply = co_await post_("/v3/kv/range", std::move(range), deadline);
  if (!reply) co_return std::unexpected(reply.error());
  const auto key = wire::parse_etcd_range(reply->body);
  if (!key) co_return std::unexpected(key.error());
  Grant grant{.scope = {}, .member = keeper_, .asked = {reply->sent, reply->received}};
  if (!*key) co_return grant;
  const auto& [value, revision, lease] = **key;
  const auto text = net::from_base64(value).value_or("");
  grant.value = lock_value(text);
  // The lease's ID is enough to revoke the lease.
  grant.holder = text.empty() ? "lease " + short_hash(fmt::format("{:x}", lease)) : short_hash(text);
  grant.tenure = std::to_string(revision);
  grant.token = revision;
  if (lease == 0) co_return grant;
  const auto lives = co_await post_("/v3/lease/timetolive", fmt::format(R"({{"ID":"{}"}})", lease), deadline);
  if (const auto times = wire::parse_etcd_lease(lives ? lives->body : "")) {
    grant.ttl = times->granted;
    grant.left = times->left;
  }
  co_return grant;
}

Task<Result<void>> EtcdLocks::take_and_release(std::string name, SteadyTime deadline) {
  const auto granted = co_await post_("/v3/lease/grant", R"({"TTL":10})", deadline);
  if (!granted) co_return std::unexpected(granted.error());
  const auto lease = wire::parse_etcd_lease(granted->body);
  if (!lease) co_return std::unexpected(lease.error());
  const auto taken = co_await post_(
      "/v3/kv/put", fmt::format(R"({{"key":"{}","lease":"{}"}})", net::base64(name), lease->id), deadline);
  if (!taken) co_return std::unexpected(taken.error());
  const auto revoked =
      co_await post_("/v3/lease/revoke", fmt::format(R"({{"ID":"{}"}})", lease->id), deadline);
  if (!revoked) co_return std::unexpected(revoked.error());
  co_return Result<void>();
}

}  // namespace qw::probes
