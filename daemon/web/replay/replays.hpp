#pragma once
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "daemon/core/async/slots.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/history/recording/recorder.hpp"
#include "daemon/web/replay/replay_page.hpp"

namespace qw {

/// Replays the daemon's own recording on request.
class Replays {
 public:
  struct Parts {
    const Clock& clock;
    async::WorkerPool& disk;
    recording::Recorder& recorder;
    std::string directory;  ///< the storage directory; empty: nothing is recorded
  };
  explicit Replays(Parts parts) : parts_(std::move(parts)) {}

  /// Aborts a running replay.
  void stop() { stop_.request_stop(); }
  /// /replay/NAME. A replay takes seconds, so the page is cached, and a long one shows its progress with
  /// status 202. `threshold` is the reader's text, or empty.
  Task<net::ServerReply> page(std::string alert, std::string threshold, std::vector<rules::RuleGroup> groups,
                              rules::GroupSettings settings, replay::Tunings tunings);

 private:
  struct Page {
    std::string html;
    SteadyTime fresh_until;
  };
  using Key = std::pair<std::string, std::optional<double>>;  ///< the alert and the threshold
  /// A worker writes it, and continues after the request has returned.
  struct Running {
    Key key;
    SteadyTime began;
    std::atomic<bool> has_started = false, is_done = false;
    std::atomic<WallTime> reached = WallTime();
    Result<std::string> html;  ///< the worker's until `is_done`
  };

  void forget_stale(const std::vector<rules::RuleGroup>& groups, const replay::Tunings& tunings);
  /// Caches the page of a replay that is done. Returns its error.
  Result<void> collect();

  Parts parts_;
  std::stop_source stop_;
  std::shared_ptr<async::Slots> replaying_ = std::make_shared<async::Slots>(1);  ///< one replay at a time
  std::shared_ptr<Running> running_;
  std::map<Key, Page> pages_;
  std::vector<std::uint64_t> fingerprints_;  ///< of the rules that the cached pages used
  replay::Tunings tunings_;                  ///< that the cached pages used
};

}  // namespace qw
