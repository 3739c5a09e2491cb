#include "daemon/peers/peer_daemons.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/probe.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kPeerRequestWithin = std::chrono::seconds(2);
/// Thousands of alerts with long texts.
constexpr std::size_t kMaxPeerReplyBytes = 8U << 20U;

}  // namespace

Result<probes::PeerApiPtr> make_peer_api(const config::PlacementOptions& options) {
  for (const auto& text : options.peers) {
    if (const auto entry = probes::PeerEntry::parse(text); !entry)
      return std::unexpected(entry.error().within("placement.peers: '" + sanitize(text, 80) + "'"));
  }

  probes::PeerApi api{.port = static_cast<std::uint16_t>(options.port), .peers = options.peers};
  if (options.tls.enabled) {
    auto tls = probes::ProbeContext::tls(options.tls);
    if (!tls) return std::unexpected(tls.error().within("placement"));
    api.tls = std::move(*tls);
  }
  if (!options.username.empty())
    api.headers.emplace_back("Authorization",
                             net::basic_login(options.username, options.password.value.reveal()));
  return std::make_shared<const probes::PeerApi>(std::move(api));
}

Result<void> PeerDaemons::configure(const config::PlacementOptions& options) {
  auto api = make_peer_api(options);
  if (!api) return std::unexpected(api.error());
  api_ = std::move(*api);
  self_ = options.self;
  return {};
}

Task<probes::PeerDirectory> PeerDaemons::directory() const {
  return probes::PeerDirectory::find(net_, api_, clock_->steady() + kPeerRequestWithin);
}

Task<std::vector<net::HostPort>> PeerDaemons::ring() const {
  if (!is_configured()) co_return std::vector<net::HostPort>();
  const auto listed = co_await directory();
  co_return listed.ring(self_, probes::own_addresses());
}

Task<std::optional<net::HttpReply>> PeerDaemons::get(net::HostPort daemon, std::string path) {
  probes::PeerClient client(*net_, *clock_, api_, std::move(daemon), kMaxPeerReplyBytes);
  auto reply = co_await client.get(path, clock_->steady() + kPeerRequestWithin);
  if (!reply) co_return std::nullopt;
  co_return std::move(*reply);
}

Task<PeerDaemons::Replies> PeerDaemons::get_all(std::vector<net::HostPort> daemons, std::string path) {
  Replies out;
  std::vector<Task<std::optional<net::HttpReply>>> requests;
  for (const auto& daemon : daemons) {
    requests.push_back(get(daemon, path));
    if (requests.size() < kMaxRequests && &daemon != &daemons.back()) continue;
    auto replies = co_await async::all(std::exchange(requests, {}));
    std::ranges::move(replies, std::back_inserter(out));
  }
  co_return out;
}

Task<std::optional<net::HttpReply>> PeerDaemons::search(std::string path) {
  auto daemons = co_await ring();
  while (!daemons.empty()) {
    const auto rest = daemons.begin() + static_cast<std::ptrdiff_t>(std::min(kMaxRequests, daemons.size()));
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
