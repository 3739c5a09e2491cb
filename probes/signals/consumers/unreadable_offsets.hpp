#pragma once
#include <cstdint>
#include <vector>

#include "daemon/model/facts.hpp"

namespace qw::signals {

/// Where a log holds nothing for a reader of committed messages: marks of transactions, and what was aborted.
/// Such offsets are no lag and no loss. Each answer is a truth that every group profits from.
class UnreadableOffsets {
 public:
  /// Readers go forward: of more stretches the oldest are forgotten.
  static constexpr std::size_t kMostStretches = 16;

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
