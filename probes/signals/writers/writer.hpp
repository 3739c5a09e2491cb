#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "daemon/core/model/writer_facts.hpp"
#include "probes/signals/writers/transactions.hpp"

namespace qw::signals {

/// One server: its last report, and the evidence that only a sequence of reports gives.
struct Writer {
  WriterState state;
  /// Of a server that replicates from a member, its channels from other sources. They are not in `state`.
  std::vector<ReplicationChannel> foreign_channels;
  Transactions transactions;

  bool promoted = false;           ///< was made writable while it did not replicate
  bool opened = false;             ///< was made writable, and has received nothing since
  bool was_replica = false;        ///< has had a source since it was last the leader
  bool writes_as_replica = false;  ///< has logged its own transactions while it replicated
  bool just_wrote = false;         ///< has logged its own transactions since the previous probe
  std::uint64_t own = 0;           ///< grows with each of its own transactions
  std::uint64_t baseline = 0;      ///< `own` at the first probe, or when it was last read-only or replicating
  std::uint64_t received = 0;      ///< grows with each transaction from its source
  /// Since then its source has had transactions that this server does not know about.
  std::optional<SteadyTime> starved_since;

  // Set by Topology.
  bool leads = false;
  bool established = false;  ///< leads by evidence, not only for lack of a better candidate
  bool imports = false;      ///< leads, and also replicates from a server outside the target

  void update(WriterState next, std::vector<ReplicationChannel> foreign);

  SteadyTime observed_at() const { return state.asked.sent; }
  bool has_source() const { return !state.channels.empty(); }
  bool is_following() const;
  /// Has GTIDs and no transaction at all, like a server that was just installed.
  bool is_blank() const { return state.transactions_known && transactions.empty(); }
};

}  // namespace qw::signals
