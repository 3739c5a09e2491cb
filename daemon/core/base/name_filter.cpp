#include "daemon/core/base/name_filter.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <optional>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"

namespace qw {

struct NameFilter::Patterns {
  std::vector<std::unique_ptr<RE2>> include;
  std::vector<std::unique_ptr<RE2>> exclude;
};

namespace {

/// Bytes that one compiled expression may take; a pattern is the user's, and may be a mistake.
constexpr std::int64_t kMaxPatternMemory = 1 << 20;

Result<std::vector<std::unique_ptr<RE2>>> compile(const std::vector<std::string>& patterns) {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kMaxPatternMemory);
  std::vector<std::unique_ptr<RE2>> compiled;
  for (const auto& pattern : patterns) {
    auto made = std::make_unique<RE2>(pattern, options);
    if (!made->ok())
      return fail(ErrorKind::config, fmt::format("'{}': {}", sanitize(pattern), sanitize(made->error())));
    compiled.push_back(std::move(made));
  }
  return compiled;
}

bool any_matches(const std::vector<std::unique_ptr<RE2>>& patterns, std::string_view name) {
  return std::ranges::any_of(
      patterns, [name](const auto& pattern) { return RE2::FullMatch({name.data(), name.size()}, *pattern); });
}

/// An unescaped dot matches any character, but is usually meant as a dot.
std::optional<std::string> plain_name_of(std::string_view pattern) {
  constexpr std::string_view kOperators = R"(\^$|?*+()[]{})";
  std::string name;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '\\' && i + 1 < pattern.size() && !is_alphanumeric(pattern[i + 1])) {
      ++i;
    } else if (kOperators.contains(pattern[i])) {
      return std::nullopt;
    }
    name += pattern[i];
  }
  return name.empty() ? std::nullopt : std::optional(name);
}

std::string prefix_of(const RE2& pattern) {
  constexpr int kLongestPrefix = 64;
  std::string lowest, highest;
  if (!pattern.PossibleMatchRange(&lowest, &highest, kLongestPrefix)) return "";
  const auto differs = std::ranges::mismatch(lowest, highest).in1;
  const auto is_safe = [](char c) { return is_alphanumeric(c) || std::string_view("-_.:/").contains(c); };
  return {lowest.begin(), std::find_if_not(lowest.begin(), differs, is_safe)};
}

}  // namespace

Result<NameFilter> NameFilter::make(const std::vector<std::string>& include,
                                    const std::vector<std::string>& exclude) {
  NameFilter filter;
  if (include.empty() && exclude.empty()) return filter;
  auto wanted = compile(include);
  if (!wanted) return std::unexpected(wanted.error());
  auto unwanted = compile(exclude);
  if (!unwanted) return std::unexpected(unwanted.error());
  auto patterns = std::make_shared<Patterns>();
  patterns->include = std::move(*wanted);
  patterns->exclude = std::move(*unwanted);
  filter.patterns_ = std::move(patterns);
  return filter;
}

bool NameFilter::wants(std::string_view name) const {
  if (!patterns_) return true;
  if (!patterns_->include.empty() && !any_matches(patterns_->include, name)) return false;
  return !any_matches(patterns_->exclude, name);
}

std::vector<std::string> NameFilter::plain_names() const {
  std::vector<std::string> out;
  if (!patterns_) return out;
  for (const auto& pattern : patterns_->include) {
    auto name = plain_name_of(pattern->pattern());
    if (name && !any_matches(patterns_->exclude, *name)) out.push_back(std::move(*name));
  }
  return out;
}

bool NameFilter::has_only_plain_names() const {
  return patterns_ && !patterns_->include.empty() &&
         std::ranges::all_of(patterns_->include,
                             [](const auto& one) { return plain_name_of(one->pattern()).has_value(); });
}

std::vector<std::string> NameFilter::missing_from(std::vector<std::string> names) const {
  std::vector<std::string> out;
  if (!patterns_) return out;
  std::ranges::sort(names);
  for (const auto& pattern : patterns_->include) {
    auto name = plain_name_of(pattern->pattern());
    if (!name || std::ranges::binary_search(names, *name) || any_matches(patterns_->exclude, *name)) continue;
    const auto matches = [&pattern](const std::string& other) { return RE2::FullMatch(other, *pattern); };
    if (std::ranges::none_of(names, matches)) out.push_back(std::move(*name));
  }
  return out;
}

std::vector<std::string> NameFilter::prefixes() const {
  if (!patterns_ || patterns_->include.empty()) return {""};
  std::vector<std::string> out;
  for (const auto& pattern : patterns_->include) out.push_back(prefix_of(*pattern));
  return out;
}

}  // namespace qw
