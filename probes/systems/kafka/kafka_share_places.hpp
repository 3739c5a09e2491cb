#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

namespace qw::probes {

/// Estimates the committed offsets of share groups. Kafka reports only their lag, which is subtracted from a
/// log end offset that is fetched slightly later, so the estimate jitters while messages arrive. A group
/// moves back only when it is reset, so the highest estimate is used.
class KafkaSharePlaces {
 public:
  struct Offsets {
    std::int64_t start = -1;    ///< the share-partition start offset; it decreases after a reset
    std::uint64_t waiting = 0;  ///< messages
    std::uint64_t end = 0;      ///< of the log
  };
  /// Returns the estimate. `key` identifies the group, topic and partition.
  std::uint64_t settle(std::string_view key, const Offsets& offsets, std::uint64_t round);

 private:
  struct Place {
    std::int64_t start = -1;
    std::uint64_t committed = 0;
    std::uint64_t round = 0;
  };
  std::unordered_map<std::string, Place> places_;
  std::uint64_t swept_ = 0;
};

}  // namespace qw::probes
