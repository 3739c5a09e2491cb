#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/async/worker.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/web/api/query_api.hpp"
#include "daemon/web/metrics/page.hpp"
#include "daemon/web/metrics/self_metrics.hpp"
#include "daemon/web/pages/lists.hpp"

namespace qw::exporting {

/// Basic-auth users as exporter-toolkit's web configuration file has them: name and bcrypt hash.
struct BasicAuthUser {
  std::string name;
  std::string bcrypt;
  bool operator==(const BasicAuthUser&) const = default;
};

/// The pages that are built from the store: for Prometheus, for scripts and for people; and who may see them.
class Site {
 public:
  struct Sources {
    /// Called before each page, to renew the daemon's snapshot. May be null.
    std::function<void()> refresh = nullptr;
    /// What the status page shows besides the store. Null: nothing.
    std::function<status::View()> view = nullptr;
    /// For the history, which is sampled without a view. May be null.
    std::function<MachinesPtr()> machines = nullptr;
  };
  /// `index` is the one of the rules, for the queries.
  Site(store::Store& store, promql::StoreIndex& index, SelfMetrics& self, async::WorkerPool& pool,
       Sources sources);
  ~Site();
  /// Who looks at the status page has to say again who he is, if that has changed.
  void set_users(std::vector<BasicAuthUser> users);
  /// Whether ALERTS and ALERTS_FOR_STATE are on /metrics. A Prometheus that evaluates the same rules writes
  /// series of the same names and labels itself, and one series cannot have two writers.
  void show_alerts(bool shown);
  /// For `metrics: essential`.
  void export_essential_only(bool essential_only);
  /// Nothing where the request has a user's password, or there are no users.
  Task<std::optional<net::ServerReply>> refuse(const net::ServerRequest& request);

  /// /metrics, in the format that is asked for.
  Task<net::ServerReply> metrics(net::ServerRequest request);
  /// /api/v1/targets
  Task<net::ServerReply> targets(net::ServerRequest request);
  QueryApi& queries();

  Task<net::ServerReply> status_page(net::ServerRequest request);
  /// /target/SYSTEM/NAME
  Task<net::ServerReply> target_page(net::ServerRequest request);
  /// /clusters, /hosts, /alerts and /search
  Task<net::ServerReply> list_page(status::List list, net::ServerRequest request,
                                   status::StopPredictor predict = {});
  /// Everything that the pages show now.
  status::View view();
  /// The data of the status page's plots; null until the first sample.
  std::shared_ptr<const status::History> history() const;
  /// What changes on the status page, as a stream.
  Task<net::ServerReply> events(net::ServerRequest request);
  /// Keeps the status page new while somebody looks, until it is cancelled; spawned once.
  Task<void> keep_page_live();
  /// What has just changed should be on it before the second is over.
  void hurry_page();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

/// What belongs to the status page and is asked for under an address that changes with it.
net::ServerReply asset(std::string_view text, std::string_view type);

/// An HTML page that browsers must not cache.
net::ServerReply page_reply(unsigned code, std::string html);

/// 503, for a request whose job on a worker has timed out.
net::ServerReply timeout_reply(const Error& error);

using TextSink = std::function<void(std::string_view)>;

/// The last round of every target as JSON: facts, samples and the reason of each failure. Epochs, positions
/// and identifiers are strings, since a double could not carry them.
void write_targets_json(const store::Snapshot& snapshot, WallTime now_wall, SteadyTime now,
                        const TextSink& sink);
/// The same for one round; what `quorumwatch once --output=json` prints. `verdict` is JSON, or empty.
std::string round_json(const Round& round, std::string_view verdict = {});

}  // namespace qw::exporting
