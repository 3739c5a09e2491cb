#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/consumers/end_history.hpp"
#include "probes/signals/consumers/offset_search.hpp"
#include "probes/signals/consumers/unreadable_offsets.hpp"

namespace qw::signals {

/// What is known of one partition's log; shared by all groups that read it.
struct PartitionState {
  std::int32_t partition = 0;
  bool leaderless = false;
  bool end_moved = false;        ///< since the look before
  bool disturbed = false;        ///< in this round its past changed: dates from before are void
  std::uint8_t stuck_looks = 0;  ///< in a row, in which the same transaction was open
  std::uint32_t asked = 0;       ///< the last look in which a question for it was planned
  std::uint64_t room = 0;        ///< messages that were left when the oldest were last deleted; 0: never seen
  std::uint32_t round = 0;       ///< the last one in which its leader told its end
  std::uint64_t end = 0, stable_end = 0, start = 0;  ///< the last that were told
  bool has_end = false;                              ///< in this round
  bool has_stable_end = false, has_start = false;
  EndHistory history;
  std::unique_ptr<OffsetTruths> truths;           ///< null: nothing was asked yet
  std::unique_ptr<UnreadableOffsets> unreadable;  ///< null: nothing was read yet
  SteadyTime read_in_vain{};                      ///< when nobody would last read it for us

  /// The first offset at or after `offset` that is still there and may be a message.
  std::uint64_t first_message(std::uint64_t offset) const {
    const auto there = has_start && start > offset ? start : offset;
    return unreadable ? unreadable->skip(there) : there;
  }
};

/// Whether its leader told its end in `round`. `log` may be null.
inline bool told_now(const PartitionState* log, std::uint32_t round) {
  return log && log->has_end && log->round == round;
}

struct TopicState {
  std::string name;
  std::string identity;
  std::optional<Nanoseconds> retention;
  bool deletes = true;  ///< from the start, by age or size
  bool limited_in_size = false;
  bool producers_stamp = false;  ///< stamps may be older than the messages are here
  bool transactional = false;    ///< a transaction was seen in it
  bool may_have_transactions = true;
  std::uint32_t round = 0;  ///< the last one that it was told in
  SteadyTime seen;          ///< then
  std::optional<SteadyTime> recreated;
  std::vector<PartitionState> partitions;  ///< sorted

  PartitionState* find(std::int32_t partition);
};

/// The logs of a target's topics. Topics that are told no more are forgotten after a while.
class PartitionLogs {
 public:
  void observe(const TopicLog& log, std::uint32_t round);
  void forget(std::uint32_t round, SteadyTime now);
  /// Null: never heard of. Valid until the next forget().
  TopicState* find(std::string_view topic);
  /// Takes up an answer; null: it names a partition that is not known.
  PartitionState* observe(const OffsetAt& answer, std::uint32_t look);
  PartitionState* observe(const FirstReadable& answer);
  const std::optional<ClockTie>& tie() const { return tie_; }
  auto begin() { return topics_.begin(); }
  auto end() { return topics_.end(); }
  bool empty() const { return topics_.empty(); }
  /// No further topic is accepted.
  bool is_full() const;

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
  };
  std::unordered_map<std::string, std::unique_ptr<TopicState>, Hash, std::equal_to<>> topics_;
  std::optional<ClockTie> tie_;
};

}  // namespace qw::signals
