#pragma once
#include <cstddef>
#include <string>
#include <vector>

/// What a server is asked, statement by statement, and the columns of each, in their order.
namespace qw::probes::postgres {

/// Statements, in their order. A second look ends before `senders`.
enum Part : std::size_t { role, log, identity, receiver, senders, slots, commits, parts };

struct RoleColumn {
  enum : std::size_t {
    in_recovery,
    started,
    clock,
    process,
    port,
    user,
    may_read_statistics,
    read_only,
    fed_by_archive,
    apply_delay,
    receiver_timeout,
    status_interval,
    segment_size,
    synchronous_wanted,
    may_replicate,
    may_read_files
  };
};
struct LogColumn {
  enum : std::size_t { in_recovery, segment, written, replayed, paused };
};
struct IdentityColumn {
  enum : std::size_t { system, recovery_timeline, checkpoint_timeline };
};
struct ReceiverColumn {
  enum : std::size_t { status, timeline, sender_host, sender_port, silent_for, slot, application };
};
struct SenderColumn {
  enum : std::size_t { application, address, state, synchronous, replayed, replied, slot, logical };
};
struct SlotColumn {
  enum : std::size_t { name, active, lost, retained };
};
struct CommitColumn {
  enum : std::size_t { process, began };
};

/// More rows than this are not read of senders and slots.
inline constexpr std::size_t kMostRows = 64;

std::vector<std::string> statements(int server_version, bool is_confirmation);

}  // namespace qw::probes::postgres
