#pragma once
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace qw {

std::string gzip(std::string_view text);

/// Compresses a text incrementally once it is large, so that the whole text is never in memory.
class GzipWriter {
 public:
  GzipWriter();
  ~GzipWriter();
  GzipWriter(const GzipWriter&) = delete;
  GzipWriter& operator=(const GzipWriter&) = delete;

  void add(std::string_view text);
  /// The whole text, packed. Call one of the two, once.
  std::string finish();
  /// Like finish(), but a small text stays uncompressed. unpacked_size() distinguishes the two.
  std::string finish_if_large();

 private:
  struct Impl;
  std::string text_;            ///< not packed yet
  std::unique_ptr<Impl> impl_;  ///< null while the text is small
};

/// The size of the text in a result of gzip() or GzipWriter, below 4 GiB; 0 if `packed` is not gzip.
std::size_t unpacked_size(std::string_view packed);

/// Decompresses a file incrementally. Concatenated gzip members form one text.
class Gunzip {
 public:
  Gunzip();
  ~Gunzip();
  Gunzip(const Gunzip&) = delete;
  Gunzip& operator=(const Gunzip&) = delete;

  /// Passes on the decompressed data in blocks. Returns false if the rest is damaged or not gzip.
  bool add(std::string_view packed, const std::function<void(std::string_view)>& take);
  /// Whether the input so far ends at the end of a gzip member.
  bool is_whole() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw
