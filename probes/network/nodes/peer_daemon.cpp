#include "probes/network/nodes/peer_daemon.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/observation_text.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// A restart must not start the pause.
constexpr unsigned kPeerFailuresBeforePause = 6;
constexpr Nanoseconds kPeerFetchPause = std::chrono::minutes(1);

}  // namespace

PeerDaemon::PeerDaemon(net::Net& net, const Clock& clock, std::string member, const net::HostPort& to,
                       PeerApiPtr api)
    : clock_(&clock), member_(std::move(member)), client_(net, clock, std::move(api), to, kMaxSharedBytes) {}

Task<Result<Observations>> PeerDaemon::request(SteadyTime deadline) {
  const auto reply = co_await client_.get(kObservationsPath, deadline);
  is_rejected_ = reply && (reply->status == 401 || reply->status == 403);
  if (!reply) co_return std::unexpected(reply.error());
  if (reply->status != 200) {
    // A server error may pass, but a missing route or a wrong login lasts.
    co_return fail(reply->status >= 500 ? ErrorKind::protocol : ErrorKind::rejected,
                   fmt::format("HTTP status {}", reply->status));
  }
  co_return parse_observations(reply->body, host_of(member_),
                               {.sent = reply->sent, .received = reply->received});
}

Task<bool> PeerDaemon::fetch(Facts* into, SteadyTime deadline) {
  if (clock_->steady() >= next_) {
    auto observations = co_await request(deadline);
    if (observations) {
      failures_ = 0;
      has_shared_ = true;
      std::ranges::move(*observations, std::back_inserter(into->observations));
      co_return true;
    }
    const auto kind = observations.error().kind();
    // A lossy path causes timeouts, and is when the peer's observations are needed.
    if (kind != ErrorKind::timeout || !has_shared_) ++failures_;
    if (failures_ >= kPeerFailuresBeforePause || kind == ErrorKind::rejected)
      next_ = clock_->steady() + kPeerFetchPause;
  }
  if (is_rejected_) {
    into->warnings.push_back(hint(
        !client_.has_login()
            ? "the daemon on this node requires a login to share its observations: set peers, username and "
              "password_file in placement, or set peer_observations to false"
            : "the daemon on this node rejected the login for its observations: check placement.username "
              "and placement.password_file",
        member_));
  }
  co_return false;
}

}  // namespace qw::probes
