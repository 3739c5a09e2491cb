#include "daemon/history/journal/journal_files.hpp"

#include "daemon/core/files/records.hpp"
#include "daemon/history/journal/event_json.hpp"

namespace qw::journal {
namespace {

constexpr std::string_view kSuffix = ".jsonl";

}  // namespace

JournalFiles::JournalFiles(std::string folder) : FileSeries(std::move(folder), kSuffix, Content::lines) {}

Result<std::vector<storage::SeriesFile>> list_journal(const std::string& folder) {
  return storage::list_files(folder, kSuffix);
}

Result<ReadOutcome> read_journal(const std::string& folder, const std::function<void(Event)>& take) {
  const auto found = list_journal(folder);
  if (!found) return std::unexpected(found.error());
  ReadOutcome out;
  if (!found->empty()) out.last_alive = found->back().changed;
  for (const auto& file : *found) {
    const std::function<void(std::string_view)> take_line = [&](std::string_view line) {
      if (line.empty()) return;
      auto event = decode_event(line);
      if (!event) {
        ++out.skipped;
        return;
      }
      ++out.lines;
      take(std::move(*event));
    };
    std::string rest;
    const auto read = storage::read_file(file.path, [&](std::string_view block) {
      storage::split_lines(block, rest, kMaxLine + 1, take_line);
    });
    if (!read) return std::unexpected(read.error());
    take_line(rest);
  }
  return out;
}

}  // namespace qw::journal
