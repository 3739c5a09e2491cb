#pragma once
#include <span>
#include <string>
#include <string_view>

namespace qw::wire {

/// `summary`, followed by the first of `phrases` that occurs in a server's `message`. A message can quote
/// rows, keys or payloads, so an error repeats only words that the daemon already knows.
inline std::string with_known_phrase(std::string summary, std::string_view message,
                                     std::span<const std::string_view> phrases) {
  for (const auto phrase : phrases) {
    if (message.contains(phrase)) return summary.append(": ").append(phrase);
  }
  return summary;
}

}  // namespace qw::wire
