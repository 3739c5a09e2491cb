#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/history/journal/open_events.hpp"

/// A journal file begins with copies of the events that are still open. They therefore outlive the deletion
/// of older files, and a reader can start at any file.
namespace qw::journal {

/// The header of a file whose first event is at `at`. If the events exceed `max_bytes`, the least severe are
/// left out. `is_complete` is false if the earlier files could not be read.
std::string encode_header(const OpenEvents& open, bool is_complete, WallTime at, std::size_t max_bytes);

bool is_header_line(std::string_view line);

struct FileStart {
  WallTime at;
  bool has_all_open = false;  ///< false for the files of 0.5.0 and earlier, which have no header
};
/// Nothing if the line is damaged.
std::optional<FileStart> decode_file_start(std::string_view first_line);
/// Whether the event only marks the start of a header.
bool is_file_start(const Event& event);

}  // namespace qw::journal
