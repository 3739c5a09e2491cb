#include "daemon/history/journal/journal_files.hpp"

#include <algorithm>

#include "daemon/history/journal/event_json.hpp"

namespace qw::journal {
namespace {

constexpr std::string_view kSuffix = ".jsonl";

/// Lines of a file, of any length; a line that is too long is passed on cut, so that it is skipped like any
/// other that is no event.
class LineReader {
 public:
  explicit LineReader(const std::function<void(std::string_view)>& take) : take_(take) {}
  ~LineReader() {
    if (!line_.empty()) take_(line_);
  }
  LineReader(const LineReader&) = delete;
  LineReader& operator=(const LineReader&) = delete;

  void add(std::string_view block) {
    while (!block.empty()) {
      const auto end = block.find('\n');
      const auto part = block.substr(0, end);
      line_.append(part.substr(0, kMaxLine + 1 - std::min(line_.size(), kMaxLine + 1)));
      if (end == std::string_view::npos) return;
      if (!line_.empty()) take_(line_);
      line_.clear();
      block.remove_prefix(end + 1);
    }
  }

 private:
  const std::function<void(std::string_view)>& take_;
  std::string line_;
};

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
      auto event = decode_event(line);
      if (!event) {
        ++out.skipped;
        return;
      }
      ++out.lines;
      take(std::move(*event));
    };
    LineReader lines(take_line);
    const auto read = storage::read_file(file.path, [&lines](std::string_view block) { lines.add(block); });
    if (!read) return std::unexpected(read.error());
  }
  return out;
}

}  // namespace qw::journal
