#pragma once
#include <fmt/format.h>

#include <boost/json.hpp>
#include <cstddef>
#include <new>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/memory_claim.hpp"

namespace qw {

/// Ordinary JSON takes three times its size once it is parsed, but a list of tiny values takes 25 times.
inline constexpr std::size_t kMaxParsedJsonBytes = 64U << 20U;

/// Memory for one document, which is freed as a whole. Boost.JSON expects an exception if it is exhausted.
class JsonArena final : public boost::json::memory_resource {
 public:
  /// Lets the owner modify the parsed document without handling exceptions.
  void remove_limit() { bytes_left_ = SIZE_MAX; }

 private:
  void* do_allocate(std::size_t bytes, std::size_t alignment) override {
    const auto padded = (bytes + 7) / 8 * 8;
    if (padded > bytes_left_) throw std::bad_alloc();
    bytes_left_ -= padded;
    used_ += padded;
    if (used_ > claim_.bytes() + kClaimStep) claim_.resize(used_);
    return blocks_.allocate(bytes, alignment);
  }
  void do_deallocate(void* /*address*/, std::size_t /*bytes*/, std::size_t /*alignment*/) override {}
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  static constexpr std::size_t kClaimStep = 256U << 10U;

  MemoryClaim claim_;
  std::size_t used_ = 0;
  boost::json::monotonic_resource blocks_;
  std::size_t bytes_left_ = kMaxParsedJsonBytes;
};

/// Parses JSON from another program. Errors: protocol; too_large beyond kMaxParsedJsonBytes.
/// Assigning the result to an existing value copies it, so move it into a new value instead.
inline Result<boost::json::value> parse_bounded_json(std::string_view text) try {
  const auto arena = boost::json::make_shared_resource<JsonArena>();
  // The parser's stack holds every element of an open list, so it counts too.
  boost::json::parser parser(arena);
  parser.reset(arena);
  boost::system::error_code problem;
  parser.write(text.data(), text.size(), problem);
  if (problem) return fail(ErrorKind::protocol, fmt::format("not JSON: {}", problem.message()));
  static_cast<JsonArena&>(*arena).remove_limit();
  return parser.release();
} catch (const std::bad_alloc&) {
  return fail(ErrorKind::too_large,
              fmt::format("the JSON has so many values that it exceeds the limit of {} MiB "
                          "for a parsed reply",
                          kMaxParsedJsonBytes >> 20U));
}

}  // namespace qw
