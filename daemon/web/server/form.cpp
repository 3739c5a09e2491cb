#include "daemon/web/server/form.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "daemon/alerting/promql/parser.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::exporting {
namespace {

/// More parameters than this are left out.
constexpr std::size_t kMaxParameters = 1000;

std::string decode(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace(spaced, '+', ' ');
  return percent_decode_leniently(spaced);
}

std::optional<double> parse_float(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || !std::isfinite(value)) return std::nullopt;
  return value;
}

/// What milliseconds hold, and some room to add to it.
std::optional<promql::Millis> to_millis(double seconds) {
  if (std::fabs(seconds) > 9e14) return std::nullopt;
  return std::llround(seconds * 1000);
}

}  // namespace

Form::Form(std::string_view query, std::string_view body) {
  read(body);
  read(query);
}

void Form::read(std::string_view text) {
  for (const auto part : split(text, '&')) {
    if (part.empty() || pairs_.size() >= kMaxParameters) continue;
    const auto equal = std::min(part.find('='), part.size());
    const auto value = equal < part.size() ? part.substr(equal + 1) : std::string_view();
    pairs_.emplace_back(decode(part.substr(0, equal)), decode(value));
  }
}

std::string_view Form::get(std::string_view name) const {
  const auto found = std::ranges::find(pairs_, name, [](const auto& pair) { return pair.first; });
  return found != pairs_.end() ? std::string_view(found->second) : std::string_view();
}

std::vector<std::string> Form::all(std::string_view name) const {
  std::vector<std::string> out;
  for (const auto& [key, value] : pairs_) {
    if (key == name) out.push_back(value);
  }
  return out;
}

std::optional<promql::Millis> parse_api_time(std::string_view text) {
  if (const auto seconds = parse_float(text)) return to_millis(*seconds);
  const auto time = parse_rfc3339(text);
  if (!time) return std::nullopt;
  return time->seconds * 1000 + time->nanoseconds / 1'000'000;
}

std::optional<promql::Millis> parse_api_duration(std::string_view text) {
  if (const auto seconds = parse_float(text)) return to_millis(*seconds);
  const auto read = promql::parse_duration(text);
  return read ? std::optional(*read) : std::nullopt;
}

}  // namespace qw::exporting
