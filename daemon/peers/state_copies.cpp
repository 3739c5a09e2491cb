#include "daemon/peers/state_copies.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/alerting/evaluation/state_store.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/peers/api_rules_reader.hpp"

namespace qw {
namespace {

constexpr std::string_view kStatePath = "/api/v1/state";
constexpr Nanoseconds kStateCopiedEvery = std::chrono::seconds(5);
/// A rollout replaces one of the keepers at a time, and another one may be down.
constexpr std::size_t kStateKeepers = 3;
/// DNS lists the other new Pods of a rollout up to 30 s late. Alertmanager keeps an alert for longer.
constexpr Nanoseconds kStateSoughtFor = std::chrono::seconds(60);
constexpr Nanoseconds kStateCopyKept = std::chrono::minutes(15);
/// An older copy may be left from an earlier ring, and another daemon may have a newer copy.
constexpr Nanoseconds kRecentStateCopy = std::chrono::seconds(30);
constexpr std::size_t kMaxStateCopies = 16;

/// Copies of one node's state have the same clock, so the latest was saved last.
std::optional<rules::SavedState> latest_state_in(const PeerDaemons::Replies& replies) {
  std::optional<rules::SavedState> latest;
  for (const auto& reply : replies) {
    if (!reply || reply->status != 200 || reply->body.empty()) continue;
    auto state = rules::decode_state(reply->body);
    if (state && (!latest || state->at > latest->at)) latest = std::move(*state);
  }
  return latest;
}

bool is_recent_copy(const rules::SavedState& state) {
  return state.boot_id == boot_id() &&
         std::chrono::milliseconds(boot_time() - state.boot_time) <= kRecentStateCopy;
}

/// Whether this daemon would raise the alert too, although another daemon did.
bool is_same_on_all_daemons(const rules::ActiveAlert& alert) {
  if (!alert.labels.get("instance").empty()) return false;
  if (alert.target.empty())
    return alert.labels.get("cause") == "host_unreachable" && alert.labels.get("host") != node_name();
  return alert.system != "host" && alert.system != "nodes";
}

}  // namespace

Task<void> StateCopies::run() {
  if (node_name().empty()) co_return;
  recovery_ends_ = parts_.clock->steady() + kStateSoughtFor;
  while (true) {
    const auto had_state = parts_.rules->runner().had_state();
    if (had_state == true) has_recovered_ = true;
    if (had_state && !has_recovered_) co_await recover();
    co_await copy_from_peers();
    const auto now = parts_.clock->steady();
    const bool slept = co_await async::sleep_until(had_state ? next_tick(now, kStateCopiedEvery)
                                                             : now + std::chrono::milliseconds(200));
    if (!slept) co_return;
  }
}

Task<void> StateCopies::recover() {
  const bool is_last_attempt = parts_.clock->steady() >= recovery_ends_;
  auto state = co_await find_own_state(is_last_attempt);
  has_recovered_ = state || is_last_attempt;
  if (!state && !std::exchange(has_queried_nodes_, true)) co_await inherit_from_node_daemons();
  if (!state) co_return;
  log::info("took over the alert state from a peer");
  parts_.rules->inherit(std::move(*state));
}

/// A replica that has moved to another node finds no copy, but the other replicas probe the same targets.
/// Before the first replica started, the daemons on the nodes may have probed them.
Task<void> StateCopies::inherit_from_node_daemons() {
  if (parts_.peers->mesh_api() == parts_.peers->api()) co_return;
  auto daemons = co_await parts_.peers->ring();
  daemons.resize(std::min(daemons.size(), kStateKeepers));
  const auto on_nodes = co_await parts_.peers->node_daemons(kStateKeepers);
  daemons.insert(daemons.end(), on_nodes.begin(), on_nodes.end());
  for (const auto& daemon : daemons) {
    auto state = co_await alerts_of_peer(daemon);
    if (!state) continue;
    for (auto& rule : state->rules)
      std::erase_if(rule.alerts, [](const auto& alert) { return alert.target.empty(); });
    if (std::ranges::all_of(state->rules, [](const auto& rule) { return rule.alerts.empty(); })) continue;
    parts_.rules->inherit(std::move(*state));
    co_return;
  }
}

Task<void> StateCopies::search(std::vector<net::HostPort> daemons, Found* found) {
  auto replies = co_await parts_.peers->get_all(daemons, std::string(kStatePath) + "?node=" + node_name());
  for (std::size_t i = 0; i < daemons.size(); ++i) {
    const auto& reply = replies[i];
    if (!reply || reply->status != 200) continue;
    found->reachable = daemons[i];
    if (reply->body.empty()) without_copy_.insert(daemons[i]);
  }

  auto decoding = async::run(parts_.pool, [all = std::move(replies)] { return latest_state_in(all); });
  auto decoded = co_await std::move(decoding);
  auto state = std::move(decoded).value_or(std::nullopt);
  if (state && (!found->state || state->at > found->state->at)) found->state = std::move(state);
}

Task<std::optional<rules::SavedState>> StateCopies::find_own_state(bool is_last_attempt) {
  // The daemons before this one in the ring keep its state, unless its address has changed.
  auto others = co_await parts_.peers->ring();
  const auto first_keeper =
      others.end() - static_cast<std::ptrdiff_t>(std::min(kStateKeepers, others.size()));
  std::vector<net::HostPort> keepers(first_keeper, others.end());
  others.erase(first_keeper, others.end());

  Found found;
  co_await search(std::move(keepers), &found);
  if (!found.state || !is_recent_copy(*found.state)) {
    if (!is_last_attempt)
      std::erase_if(others, [this](const auto& peer) { return without_copy_.contains(peer); });
    co_await search(std::move(others), &found);
  }
  if (found.state) co_return std::move(found.state);

  if (!found.reachable || !is_last_attempt) co_return std::nullopt;

  // A new node has no copy.
  auto alerts = co_await alerts_of_peer(*found.reachable);
  if (!alerts) co_return std::nullopt;

  const auto& runner = parts_.rules->runner();
  auto filtering =
      async::run(parts_.pool, [all = std::move(*alerts), view = runner.engine().view(), at = runner.now()] {
        return exporting::only_older_than(view.save(at), all);
      });
  auto common = co_await std::move(filtering);
  if (!common) co_return std::nullopt;
  co_return std::move(*common);
}

/// Without a copy, most of a peer's alerts are also this daemon's.
Task<std::optional<rules::SavedState>> StateCopies::alerts_of_peer(net::HostPort daemon) {
  auto reply = co_await parts_.peers->get(daemon, "/api/v1/rules?type=alert");
  if (!reply || reply->status != 200) co_return std::nullopt;

  auto reading = async::run(parts_.pool, [body = std::move(reply->body), now = parts_.clock->wall()] {
    return exporting::read_alerts_of_rules(body, now);
  });
  auto state = co_await std::move(reading);
  if (!state) co_return std::nullopt;
  for (auto& rule : state->rules) std::erase_if(rule.alerts, std::not_fn(is_same_on_all_daemons));
  co_return std::move(*state);
}

Task<void> StateCopies::copy_from_peers() {
  auto daemons = co_await parts_.peers->ring();
  if (daemons.size() > kStateKeepers) daemons.resize(kStateKeepers);
  auto replies = co_await parts_.peers->poll(std::move(daemons), std::string(kStatePath));

  const auto now = parts_.clock->steady();
  std::erase_if(copies_, [now](const auto& copy) { return now - copy.second.fetched > kStateCopyKept; });
  for (auto& reply : replies) {
    if (!reply || reply->status != 200) continue;
    const auto end = reply->body.find('\n');
    const auto node = reply->body.substr(0, end);
    if (end == std::string::npos || !is_node_name(node)) continue;
    reply->body.erase(0, end + 1);
    copies_[node] = {.fetched = now, .state = std::make_shared<const std::string>(std::move(reply->body))};
  }

  while (copies_.size() > kMaxStateCopies)
    copies_.erase(
        std::ranges::min_element(copies_, {}, [](const auto& copy) { return copy.second.fetched; }));
}

net::ServerReply state_reply(std::shared_ptr<const std::string> body) {
  auto out = net::reply(200, "application/octet-stream", "");
  if (body) out.body = std::move(body);
  out.headers.emplace_back("Cache-Control", "no-store");
  return out;
}

Task<net::ServerReply> StateCopies::reply(std::string node) {
  if (!node.empty()) {
    const auto found = copies_.find(node);
    co_return state_reply(found == copies_.end() ? nullptr : found->second.state);
  }

  if (node_name().empty()) co_return net::text_reply(503, "QUORUMWATCH_NODE is not set\n");
  if (!has_recovered_) co_return net::text_reply(503, "the daemon is still looking for its earlier state\n");

  const auto& runner = parts_.rules->runner();
  auto writing =
      async::run(parts_.pool, [view = runner.engine().view(), at = runner.now(), time = boot_time()] {
        auto state = view.save(at);
        state.boot_id = boot_id();
        state.boot_time = time;
        return node_name() + '\n' + rules::encode_state(state);
      });
  auto body = co_await std::move(writing);
  if (!body) co_return net::text_reply(503, "the response timed out: " + body.error().message() + "\n");
  co_return state_reply(std::make_shared<const std::string>(std::move(*body)));
}

}  // namespace qw
