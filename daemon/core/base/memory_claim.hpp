#pragma once

#include <atomic>
#include <cstddef>

namespace qw {

/// One share of the memory that replies, parsed JSON and queries occupy together in this process. Probes have
/// limits of their own, and are only counted. A query gets what they leave, so it is refused first.
/// One thread at a time may use a claim.
class MemoryClaim {
 public:
  /// With the probes' limits and the daemon's own state, this fits into 256 MiB.
  static constexpr std::size_t kBytesForQueries = 96U << 20U;

  MemoryClaim() = default;
  ~MemoryClaim() { total_ -= bytes_; }
  MemoryClaim(const MemoryClaim&) = delete;
  MemoryClaim& operator=(const MemoryClaim&) = delete;

  void resize(std::size_t bytes) {
    total_ += bytes - bytes_;
    bytes_ = bytes;
  }

  /// For a query. Once it has failed, it keeps failing. A small query always succeeds.
  bool try_add(std::size_t bytes) {
    constexpr std::size_t kAlwaysGranted = 2U << 20U;
    if (!is_refused_) resize(bytes_ + bytes);
    is_refused_ = is_refused_ || (bytes_ > kAlwaysGranted && total_ > kBytesForQueries);
    return !is_refused_;
  }

  std::size_t bytes() const { return bytes_; }
  bool is_refused() const { return is_refused_; }

 private:
  static inline std::atomic<std::size_t> total_ = 0;
  std::size_t bytes_ = 0;
  bool is_refused_ = false;
};

}  // namespace qw
