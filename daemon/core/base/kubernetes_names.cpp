#include "daemon/core/base/kubernetes_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/pattern.hpp"

namespace qw::kubernetes {
namespace {

constexpr std::size_t kLongestWord = 63;
constexpr std::size_t kLongestSubdomain = 253;
constexpr std::size_t kLongestSelector = 4096;

/// Letters and digits, with `inner` allowed between them.
bool is_word(std::string_view text, std::string_view inner, std::size_t longest) {
  return !text.empty() && text.size() <= longest && is_alphanumeric(text.front()) &&
         is_alphanumeric(text.back()) &&
         std::ranges::all_of(text, [inner](char c) { return is_alphanumeric(c) || inner.contains(c); });
}

bool has_capital(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return c >= 'A' && c <= 'Z'; });
}

}  // namespace

bool is_object_name(std::string_view text) {
  return is_word(text, "-.", kLongestSubdomain) && !has_capital(text);
}

bool is_namespace(std::string_view text) {
  return is_word(text, "-", kLongestWord) && !has_capital(text);
}

bool is_label_key(std::string_view text) {
  const auto slash = text.find('/');
  if (slash == std::string_view::npos) return is_label_value(text);
  return is_object_name(text.substr(0, slash)) && is_label_value(text.substr(slash + 1));
}

bool is_label_value(std::string_view text) {
  return is_word(text, "-_.", kLongestWord);
}

bool is_selector(std::string_view text) {
  constexpr std::string_view kWord = "[[:alnum:]](?:[\\w.-]*[[:alnum:]])?";
  const auto requirement =
      fmt::format(R"( *(?:! *{0}|{0}(?: *(?:==?|!=|<|>) *{1}| +(?:in|notin) *\( *{1}(?: *, *{1})* *\))?) *)",
                  fmt::format("(?:{0}/)?{0}", kWord), fmt::format("(?:{})?", kWord));
  const auto selector = Pattern::compile(fmt::format("{0}(?:,{0})*", requirement));
  return text.size() <= kLongestSelector && selector.value().matches(text);
}

}  // namespace qw::kubernetes
