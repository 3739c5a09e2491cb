#include "daemon/app/commands/run.hpp"

#include <cstdio>
#include <cstdlib>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/app/app.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/commands/user_state.hpp"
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

Result<std::string> claim_user_state(const std::string& config_file, StorageDirectory& storage) {
  const auto prepared = prepare_user_state(config_file);
  if (!prepared) return std::unexpected(prepared.error());
  const auto& state = *prepared;
  if (const auto claimed = storage.claim(state.path); !claimed) return std::unexpected(claimed.error());
  if (!storage.is_locked()) return fail(ErrorKind::config, "cannot lock " + state.path);
  return state.path;
}

/// Returns the storage directory, or an empty path to run without one. A directory that the user has not
/// asked for never prevents the start.
Result<std::string> claim_storage(const Flags& flags, StorageDirectory& storage) {
  if (!flags.storage_path.empty() || !uses_user_state()) {
    const auto path = state_folder(flags.storage_path);
    if (const auto claimed = storage.claim(path); !claimed) return std::unexpected(claimed.error());
    return path;
  }
  const auto path = claim_user_state(flags.config_file, storage);
  if (path) {
    log::info("using the user's state directory", {{"path", *path}});
  } else {
    log::warning(
        "running without storage, so a restart forgets the alert state and the journal; set --storage.path",
        {{"reason", path.error().message()}});
  }
  return path.value_or("");
}

}  // namespace

int run_command(const Flags& flags) {
  Inputs inputs;
  if (!read_inputs(flags, inputs)) return kBadUsage;
  log::start(flags.log);
  int code = 1;
  StorageDirectory storage;
  if (const auto path = claim_storage(flags, storage); !path) {
    log::error("cannot start", {{"reason", path.error().message()}});
  } else {
    App app({.config_file = flags.config_file,
             .web_config_file = flags.web_config_file,
             .listen = flags.listen,
             .storage_path = *path,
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
