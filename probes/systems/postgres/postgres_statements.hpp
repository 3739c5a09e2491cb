#pragma once
#include <cstddef>
#include <string>
#include <vector>

/// The statements of a poll, and the columns of their results in order.
namespace qw::probes::postgres {

/// The statements in order. A confirmation ends before `senders`, and `subscription_errors` may be omitted.
enum Part : std::size_t {
  role,
  log,
  identity,
  receiver,
  senders,
  slots,
  commits,
  flush,
  activity,
  subscriptions,
  subscription_errors,
  parts
};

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
    may_read_files,
    synchronous_commit,
    sender_timeout
  };
};
struct LogColumn {
  enum : std::size_t { in_recovery, segment, written, replayed, paused };
};
struct IdentityColumn {
  enum : std::size_t { system, recovery_timeline, checkpoint_timeline };
};
struct ReceiverColumn {
  enum : std::size_t {
    status,
    timeline,
    sender_host,
    sender_port,
    silent_for,
    slot,
    application,
    sender_end
  };
};
struct SenderColumn {
  enum : std::size_t {
    application,
    address,
    state,
    synchronous,
    replayed,
    replied,
    slot,
    logical,
    sync_state,
    flushed
  };
};
struct SlotColumn {
  enum : std::size_t {
    name,
    active,
    lost,
    retained,
    confirmed,
    logical,
    reason,
    standby_slots,
    waits_for_standby
  };
};
struct CommitColumn {
  enum : std::size_t { process, began };
};
struct FlushColumn {
  enum : std::size_t { flushed, received, aborted };
};
struct ActivityColumn {
  enum : std::size_t {
    checkpointer_started,
    wal_waiters,
    data_waiters,
    oldest_data_waits,
    xids_exhausted,
    multixacts_exhausted,
    write_transactions,
    changed_rows,
    sessions,
    idle_clients,
    write_checks,
    cluster_name,
    xid_age,
    multixact_age,
    connections,
    connection_limit,
    databases,
    autovacuum,
    fullest_database,
    full_role
  };
};
struct SubscriptionColumn {
  enum : std::size_t { exist, stopped };
};

/// The limit on the rows that are read of senders and slots.
inline constexpr std::size_t kMaxRows = 64;

/// The queries for the state of subscriptions are costly to plan, so a server that has none is spared them.
std::vector<std::string> statements(int server_version, bool is_confirmation, bool has_subscriptions = true);

/// Selects the position at which the oldest segment in pg_wal begins.
std::string oldest_wal_statement();

}  // namespace qw::probes::postgres
