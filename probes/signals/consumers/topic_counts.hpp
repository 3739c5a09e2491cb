#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "daemon/core/model/consumer_facts.hpp"
#include "daemon/core/model/metric.hpp"

namespace qw::signals {

/// The series of whole topics, with or without a group: their messages, and their dead letters.
class TopicCounts {
 public:
  /// Call for each listing, with all of its topics.
  void observe(std::span<const TopicSize> sizes, const ConsumerDetail& detail);
  bool empty() const { return topics_.empty(); }

  /// Both write at most `room` series, and return how many they wrote.
  std::size_t write_dead_letters(std::size_t room, Samples& out) const;
  std::size_t write_counters(std::size_t room, Samples& out);
  /// The counters that the last write_counters() had no room for.
  std::size_t left_out() const { return left_out_; }

 private:
  struct Topic {
    std::uint64_t produced = 0;   ///< the last value that was known
    std::uint64_t truncated = 0;  ///< by how much that value has fallen
    std::optional<std::uint64_t> dead_letters;
    bool is_listed = false, is_known = false;
  };
  std::map<std::string, Topic, std::less<>> topics_;
  std::size_t left_out_ = 0;
};

}  // namespace qw::signals
