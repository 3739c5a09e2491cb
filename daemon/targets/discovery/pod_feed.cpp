#include "daemon/targets/discovery/pod_feed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "daemon/core/base/backoff.hpp"
#include "daemon/core/base/random.hpp"

namespace qw::members {
namespace {

constexpr Nanoseconds kListTimeout = std::chrono::seconds(60);
constexpr Nanoseconds kShortestDiscoveryPause = std::chrono::seconds(1);
constexpr Nanoseconds kLongestDiscoveryPause = std::chrono::seconds(30);

/// Up to a quarter more, so that the daemons of all nodes do not retry at the same time.
Nanoseconds with_jitter(Nanoseconds pause) {
  return pause + pause / 1024 * static_cast<std::int64_t>(random_number() % 256);
}

}  // namespace

std::optional<Failure> PodFeed::failure(SteadyTime now) const {
  return is_working(now) ? std::nullopt : failure_;
}

Task<bool> PodFeed::start(std::shared_ptr<PodFeed> self, Tools tools, SteadyTime deadline) {
  const auto login = co_await log_in(tools, self->source_);
  if (!login) {
    self->note_failure(login.error());
    co_return false;
  }
  const auto listed = co_await self->list(tools, *login, deadline);
  if (!listed) self->note_failure(listed.error());
  co_return listed.has_value();
}

Task<void> PodFeed::run(std::shared_ptr<PodFeed> self, Tools tools, std::function<void()> changed) {
  bool just_expired = false;
  while (true) {
    const bool awake = co_await async::sleep_until(tools.clock.steady() + std::exchange(self->pause_, {}));
    if (!awake) co_return;
    const auto ended = co_await self->follow(tools, changed);
    const bool worked = self->is_working(tools.clock.steady());
    self->watching_since_.reset();
    if (worked) {
      self->failure_.reset();
      self->backoff_ = {};
      just_expired = false;
    }
    // Proxies cut idle connections. If the server is gone, the next connection shows it.
    if (worked && (ended || (!ended.error().expired && ended.error().failure.reason == reason::kUnavailable)))
      continue;
    if (!ended && ended.error().expired && !std::exchange(just_expired, true)) {
      self->resource_version_.clear();
      continue;
    }
    const ApiFailure too_short{
        .failure = {
            .text = fmt::format("Pods in namespace {}: the API server or a proxy ends each watch at once",
                                self->source_.namespace_name),
            .reason = reason::kUnavailable}};
    self->note_failure(ended ? too_short : ended.error());
    changed();
  }
}

/// A server that returns from an outage may have been restored from a backup, and would then accept the old
/// resource version without ever sending an event. So every failure is followed by a list.
void PodFeed::note_failure(const ApiFailure& failure) {
  failure_ = failure.failure;
  resource_version_.clear();
  backoff_ = doubled(backoff_, kShortestDiscoveryPause, kLongestDiscoveryPause);
  pause_ = with_jitter(std::max(backoff_, failure.retry_after));
}

Task<ApiResult<void>> PodFeed::list(const Tools& tools, const ApiLogin& login, SteadyTime deadline) {
  auto listed = co_await list_pods(tools, source_, login, deadline);
  if (!listed) co_return std::unexpected(listed.error());
  pods_.replace(listed->pods, tools.clock.wall());
  resource_version_ = std::move(listed->resource_version);
  co_return ApiResult<void>();
}

Task<ApiResult<void>> PodFeed::follow(const Tools& tools, const std::function<void()>& changed) {
  const auto login = co_await log_in(tools, source_);
  if (!login) co_return std::unexpected(login.error());
  if (resource_version_.empty()) {
    const auto listed = co_await list(tools, *login, tools.clock.steady() + kListTimeout);
    if (!listed) co_return listed;
    changed();
  }
  const WatchHandlers handlers{.accepted = [&] { watching_since_ = tools.clock.steady(); },
                               .event =
                                   [&](const wire::PodEvent& event) {
                                     const auto before = pods_.revision();
                                     auto applied = apply(event, tools.clock.wall());
                                     if (pods_.revision() != before) changed();
                                     return applied;
                                   }};
  const auto ended = co_await watch_pods(tools, source_, *login, resource_version_, handlers);
  co_return ended;
}

ApiResult<void> PodFeed::apply(const wire::PodEvent& event, WallTime now) {
  resource_version_ = event.resource_version;
  if (event.type == wire::PodEvent::Type::deleted) pods_.erase(event.pod.name, now);
  if (event.type != wire::PodEvent::Type::changed) return {};
  pods_.put(event.pod, now);
  if (pods_.size() <= kMaxPods) return {};
  pods_.erase(event.pod.name, now);
  return std::unexpected(too_many_pods(source_));
}

}  // namespace qw::members
