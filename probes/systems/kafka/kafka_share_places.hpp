#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

namespace qw::probes {

/// How far share groups have got. Kafka tells how many messages wait for one, and no place in the log: the
/// end, which is asked a moment later, makes it one. So it is a little too far on while messages come, each
/// time by another number; as a group goes back only when somebody resets it, the farthest one counts.
class KafkaSharePlaces {
 public:
  struct Told {
    std::int64_t start = -1;    ///< everything before it is done; it goes back with a reset
    std::uint64_t waiting = 0;  ///< messages
    std::uint64_t end = 0;      ///< of the log
  };
  /// `key` names group, topic and partition.
  std::uint64_t settle(std::string_view key, const Told& told, std::uint64_t round);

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
