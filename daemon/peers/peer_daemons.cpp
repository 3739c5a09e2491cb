#include "daemon/peers/peer_daemons.hpp"

#include <algorithm>
#include <utility>

#include "probes/network/nodes/daemon_addresses.hpp"
#include "probes/network/nodes/peers.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kPeerRequestWithin = std::chrono::seconds(2);
/// Thousands of alerts with long texts.
constexpr std::size_t kLargestPeerReply = 8U << 20U;

}  // namespace

PeerDaemons::PeerDaemons(net::Net& net, const Clock& clock, std::function<probes::PeerApiPtr()> api)
    : net_(&net), clock_(&clock), api_(std::move(api)) {}

bool PeerDaemons::is_configured() const {
  const auto api = api_();
  return api && !api->peers.empty();
}

Task<std::vector<net::HostPort>> PeerDaemons::find() {
  std::vector<net::HostPort> out;
  if (!is_configured()) co_return out;
  const auto listed =
      co_await probes::find_listed_daemons(net_, api_(), clock_->steady() + kPeerRequestWithin);
  if (listed.empty()) co_return out;
  // A dual-stack daemon is listed twice. IPv4 addresses sort first.
  const bool is_ipv4 = listed.begin()->first.is_v4();
  const auto own = probes::own_addresses();
  const auto self = std::ranges::find(own, is_ipv4, &asio::ip::address::is_v4);
  std::ptrdiff_t before_self = 0;
  for (const auto& [address, daemon] : listed) {
    if (address.is_v4() != is_ipv4 || own.contains(address)) continue;
    if (self != own.end() && address < *self) ++before_self;
    out.push_back(daemon);
  }
  std::ranges::rotate(out, out.begin() + before_self);
  co_return out;
}

Task<std::optional<net::HttpReply>> PeerDaemons::get(net::HostPort daemon, std::string path) {
  const auto api = api_();
  net::HttpClient::Options limits;
  limits.max_body = kLargestPeerReply;
  net::HttpClient client(*net_, *clock_, std::move(daemon), api->tls, limits);
  net::HttpRequest request("GET", std::move(path));
  request.headers = api->headers;
  auto reply = co_await client.exchange(std::move(request), clock_->steady() + kPeerRequestWithin);
  if (!reply) co_return std::nullopt;
  co_return std::move(*reply);
}

Task<PeerDaemons::Replies> PeerDaemons::get_all(std::vector<net::HostPort> daemons, std::string path) {
  Replies out;
  std::vector<Task<std::optional<net::HttpReply>>> requests;
  for (const auto& daemon : daemons) {
    requests.push_back(get(daemon, path));
    if (requests.size() < kAtATime && &daemon != &daemons.back()) continue;
    auto replies = co_await async::all(std::exchange(requests, {}));
    std::ranges::move(replies, std::back_inserter(out));
  }
  co_return out;
}

Task<std::optional<net::HttpReply>> PeerDaemons::search(std::string path) {
  auto daemons = co_await find();
  while (!daemons.empty()) {
    const auto rest = daemons.begin() + static_cast<std::ptrdiff_t>(std::min(kAtATime, daemons.size()));
    std::vector<net::HostPort> some(daemons.begin(), rest);
    daemons.erase(daemons.begin(), rest);
    auto replies = co_await get_all(std::move(some), path);
    for (auto& reply : replies) {
      if (reply && reply->status == 200) co_return std::move(reply);
    }
  }
  co_return std::nullopt;
}

}  // namespace qw
