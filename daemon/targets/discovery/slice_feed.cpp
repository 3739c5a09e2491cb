#include "daemon/targets/discovery/slice_feed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "daemon/core/base/log.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/random.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::members {
namespace {

/// DepartedPeers must wait for longer than this.
constexpr Nanoseconds kSlicePollInterval = std::chrono::seconds(45);
constexpr Nanoseconds kShortSliceInterval = std::chrono::seconds(15);
constexpr Nanoseconds kSliceListingInterval = std::chrono::minutes(10);
constexpr Nanoseconds kSliceTimeout = std::chrono::seconds(5);
constexpr int kSlicesSearchedAtStart = 4;
/// One DNS response can list the Pods of this many slices.
constexpr std::size_t kSlicesInDns = 9;
constexpr std::string_view kOnlyMetadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

std::size_t count_endpoints(const SliceList& list) {
  return list.ports.empty() ? 0 : list.ports.begin()->second.size();
}

}  // namespace

SliceFeed::SliceFeed(Tools tools, const std::string& service, bool reads_all)
    : tools_(std::move(tools)), service_(service), reads_all_(reads_all) {
  source_.selector = "kubernetes.io/service-name=" + service.substr(0, service.find('.'));
  source_.namespace_name = service.substr(service.find('.') + 1);
  tools_.resolver.set_service_source([this](std::string_view name) { return answer(name); });
}

std::optional<Result<std::vector<net::Service>>> SliceFeed::answer(std::string_view name) const {
  const auto port_end = name.find("." + service_ + ".svc");
  if (port_end == std::string_view::npos) return std::nullopt;
  // An upgrade to DNS discovery deletes the Role first, and then replaces all known Pods.
  const bool has_lost_role =
      failure_ && failure_->failure.reason == reason::kPermission && !known_.ports.empty();
  if (has_lost_role && std::max(slices_.size(), known_.names.size()) <= kSlicesInDns) return std::nullopt;
  const auto found = known_.ports.find(name.substr(0, port_end));
  if (found != known_.ports.end() && !found->second.empty()) return found->second;
  return fail(ErrorKind::unreachable,
              failure_ ? failure_->failure.text : "the Service has no endpoints with this port");
}

Standing SliceFeed::standing() const {
  Standing out{.id = {.system = "nodes", .name = service_}, .failed = failure_.has_value()};
  out.found = count_endpoints(known_);
  if (failure_) out.reasons.insert(failure_->failure.reason);
  return out;
}

Task<void> SliceFeed::run() {
  while (true) {
    // The few daemons that read all slices poll more often, because the mesh reuses a long list.
    const bool is_urgent = reads_all_ || known_.ports.empty() || (!failure_ && !has_searched_);
    auto pause = is_urgent ? kShortSliceInterval : kSlicePollInterval;
    // Daemons that started together must not keep polling together.
    pause -= std::chrono::milliseconds(random_number() % 5000);
    if (failure_) pause = std::max(pause, failure_->retry_after);
    const bool slept = co_await async::sleep_until(tools_.clock.steady() + pause);
    if (!slept) co_return;
    co_await poll();
  }
}

Task<void> SliceFeed::poll() {
  auto list = co_await read();
  if (list) {
    known_ = std::move(*list);
    failure_.reset();
    co_return;
  }
  if (!failure_ || failure_->failure != list.error().failure)
    log::warning("peer discovery through the Kubernetes API failed", {{"reason", list.error().failure.text}});
  failure_ = list.error();
}

Task<ApiResult<SliceList>> SliceFeed::read() {
  const auto login = co_await log_in(tools_, source_);
  if (!login) co_return std::unexpected(login.error());
  const auto executor = co_await asio::this_coro::executor;
  ApiClient api(executor, tools_, source_, *login, "list on endpointslices");
  auto reading = reads_all_ ? fetch(api, "") : read_own_slice(api);
  auto list = co_await std::move(reading);
  // During the search, a candidate takes the place of the second request.
  if (!list || slices_.size() < 2 || !candidates_.empty()) co_return list;

  const auto after = slices_.upper_bound(own_slice_);
  const std::string next_slice = after != slices_.end() ? *after : *slices_.begin();
  const auto next = co_await fetch(api, next_slice);
  if (!next) co_return next;
  if (next->names.empty()) next_listing_ = SteadyTime::min();
  list->add_endpoints(*next);
  co_return list;
}

/// The API cannot select a slice by its endpoints. A new Pod is usually in a slice that has changed recently;
/// otherwise each later poll tries one more slice.
Task<ApiResult<SliceList>> SliceFeed::read_own_slice(ApiClient& api) {
  // A search in the first poll would miss this Pod, whose address the kubelet has not published yet.
  const bool is_first = own_slice_.empty();
  if (tools_.clock.steady() >= next_listing_) {
    auto listed = co_await fetch(api, std::string(), /*only_names=*/true);
    if (!listed || listed->names.empty()) co_return listed;
    const auto& names = listed->names;
    slices_ = std::set<std::string>(names.begin(), names.end());
    // The hash spreads the searching daemons over all slices, so that all nodes are still probed.
    if (!slices_.contains(own_slice_)) own_slice_ = names[stable_hash(node_name()) % names.size()];
    if (!is_first && candidates_.empty()) candidates_ = names;
    if (!is_first) next_listing_ = tools_.clock.steady() + kSliceListingInterval;
  }

  auto own = co_await fetch(api, own_slice_);
  if (!own || is_first) co_return own;
  if (own->names.empty()) next_listing_ = SteadyTime::min();
  const int attempts = std::exchange(has_searched_, true) ? 1 : kSlicesSearchedAtStart;
  for (int i = 0; i < attempts && !candidates_.empty() && !own->has_node(node_name()); ++i) {
    auto candidate = co_await fetch(api, candidates_.back());
    if (!candidate) co_return candidate;
    // A nearly empty slice has too few peers.
    if (candidate->has_node(node_name()) || count_endpoints(*candidate) > 10 * count_endpoints(*own)) {
      own_slice_ = candidates_.back();
      own = std::move(candidate);
    }
    candidates_.pop_back();
  }
  if (own->has_node(node_name())) candidates_.clear();
  co_return own;
}

Task<ApiResult<SliceList>> SliceFeed::fetch(ApiClient& api, std::string slice, bool only_names) {
  // With resourceVersion=0, the API server responds from its cache and does not read etcd.
  auto path =
      fmt::format("/apis/discovery.k8s.io/v1/namespaces/{}/endpointslices?resourceVersion=0&labelSelector={}",
                  source_.namespace_name, net::encode_part(source_.selector));
  if (!slice.empty()) path += "&fieldSelector=metadata.name%3D" + slice;
  const std::string_view accept = only_names ? kOnlyMetadata : "application/json";
  auto body = co_await api.get(std::move(path), accept, tools_.clock.steady() + kSliceTimeout);
  if (!body) co_return std::unexpected(body.error());
  auto parse = [text = std::move(*body)] { return parse_slice_list(text); };
  auto parsed = co_await async::run(&tools_.pool, std::move(parse));
  if (!parsed) co_return std::unexpected(api.failure(parsed.error()));
  co_return std::move(*parsed);
}

}  // namespace qw::members
