#include <fmt/format.h>

#include "daemon/core/base/text.hpp"
#include "daemon/web/pages/page.hpp"

namespace qw::status {
namespace {

constexpr std::string_view kIcon =
    R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><circle cx="16" cy="16" r="14" fill="#0b5394"/><path d="M9 17l5 5 9-11" fill="none" stroke="#fff" stroke-width="3.5"/></svg>)";

}  // namespace

std::string_view icon() {
  return kIcon;
}

std::string style_sheet_url() {
  static const auto kUrl = fmt::format("/status.css?{:016x}", stable_hash(style_sheet()));
  return kUrl;
}

std::string script_url() {
  static const auto kUrl = fmt::format("/status.js?{:016x}", stable_hash(script()));
  return kUrl;
}

}  // namespace qw::status
