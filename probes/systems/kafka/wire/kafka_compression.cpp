#include "probes/systems/kafka/wire/kafka_compression.hpp"

#include <lz4frame.h>
#include <snappy-c.h>
#include <zstd.h>
#include <array>
#include <memory>
#include "daemon/core/base/gzip.hpp"
#include "probes/wire/kafka_reader.hpp"

namespace qw::wire::kafka {
namespace {

constexpr int kMaxUnpackedLog = 25;
constexpr std::size_t kMaxUnpacked = std::size_t{1} << kMaxUnpackedLog;
using Unpacked = std::array<char, 16 << 10>;

bool unpack_gzip(std::string_view packed, std::string& out) {
  // Deflate expands its input at most a thousandfold.
  constexpr std::size_t kPiece = 1024;
  Gunzip gunzip;
  for (std::size_t at = 0; at < packed.size(); at += kPiece) {
    if (!gunzip.add(packed.substr(at, kPiece), [&out](std::string_view text) { out += text; }) ||
        out.size() > kMaxUnpacked)
      return false;
  }
  return gunzip.is_whole();
}

bool unpack_snappy_block(std::string_view packed, std::string& out) {
  std::size_t size = 0;
  const auto at = out.size();
  if (snappy_uncompressed_length(packed.data(), packed.size(), &size) != SNAPPY_OK ||
      size > kMaxUnpacked - at)
    return false;
  out.resize(at + size);
  return snappy_uncompress(packed.data(), packed.size(), out.data() + at, &size) == SNAPPY_OK;
}

/// librdkafka writes one block. The Java producer writes a 16-byte header and size-prefixed blocks.
bool unpack_snappy(std::string_view packed, std::string& out) {
  constexpr std::size_t kHead = 16;
  if (packed.size() < kHead || !packed.starts_with("\x82SNAPPY")) return unpack_snappy_block(packed, out);
  Reader blocks(packed.substr(kHead), false);
  while (!blocks.rest().empty()) {
    if (!unpack_snappy_block(blocks.bytes(), out)) return false;
  }
  return true;
}

bool unpack_lz4(std::string_view packed, std::string& out) {
  LZ4F_dctx* made = nullptr;
  if (LZ4F_isError(LZ4F_createDecompressionContext(&made, LZ4F_VERSION)) != 0) return false;
  const std::unique_ptr<LZ4F_dctx, decltype(&LZ4F_freeDecompressionContext)> context(
      made, &LZ4F_freeDecompressionContext);
  Unpacked block{};
  while (out.size() <= kMaxUnpacked) {
    auto taken = packed.size(), given = block.size();
    const auto remaining = LZ4F_decompress(made, block.data(), &given, packed.data(), &taken, nullptr);
    if (LZ4F_isError(remaining) != 0 || taken + given == 0) break;
    out.append(block.data(), given);
    packed.remove_prefix(taken);
    if (remaining == 0) return true;
  }
  return false;
}

bool unpack_zstd(std::string_view packed, std::string& out) {
  const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(), &ZSTD_freeDCtx);
  if (!context) return false;
  ZSTD_DCtx_setParameter(context.get(), ZSTD_d_windowLogMax, kMaxUnpackedLog);
  ZSTD_inBuffer from{packed.data(), packed.size(), 0};
  Unpacked block{};
  while (out.size() <= kMaxUnpacked) {
    ZSTD_outBuffer to{block.data(), block.size(), 0};
    const auto remaining = ZSTD_decompressStream(context.get(), &to, &from);
    if (ZSTD_isError(remaining) != 0) break;
    out.append(block.data(), to.pos);
    if (from.pos == from.size && (remaining == 0 || to.pos < to.size)) return remaining == 0;
  }
  return false;
}

}  // namespace

std::optional<std::string> unpack_records(std::string_view packed, int codec) {
  constexpr std::array kCodecs{&unpack_gzip, &unpack_snappy, &unpack_lz4, &unpack_zstd};
  const auto index = static_cast<std::size_t>(codec - 1);
  std::string out;
  if (index >= kCodecs.size() || !kCodecs[index](packed, out)) return std::nullopt;
  return out;
}

}  // namespace qw::wire::kafka
