#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/app/inputs.hpp"
#include "daemon/core/net/address.hpp"

namespace qw {

/// The daemon's command-line options.
struct AppOptions {
  std::string config_file;                 ///< empty: monitor only this host
  std::string web_config_file;             ///< empty: none
  std::vector<net::HostPort> listen;       ///< never empty
  std::string storage_path;                ///< empty: $STATE_DIRECTORY, or nowhere
  std::optional<bool> after_failure = {};  ///< whether the previous process failed; empty: unknown
  bool reloads_over_http = true;
  std::string peer_service = {};  ///< NAME.NAMESPACE; empty: peers come from DNS
  bool reads_all_slices = false;
};

/// The daemon: the composition root. It owns all components and stops them in order.
class App {
 public:
  /// `inputs`: the validated contents of the files in `options`.
  App(const AppOptions& options, Inputs inputs);
  /// If a worker or a probe round is still busy, exits the process with the code that run() returned.
  ~App();
  App(const App&) = delete;
  App& operator=(const App&) = delete;

  /// Runs until a signal or a bug stops the daemon. Returns the exit code.
  int run();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw
