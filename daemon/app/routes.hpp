#pragma once
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/app/configuration.hpp"
#include "daemon/app/reloads.hpp"
#include "daemon/app/watched_targets.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/peers/state_copies.hpp"
#include "daemon/web/replay/replays.hpp"
#include "daemon/web/server/alert_handlers.hpp"
#include "daemon/web/server/site.hpp"

namespace qw {

inline constexpr std::size_t kMaxStopChecks = 32;

/// The components that serve HTTP requests.
struct Responders {
  const Clock& clock;
  async::WorkerPool& pool;
  const Configuration& configuration;
  exporting::Site& site;
  RuleService& rules;
  exporting::AlertHandlers& alerts;
  WatchedTargets& targets;
  Chronicle& chronicle;
  Replays& replays;
  Reloads& reloads;
  PeerDaemons& peers;
  StateCopies& state_copies;
  std::function<bool()> ready;
  bool reloads_over_http = true;
  /// One at a time, because each search reaches all daemons.
  std::shared_ptr<async::Slots> peer_searches = std::make_shared<async::Slots>(1);
  std::shared_ptr<async::Slots> stop_checks = std::make_shared<async::Slots>(kMaxStopChecks);
};

struct Route {
  std::string_view path;     ///< a word in capitals stands for any text: "/runbooks/NAME"
  std::string_view methods;  ///< as in the Allow header
  std::string_view what;     ///< the description in the reference
  Task<net::ServerReply> (*answer)(Responders& by, net::ServerRequest request);
};

/// "/quorumwatch" for "https://example.org/quorumwatch", decoded. Empty if the URL has no path.
std::string path_prefix_of(std::string_view url);

/// All routes, in the order of the reference.
std::span<const Route> routes();
/// Null if no route serves `path`.
const Route* find_route(std::string_view path);

/// The route's response, or 401 without valid credentials, 403 for a request from a foreign site, 404 for an
/// unknown path and 405 for another method.
Task<net::ServerReply> answer(Responders& by, net::ServerRequest request);

/// The routes as a page of Markdown.
std::string print_routes();

}  // namespace qw
