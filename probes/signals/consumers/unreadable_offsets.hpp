#pragma once
#include <cstdint>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// The offsets of a log that a read_committed consumer never receives: transaction markers and aborted
/// messages. They count as neither lag nor loss. All groups share this knowledge.
class UnreadableOffsets {
 public:
  /// Consumers move forward, so the oldest stretches are dropped first.
  static constexpr std::size_t kMaxStretches = 16;

  void add(const FirstReadable& answer);
  /// The first offset at or after `offset` that may be a message.
  std::uint64_t skip(std::uint64_t offset) const;
  /// A message was read there.
  bool is_message(std::uint64_t offset) const;
  /// What lay beyond `end` is gone.
  void truncate(std::uint64_t end);
  std::size_t size() const { return stretches_.size(); }

 private:
  /// [from, until) holds no message; it may be empty, where only the message at `until` is known.
  struct Stretch {
    std::uint64_t from, until;
    bool message;  ///< there is one at `until`
  };
  std::vector<Stretch> stretches_;  // by offset; they neither overlap nor touch
};

}  // namespace qw::signals
