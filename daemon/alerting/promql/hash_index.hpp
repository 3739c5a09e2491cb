#pragma once
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>

namespace qw::promql {

/// Numbers hashes in the order in which they first occur.
class HashIndex {
 public:
  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);

  explicit HashIndex(std::size_t expected) { numbers_.reserve(expected); }

  /// The number of `hash`, which is a new one if it was not there.
  std::size_t add(std::uint64_t hash) { return numbers_.try_emplace(hash, numbers_.size()).first->second; }
  std::size_t find(std::uint64_t hash) const {
    const auto found = numbers_.find(hash);
    return found == numbers_.end() ? kNone : found->second;
  }
  std::size_t size() const { return numbers_.size(); }

 private:
  boost::unordered_flat_map<std::uint64_t, std::size_t> numbers_;
};

}  // namespace qw::promql
