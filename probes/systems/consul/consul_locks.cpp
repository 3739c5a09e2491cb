#include "probes/systems/consul/consul_locks.hpp"

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/base64.hpp"
#include "daemon/core/net/url.hpp"

namespace qw::probes {
namespace {

/// Consul's own tools take "/a/b" for the key "a/b".
std::string path_of_key(std::string_view key) {
  if (key.starts_with('/')) key.remove_prefix(1);
  return "/v1/kv/" + net::encode_path(key);
}

void name_holder(const ConsulLocks::Holder& holder, Grant& grant) {
  // The full ID is a secret, because it is enough to destroy the session.
  grant.tenure = std::to_string(stable_hash(holder.id));
  grant.holder = "session " + sanitize(holder.id, 8);
  if (!holder.session) return;
  const auto& [name, node, ttl, lock_delay] = *holder.session;
  grant.holder = name.empty() || name == node ? node : name + "@" + node;
  grant.ttl = ttl;
  grant.delay = lock_delay;
}

}  // namespace

Task<Result<ConsulLocks::KeyReply>> ConsulLocks::read_key(std::string name, SteadyTime deadline) {
  const auto reply = co_await keeper_.exchange(net::HttpRequest("GET", path_of_key(name)), deadline);
  if (!reply) co_return std::unexpected(reply.error());
  if (reply->status == 403) co_return fail(ErrorKind::rejected, "the token lacks key:read", codes::http(403));
  if (reply->status != 200 && reply->status != 404) co_return std::unexpected(keeper_.refusal_in(*reply));
  auto key = reply->status == 200 ? wire::parse_consul_key(reply->body) : wire::ConsulKey();
  if (!key) co_return std::unexpected(key.error());
  co_return KeyReply{
      .key = std::move(*key), .exists = reply->status == 200, .times = {reply->sent, reply->received}};
}

/// The list of holders keeps ended sessions until another contender removes them. As in Consul's own client,
/// a holder is alive while its session holds its contender key.
Task<Result<Grant>> ConsulLocks::read_semaphore(std::string name, KeyReply semaphore, SteadyTime deadline) {
  constexpr std::size_t kMaxHolders = 64;
  const auto holders = wire::parse_consul_semaphore(net::from_base64(semaphore.key.value).value_or(""));
  if (!holders) co_return std::unexpected(holders.error().within("semaphore"));
  const auto prefix = name.substr(0, name.rfind('/') + 1);
  Grant grant{.scope = {}, .member = keeper_.name(), .asked = semaphore.times};
  for (std::size_t i = 0; i < holders->size() && grant.holder.empty(); ++i) {
    if (i == kMaxHolders)
      co_return fail(ErrorKind::too_large,
                     "the semaphore lists more than 64 holders whose sessions have ended");
    const auto& session = (*holders)[i];
    const auto contender = co_await read_key(prefix + session, deadline);
    if (!contender) co_return std::unexpected(contender.error().within("the semaphore's contender keys"));
    // Holders come and go by design, so they share one name and one tenure.
    if (contender->key.session == session) grant.holder = grant.tenure = "semaphore";
  }
  co_return grant;
}

Task<Result<Grant>> ConsulLocks::read(std::string name, SteadyTime deadline) {
  const auto reply = co_await read_key(name, deadline);
  if (!reply) co_return std::unexpected(reply.error());
  const auto& key = reply->key;
  if (key.semaphore) co_return co_await read_semaphore(std::move(name), *reply, deadline);
  Grant grant{.scope = {}, .member = keeper_.name(), .asked = reply->times, .token_counts = true};
  if (reply->exists) {
    grant.token = key.lock_index;
    grant.lineage = std::to_string(key.create_index);
  }
  auto& holder = holders_[name];
  const bool same = holder.id == key.session;
  const auto before = same ? Holder() : std::exchange(holder, {.id = key.session, .session = {}});
  if (!holder.id.empty() && !holder.session) {
    const auto session = co_await read_session(holder.id, deadline);
    holder.session = session.value_or(std::nullopt);
    // A session that has held the key since the previous poll has not just ended, so the token hides it.
    if (same && session && !holder.session)
      warnings_.push_back(gap(GapPart::locks, GapReason::permission,
                              "cannot read lock holders and lock delays: the token lacks session:read"));
  }
  if (!holder.id.empty()) name_holder(holder, grant);
  // Patroni writes the holder's name as the value. Other clients may write anything, so it is never shown.
  if (!holder.id.empty()) grant.value = lock_value(net::from_base64(key.value).value_or(""));
  if (before.session) {
    // If the previous session still exists, it has released the key.
    const auto session = co_await read_session(before.id, deadline);
    grant.released = session && *session;
  }
  co_return grant;
}

Task<Result<std::optional<wire::ConsulSession>>> ConsulLocks::read_session(std::string id,
                                                                           SteadyTime deadline) {
  auto response =
      co_await keeper_.get("/v1/session/info/" + net::encode_path(id), &wire::parse_consul_session, deadline);
  if (!response) co_return std::unexpected(response.error());
  co_return std::move(response->value);
}

Task<Result<void>> ConsulLocks::take_and_release(std::string name, SteadyTime deadline) {
  const auto made = co_await put(
      "/v1/session/create",
      R"({"Name":"quorumwatch canary","TTL":"30s","Behavior":"delete","LockDelay":"1ms"})", deadline);
  if (!made) co_return std::unexpected(made.error());
  const auto session = wire::parse_consul_new_session(*made);
  if (!session) co_return std::unexpected(session.error());
  const auto id = net::encode_path(*session);
  const auto taken = co_await put(path_of_key(name) + "?acquire=" + id, "", deadline);
  const auto ended = co_await put("/v1/session/destroy/" + id, "", deadline);
  if (!taken || !ended) co_return std::unexpected(taken ? ended.error() : taken.error());
  if (trim(*taken) != "true")
    co_return fail(ErrorKind::protocol, "Consul refused to grant a lock that is not held");
  co_return Result<void>();
}

Task<Result<std::string>> ConsulLocks::put(std::string path, std::string body, SteadyTime deadline) {
  net::HttpRequest request("PUT", std::move(path));
  request.body = std::move(body);
  auto reply = co_await keeper_.exchange(std::move(request), deadline);
  if (!reply) co_return std::unexpected(reply.error());
  if (reply->status == 403)
    co_return fail(ErrorKind::rejected, "the token lacks key:write or session:write", codes::http(403));
  if (reply->status != 200) co_return std::unexpected(keeper_.refusal_in(*reply));
  co_return std::move(reply->body);
}

}  // namespace qw::probes
