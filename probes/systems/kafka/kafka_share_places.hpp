#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

namespace qw::probes {

/// The positions of share groups. Kafka stores a group's start offset one batch late, so the start offset
/// alone would show a backlog on every quiet topic. The reported lag is exact, but refers to an end offset
/// that the coordinator reads itself. A position therefore moves only when the group's own numbers show
/// progress, and then to where it gives the reported lag.
class KafkaSharePlaces {
 public:
  struct Offsets {
    std::uint64_t start = 0;    ///< the share-partition start offset; it decreases after a reset
    std::uint64_t waiting = 0;  ///< the reported lag
    std::uint64_t end = 0;      ///< of the log, from a separate request
  };
  /// Returns the position, or nothing if it is unknown in this round. `key` identifies the group, topic and
  /// partition.
  std::optional<std::uint64_t> settle(const std::string& key, const Offsets& offsets, std::uint64_t round);
  /// The last position, for a partition whose leader is unavailable.
  std::optional<std::uint64_t> recall(const std::string& key, std::uint64_t round);

 private:
  struct Place {
    Offsets last;
    std::uint64_t position = 0;
    std::uint64_t round = 0;
  };
  void forget_old(std::uint64_t round);

  std::unordered_map<std::string, Place> places_;
  std::uint64_t swept_ = 0;
};

}  // namespace qw::probes
