#include "daemon/core/base/log_line.hpp"

#include <algorithm>

#include "daemon/core/base/escape.hpp"
#include "daemon/core/base/rfc3339.hpp"

namespace qw::log {
namespace {

// With 8192 lines queued, this bounds what the log can hold in memory.
constexpr std::size_t kLongestText = 4096;

// As Prometheus and its family print them, so that one query finds all.
std::string_view level_name(Level level) {
  switch (level) {
    case Level::debug:
      return "debug";
    case Level::info:
      return "info";
    case Level::warning:
      return "warn";
    case Level::error:
      return "error";
  }
  return "error";
}

void append_logfmt(std::string& line, std::string_view text) {
  const bool bare = !text.empty() && text.size() <= kLongestText && std::ranges::all_of(text, [](char c) {
    return c > ' ' && c < '\x7F' && c != '"' && c != '=' && c != '\\';
  });
  if (bare) {
    line += text;
  } else {
    append_json(line, text, kLongestText);  // logfmt has the same escapes
  }
}

void append_pair(std::string& line, Format format, std::string_view key, std::string_view value) {
  if (format == Format::json) {
    line += line.empty() ? '{' : ',';
    append_json(line, key, kLongestText);
    line += ':';
    append_json(line, value, kLongestText);
    return;
  }
  if (!line.empty()) line += ' ';
  line += key;
  line += '=';
  append_logfmt(line, value);
}

}  // namespace

std::string make_line(Format format, WallTime at, Level level, std::string_view message,
                      std::initializer_list<Field> fields) {
  std::string line;
  append_pair(line, format, "time", format_time(at));
  append_pair(line, format, "level", level_name(level));
  append_pair(line, format, "msg", message);
  for (const Field& field : fields) append_pair(line, format, field.key, field.value);
  if (format == Format::json) line += '}';
  return line;
}

}  // namespace qw::log
