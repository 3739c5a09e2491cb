#include "daemon/history/journal/journal_files.hpp"

#include <algorithm>
#include <fstream>
#include <span>

#include "daemon/core/files/records.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/file_header.hpp"

namespace qw::journal {
namespace {

constexpr std::string_view kSuffix = ".jsonl";

std::optional<FileStart> read_file_start(const storage::SeriesFile& file) {
  std::string line(kMaxLine, '\0');
  std::ifstream(file.path).getline(line.data(), std::ssize(line));
  line.resize(line.find('\0'));
  return decode_file_start(line);
}

/// The index of the newest file that has everything for the range.
std::size_t find_first_file(std::span<const std::optional<FileStart>> starts, const ReadRange& range) {
  std::size_t first = 0;
  auto latest = WallTime::min();
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const auto& start = starts[i];
    // A file that began while the clock was behind does not show where a time is.
    if (!start || start->at < latest) continue;
    latest = start->at;
    if (start->at <= range.since && (start->has_all_open || !range.needs_open)) first = i;
  }
  return first;
}

/// This is much cheaper than decoding the line. Empty if the line has no target, or its name has an escape.
std::string_view peek_at_target(std::string_view line) {
  constexpr std::string_view kKey = R"("target":)";
  const auto key = line.find(kKey);
  const auto quote = key == std::string_view::npos ? key : line.find('"', key + kKey.size());
  if (quote == std::string_view::npos) return {};
  const auto name = line.substr(quote + 1, line.find('"', quote + 1) - quote - 1);
  return name.contains('\\') ? std::string_view() : name;
}

bool is_wanted(std::string_view line, const ReadRange& range) {
  const auto target = range.wants_target ? peek_at_target(line) : "";
  return target.empty() || range.wants_target(target);
}

}  // namespace

JournalFiles::JournalFiles(std::string folder) : FileSeries(std::move(folder), kSuffix, Content::lines) {}

Result<std::vector<storage::SeriesFile>> list_journal(const std::string& folder) {
  return storage::list_files(folder, kSuffix);
}

Result<ReadOutcome> read_journal(const std::string& folder, const std::function<void(Event)>& take,
                                 const ReadRange& range) {
  const auto found = list_journal(folder);
  if (!found) return std::unexpected(found.error());
  ReadOutcome out;
  if (!found->empty()) out.last_alive = found->back().changed;
  std::vector<std::optional<FileStart>> starts;
  std::ranges::transform(*found, std::back_inserter(starts), read_file_start);
  const auto first = find_first_file(starts, range);
  for (auto i = first; i < found->size(); ++i) {
    const auto& start = starts[i];
    out.has_reached_end = i == first || !start || !range.continues_at || range.continues_at(start->at);
    if (!out.has_reached_end) break;
    const std::function<void(std::string_view)> take_line = [&](std::string_view line) {
      if (line.empty() || (i > first && is_header_line(line)) || !is_wanted(line, range)) return;
      auto event = decode_event(line);
      if (!event) {
        ++out.skipped;
        return;
      }
      if (is_file_start(*event)) return;
      ++out.lines;
      take(std::move(*event));
    };
    std::string rest;
    const auto read = storage::read_file((*found)[i].path, [&](std::string_view block) {
      storage::split_lines(block, rest, kMaxLine + 1, take_line);
    });
    if (!read) return std::unexpected(read.error());
    take_line(rest);
  }
  return out;
}

}  // namespace qw::journal
