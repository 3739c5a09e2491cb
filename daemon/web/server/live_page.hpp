#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/async/worker.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/web/pages/lists.hpp"
#include "daemon/web/pages/page.hpp"

namespace qw::exporting {

/// The status page and the streams of those who look at it. It is built on a worker, once for all; while
/// somebody looks, once a second and when something happens (more seldom for more than 25 who look), and each
/// is sent the sections that have changed since the last time. A slow reader gets the newest ones later.
/// Lives on the loop.
class LivePage {
 public:
  using Body = std::shared_ptr<const std::string>;
  /// What the page shows besides the store: called on the loop.
  using Source = std::function<status::View()>;
  /// A part of the same, which is cheaper to get.
  using MachinesSource = std::function<MachinesPtr()>;
  static constexpr std::size_t kMostStreams = 256;

  LivePage(store::Store& store, async::WorkerPool& pool, Source source, MachinesSource machines = nullptr);
  ~LivePage();

  /// Keeps the page new while somebody looks, until it is cancelled; spawned once.
  Task<void> run();
  /// Something has changed that should be told before the second is over.
  void hurry();
  /// As run() does each second.
  Task<void> renew();
  /// Adds a sample to the history for the plots. run() does so every 5 seconds, even if no page is open.
  Task<void> sample();

  /// The page at "/". The only error, here and in target(), is a timeout.
  Task<Result<Body>> page(bool compressed);
  /// The page of a target; null: there is none of this name.
  Task<Result<Body>> target(TargetId id, status::TargetQuery query, bool compressed);
  Task<Result<Body>> list(status::ListQuery query, status::StopPredictor predict, bool compressed);
  /// The changes since the page that says `query` ("since=17"); null: there are too many that look.
  Task<std::shared_ptr<net::ServerStream>> open(std::string query);
  /// Ends all streams: who may look has changed.
  void close_streams();
  std::size_t streams() const;
  status::View view();
  /// Null until the first sample.
  std::shared_ptr<const status::History> history() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw::exporting
