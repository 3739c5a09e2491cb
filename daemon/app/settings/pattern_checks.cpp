#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "daemon/app/settings/checks.hpp"
#include "daemon/app/settings/name_pattern.hpp"

namespace qw::settings {
namespace {

/// An absent pattern matches every name. Nothing if the pattern is valid only once `$(group)` is replaced.
std::optional<NamePattern> name_pattern_of(const Setting& setting) {
  auto pattern = Pattern::compile(setting ? setting.text() : ".*");
  return pattern ? std::optional(NamePattern(std::move(*pattern))) : std::nullopt;
}

bool is_covered_by(const std::optional<NamePattern>& narrow, const std::optional<NamePattern>& wide) {
  return narrow && wide && wide->covers(*narrow);
}

/// For a list of which only the first matching entry applies.
void check_first_match(const Setting& list) {
  struct Entry {
    std::string path;
    std::optional<NamePattern> match, topic;
    bool has_topic = false;
  };
  std::vector<Entry> earlier;
  for (const auto& written : list.items()) {
    // A backend that is given by its name takes precedence over all patterns.
    if (written["name"]) continue;
    check_glob(written["match"]);
    check_glob(written["topic"]);
    Entry entry{.path = written.path(),
                .match = name_pattern_of(written["match"]),
                .topic = name_pattern_of(written["topic"]),
                .has_topic = static_cast<bool>(written["topic"])};
    const auto first = std::ranges::find_if(earlier, [&entry](const Entry& other) {
      // An entry without `topic` also applies to the series about a whole group.
      return (entry.has_topic || !other.has_topic) && is_covered_by(entry.match, other.match) &&
             is_covered_by(entry.topic, other.topic);
    });
    if (first != earlier.end()) {
      written.warn(
          fmt::format("has no effect, because {} matches the same names and only the first matching "
                      "entry applies; move this entry above that one, and repeat the settings that it "
                      "should keep",
                      first->path));
    }
    earlier.push_back(std::move(entry));
  }
}

void check_name_filter(const Setting& filter) {
  std::vector<std::optional<NamePattern>> excluded;
  for (const auto& pattern : filter["exclude"].items()) {
    check_glob(pattern);
    excluded.push_back(name_pattern_of(pattern));
  }
  for (const auto& pattern : filter["include"].items()) {
    check_glob(pattern);
    const auto included = name_pattern_of(pattern);
    if (std::ranges::any_of(excluded,
                            [&included](const auto& wide) { return is_covered_by(included, wide); }))
      pattern.warn(
          "includes nothing, because 'exclude' matches the same names and takes precedence; narrow "
          "'exclude'");
  }
}

}  // namespace

void check_glob(const Setting& pattern) {
  const auto meant = regex_for_glob(pattern.text());
  if (!meant) return;
  pattern.warn(
      fmt::format("{} looks like a glob, but is a regular expression, in which '*' repeats the "
                  "character before it; write {}, or put that character in parentheses to confirm",
                  config::quote(pattern.text()), config::quote(*meant)));
}

void check_patterns(const Setting& target) {
  for (const auto* key : {"consumers", "backends"}) check_first_match(target[key]);
  for (const auto* key : {"groups", "topics", "queues", "streams"}) check_name_filter(target[key]);
  for (const auto& pattern : target["parked"].items()) check_glob(pattern);
}

}  // namespace qw::settings
