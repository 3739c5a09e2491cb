#pragma once
#include <cstdint>
#include <optional>

#include "daemon/core/model/facts.hpp"

namespace qw::probes {

/// Keeps the packets that the daemon at either end of a path has dropped out of the path's losses. Sockets
/// are shared, so each drop may account for one loss on every path through the socket. Pure.
class OwnDrops {
 public:
  void add(std::uint32_t drops) { drops_ += drops; }
  /// The counter in a reply of the reflector.
  void observe_reflector(std::uint32_t count);
  /// Moves losses of this train from `sent` to `disturbed`. Drops at the end of an earlier train become known
  /// only now, and are withdrawn like late replies.
  void discount(PacketTrain& train);

 private:
  std::optional<std::uint32_t> reflector_;
  std::uint64_t drops_ = 0;                         ///< since the last train
  std::uint64_t unexplained_ = 0, discounted_ = 0;  ///< losses from the last train with a reply onwards
  /// After a train without replies, packets request the count only once the peer has replied again
  /// (FollowUpAsk), so the count can arrive one train later.
  bool awaits_count_ = false;
};

}  // namespace qw::probes
