#include "daemon/app/settings/name_pattern.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/ascii.hpp"

namespace qw::settings {
namespace {

/// Control characters stand for `.` and `.*`, because a pattern that has any is not analysed.
constexpr char kAnyCharacter = '\1', kAnyText = '\2';
/// Comparing two patterns takes up to the product of their lengths.
constexpr std::size_t kLongestAnalysed = 256;

std::vector<std::string> alternatives_of(std::string_view text) {
  if (text.size() > kLongestAnalysed) return {};
  if (text == ".+") text = ".*";
  if (text.starts_with('^')) text.remove_prefix(1);
  if (text.ends_with('$')) text.remove_suffix(1);
  if (text.starts_with('(') && text.ends_with(')')) text = text.substr(1, text.size() - 2);
  std::vector<std::string> out(1);
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto rest = text.substr(i);
    char next = rest.front();
    if (rest.starts_with(".*") || rest.starts_with(".+")) {
      if (text[++i] == '+') out.back() += kAnyCharacter;
      out.back() += kAnyText;
    } else if (next == '.') {
      out.back() += kAnyCharacter;
    } else if (next == '|') {
      out.emplace_back();
    } else {
      const bool is_escape = next == '\\' && rest.size() > 1 && !is_alphanumeric(rest[1]);
      if (is_escape) next = text[++i];
      if (next < ' ' || next > '~' || (!is_escape && std::string_view(R"(\*+?()[]{}^$)").contains(next)))
        return {};
      out.back() += next;
    }
  }
  return out;
}

/// The usual wildcard match, except that the name may have wildcards too, which only a wildcard matches.
bool covers_alternative(std::string_view pattern, std::string_view name) {
  std::size_t at = 0, in_name = 0, after_star = 0, retry = 0;
  while (in_name < name.size()) {
    const char next = at < pattern.size() ? pattern[at] : '\0';
    if (next == kAnyText) {
      after_star = ++at;
      retry = in_name;
    } else if (next == name[in_name] || (next == kAnyCharacter && name[in_name] != kAnyText)) {
      ++at;
      ++in_name;
    } else if (after_star > 0) {
      at = after_star;
      in_name = ++retry;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of(kAnyText, at) == std::string_view::npos;
}

}  // namespace

std::optional<std::string> regex_for_glob(std::string_view text) {
  // Whoever uses these knows that the pattern is a regular expression.
  if (text.find_first_of("[]{}+") != std::string_view::npos) return std::nullopt;
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '*' && i > 0) {
      const char before = text[i - 1];
      const bool is_escaped = i > 1 && text[i - 2] == '\\';
      // `\.*` repeats a dot, `\d*` repeats a class, and `\*` is an asterisk.
      if (is_escaped ? before == '.' : !std::string_view(R"(.)\)").contains(before)) out += '.';
    }
    out += text[i];
  }
  return out == text ? std::nullopt : std::optional(std::move(out));
}

NamePattern::NamePattern(Pattern pattern)
    : pattern_(std::move(pattern)), alternatives_(alternatives_of(pattern_.text())) {}

bool NamePattern::covers(const NamePattern& other) const {
  if (pattern_.text() == other.pattern_.text()) return true;
  if (alternatives_.size() == 1 && alternatives_.front() == std::string_view(&kAnyText, 1)) return true;
  const auto is_covered = [this](const std::string& name) {
    if (alternatives_.empty())
      return !name.contains(kAnyCharacter) && !name.contains(kAnyText) && pattern_.matches(name);
    return std::ranges::any_of(alternatives_,
                               [&name](const std::string& own) { return covers_alternative(own, name); });
  };
  return !other.alternatives_.empty() && std::ranges::all_of(other.alternatives_, is_covered);
}

}  // namespace qw::settings
