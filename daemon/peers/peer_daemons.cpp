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
  mesh_api_ = api_;
  if (options.node_daemons.empty()) return {};

  auto of_nodes = std::make_shared<probes::PeerApi>(*api_);
  of_nodes->peers = options.node_daemons;
  of_nodes->lists_node_daemons = true;
  mesh_api_ = std::move(of_nodes);
  return {};
}

Task<PeerDaemons::DirectoryPtr> PeerDaemons::directory() {
  if (directory_ && directory_->api == api_ && clock_->steady() < expires_) co_return directory_;
  auto found = co_await probes::PeerDirectory::find(net_, api_, clock_->steady() + kPeerRequestWithin);
  expires_ = clock_->steady() + probes::list_lifetime(found.peers.size());
  ring_ = found.ring(self_, probes::own_addresses());
  if (ring_.size() > kMaxRequests)
    ring_.erase(ring_.begin() + (kMaxRequests / 2), ring_.end() - (kMaxRequests / 2));
  directory_ = std::make_shared<const probes::PeerDirectory>(std::move(found));
  co_return directory_;
}

Task<std::vector<net::HostPort>> PeerDaemons::ring() {
  if (!is_configured()) co_return std::vector<net::HostPort>();
  co_await directory();
  co_return ring_;
}

Task<std::vector<net::HostPort>> PeerDaemons::node_daemons(std::size_t most) const {
  if (mesh_api_ == api_) co_return std::vector<net::HostPort>();
  const auto found =
      co_await probes::PeerDirectory::find(net_, mesh_api_, clock_->steady() + kPeerRequestWithin);
  auto daemons = found.ring("", {});
  daemons.resize(std::min(daemons.size(), most));
  co_return daemons;
}

PeerDaemons::ClientPtr PeerDaemons::connect(const net::HostPort& daemon) const {
  return std::make_shared<probes::PeerClient>(*net_, *clock_, api_, daemon, kMaxPeerReplyBytes);
}

Task<std::optional<net::HttpReply>> PeerDaemons::request(ClientPtr client, std::string path) const {
  auto reply = co_await client->get(path, clock_->steady() + kPeerRequestWithin);
  if (!reply) co_return std::nullopt;
  co_return std::move(*reply);
}

Task<std::optional<net::HttpReply>> PeerDaemons::get(const net::HostPort& daemon, std::string path) {
  return request(connect(daemon), std::move(path));
}

Task<PeerDaemons::Replies> PeerDaemons::get_all(std::vector<net::HostPort> daemons, std::string path) {
  std::vector<Task<std::optional<net::HttpReply>>> requests;
  requests.reserve(daemons.size());
  for (const auto& daemon : daemons) requests.push_back(get(daemon, path));
  auto replies = co_await async::all(std::move(requests));
  co_return replies;
}

Task<PeerDaemons::Replies> PeerDaemons::poll(std::vector<net::HostPort> daemons, std::string path) {
  auto before = std::exchange(polled_, {});
  std::vector<Task<std::optional<net::HttpReply>>> requests;
  for (const auto& daemon : daemons) {
    auto& client = polled_[daemon] = std::exchange(before[daemon], nullptr);
    if (!client || !client->is_for(api_, daemon)) client = connect(daemon);
    requests.push_back(request(client, path));
  }
  auto replies = co_await async::all(std::move(requests));
  co_return replies;
}

Task<std::optional<net::HttpReply>> PeerDaemons::search(std::string path) {
  auto daemons = co_await ring();
  const auto on_nodes = co_await node_daemons(kMaxRequests);
  daemons.insert(daemons.end(), on_nodes.begin(), on_nodes.end());
  auto replies = co_await get_all(std::move(daemons), std::move(path));
  for (auto& reply : replies) {
    if (reply && reply->status == 200) co_return std::move(reply);
  }
  co_return std::nullopt;
}

}  // namespace qw
