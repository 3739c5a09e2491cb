#include "daemon/core/base/gzip.hpp"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <new>
#include <stdexcept>
#include <utility>

namespace qw {
namespace {

/// Windows are given in bits; zlib reads this much more as the wish for gzip's header.
constexpr int kLeastWindow = 10, kGzipHeader = 16;

/// Its state is as large as the text needs, 260 kB at most, and goes with it.
class Deflater {
 public:
  explicit Deflater(std::size_t text_bytes) {
    const int window = std::clamp(static_cast<int>(std::bit_width(text_bytes)), kLeastWindow, MAX_WBITS);
    // With this, zlib's tables take as much as its window does (zconf.h).
    const int memory_level = window - 7;
    // Level 1 costs a third of level 6 for 15 % more bytes.
    if (deflateInit2(&stream_, 1, Z_DEFLATED, window + kGzipHeader, memory_level, Z_DEFAULT_STRATEGY) !=
        Z_OK) {
      throw std::bad_alloc();
    }
  }
  ~Deflater() { deflateEnd(&stream_); }
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;

  std::string compress(std::string_view page) {
    if (page.size() > std::numeric_limits<uInt>::max() / 2)
      throw std::length_error("response too large to compress");
    stream_.next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(page.data()));
    stream_.avail_in = static_cast<uInt>(page.size());
    std::string out;
    // The bound is as large as the page itself, but memory that is not written to is never resident.
    out.resize_and_overwrite(deflateBound(&stream_, page.size()), [this](char* to, std::size_t room) {
      stream_.next_out = reinterpret_cast<Bytef*>(to);
      stream_.avail_out = static_cast<uInt>(room);
      ended_ = deflate(&stream_, Z_FINISH) == Z_STREAM_END;
      return room - stream_.avail_out;
    });
    if (!ended_) throw std::runtime_error("deflate output exceeded deflateBound");
    out.shrink_to_fit();
    return out;
  }

  /// Appends what can be packed so far; with Z_FINISH, all the rest.
  void add(std::string_view text, int flush, std::string& out) {
    stream_.next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(text.data()));
    stream_.avail_in = static_cast<uInt>(text.size());
    std::array<char, 16U << 10U> block{};
    do {
      stream_.next_out = reinterpret_cast<Bytef*>(block.data());
      stream_.avail_out = static_cast<uInt>(block.size());
      if (deflate(&stream_, flush) == Z_STREAM_ERROR) throw std::runtime_error("deflate failed");
      out.append(block.data(), block.size() - stream_.avail_out);
    } while (stream_.avail_out == 0);
  }

 private:
  z_stream stream_{};
  bool ended_ = false;
};

}  // namespace

std::string gzip(std::string_view text) {
  return Deflater(text.size()).compress(text);
}

struct GzipWriter::Impl {
  static constexpr std::size_t kLarge = 96U << 10U;
  Deflater deflater{kLarge};
  std::string packed;
};

GzipWriter::GzipWriter() = default;
GzipWriter::~GzipWriter() = default;

void GzipWriter::add(std::string_view text) {
  text_ += text;
  if (text_.size() < Impl::kLarge) return;
  if (!impl_) impl_ = std::make_unique<Impl>();
  impl_->deflater.add(text_, Z_NO_FLUSH, impl_->packed);
  text_.clear();
}

std::string GzipWriter::finish() {
  if (!impl_) return gzip(text_);
  impl_->deflater.add(text_, Z_FINISH, impl_->packed);
  return std::move(impl_->packed);
}

std::string GzipWriter::finish_if_large() {
  return impl_ ? finish() : std::move(text_);
}

std::size_t unpacked_size(std::string_view packed) {
  constexpr std::size_t kHeaderAndTrailer = 18, kSizeBytes = 4;
  if (packed.size() < kHeaderAndTrailer || !packed.starts_with("\x1F\x8B")) return 0;
  std::size_t size = 0;
  for (std::size_t i = 1; i <= kSizeBytes; ++i)
    size = (size << 8U) | static_cast<unsigned char>(packed[packed.size() - i]);
  return size;
}

struct Gunzip::Impl {
  Impl() {
    if (inflateInit2(&stream, MAX_WBITS + kGzipHeader) != Z_OK) throw std::bad_alloc();
  }
  ~Impl() { inflateEnd(&stream); }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  z_stream stream{};
  bool between = true;  ///< the last part has ended, and no other has begun
};

Gunzip::Gunzip() : impl_(std::make_unique<Impl>()) {}
Gunzip::~Gunzip() = default;

bool Gunzip::add(std::string_view packed, const std::function<void(std::string_view)>& take) {
  auto& stream = impl_->stream;
  stream.next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  std::array<char, 64U << 10U> block;
  int result = Z_OK;
  do {
    stream.next_out = reinterpret_cast<Bytef*>(block.data());
    stream.avail_out = static_cast<uInt>(block.size());
    impl_->between = false;
    result = inflate(&stream, Z_NO_FLUSH);
    take({block.data(), block.size() - stream.avail_out});
    if (result == Z_STREAM_END) {
      impl_->between = true;
      inflateReset(&stream);
    } else if (result != Z_OK && result != Z_BUF_ERROR) {
      return false;
    }
  } while (stream.avail_in > 0 || (stream.avail_out == 0 && !impl_->between));
  return true;
}

bool Gunzip::is_whole() const {
  return impl_->between;
}

}  // namespace qw
