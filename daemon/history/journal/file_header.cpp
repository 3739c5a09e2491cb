#include "daemon/history/journal/file_header.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/history/journal/event_json.hpp"

namespace qw::journal {
namespace {

/// Earlier releases ignore this key, and a repeated beginning.
constexpr std::string_view kHeaderLineStart = R"({"header":true,)";
constexpr std::string_view kFileStart = "file_start";

std::string encode_header_line(const Event& event) {
  return std::string(kHeaderLineStart) + encode_event(event).substr(1) + '\n';
}

}  // namespace

std::string encode_header(const OpenEvents& open, bool is_complete, WallTime at, std::size_t max_bytes) {
  auto entries = open.entries();
  // At equal severity, the problems that have alerted come before those that have not.
  std::ranges::stable_sort(entries, {}, [](const OpenEvents::Entry* entry) {
    return std::pair(-static_cast<int>(entry->worst().severity), entry->began.what != "firing");
  });
  std::vector<std::pair<WallTime, std::string>> lines;
  std::size_t bytes = 0;
  for (const auto* entry : entries) {
    auto began = encode_header_line(entry->began);
    auto update = entry->update ? encode_header_line(*entry->update) : "";
    bytes += began.size() + update.size();
    if (bytes > max_bytes) break;
    lines.emplace_back(entry->began.at, std::move(began));
    lines.emplace_back(std::max(entry->worst().at, entry->began.at), std::move(update));
  }
  std::ranges::stable_sort(lines, {}, [](const auto& line) { return line.first; });

  Event start;
  start.at = at;
  start.what = kFileStart;
  start.text = "the journal continues in a new file";
  start.evidence = {{"complete", is_complete && bytes <= max_bytes ? "1" : "0"}};
  auto out = encode_header_line(start);
  for (const auto& [time, line] : lines) out += line;
  return out;
}

bool is_header_line(std::string_view line) {
  return line.starts_with(kHeaderLineStart);
}

std::optional<FileStart> decode_file_start(std::string_view first_line) {
  const auto event = decode_event(first_line);
  if (!event) return std::nullopt;
  return FileStart{.at = event->at,
                   .has_all_open = is_file_start(*event) && evidence_named(*event, "complete") == "1"};
}

bool is_file_start(const Event& event) {
  return event.kind == Kind::daemon && event.what == kFileStart;
}

}  // namespace qw::journal
