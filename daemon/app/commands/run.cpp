#include "daemon/app/commands/run.hpp"

#include <cstdio>
#include <cstdlib>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/app/app.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/storage_directory.hpp"
#include "daemon/core/base/log.hpp"
#include "probes/probe.hpp"

namespace qw {
namespace {

/// A thread that is blocked on a dead broker could use static objects after their destruction, so in that
/// case nothing is destroyed.
void leave_if_threads_hang(int code) {
  constexpr auto kPatience = std::chrono::seconds(3);
  for (const auto* kind : probes::probe_kinds()) {
    if (!kind->threads_ended || kind->threads_ended(kPatience)) continue;
    std::fflush(nullptr);
    std::quick_exit(code);
  }
}

}  // namespace

int run_command(const Flags& flags) {
  Inputs inputs;
  if (!read_inputs(flags, inputs)) return kBadUsage;
  log::start(flags.log);
  int code = 1;
  StorageDirectory storage;
  if (const auto claimed = storage.claim(state_folder(flags.storage_path)); !claimed) {
    log::error("cannot start", {{"reason", claimed.error().message()}});
  } else {
    App app({.config_file = flags.config_file,
             .web_config_file = flags.web_config_file,
             .listen = flags.listen,
             .storage_path = flags.storage_path,
             .after_failure = storage.was_left_in_disorder(),
             .reloads_over_http = flags.reloads_over_http,
             .peer_service = flags.peer_service,
             .reads_all_slices = flags.reads_all_slices},
            std::move(inputs));
    code = app.run();
    if (code == 0) storage.leave();
  }
  log::stop();
  leave_if_threads_hang(code);
  return code;
}

}  // namespace qw
