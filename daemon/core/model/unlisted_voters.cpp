#include "daemon/core/model/unlisted_voters.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw {
namespace {

/// Identifies the hint. Other hints have no part.
constexpr std::string_view kUnlistedPart = "voters";

void add_unlisted_hint(std::string_view voters, std::string_view key, std::vector<Warning>& into) {
  into.push_back(hint(fmt::format("the target's '{}' setting omits {}", key, voters)));
  into.back().part = kUnlistedPart;
}

}  // namespace

bool report_unlisted_voters(std::vector<std::string> unmatched, std::size_t unidentified,
                            std::vector<Warning>& into, std::string_view key) {
  if (unmatched.size() <= unidentified) return false;
  std::ranges::sort(unmatched);
  const auto share = unidentified == 0 ? "" : fmt::format("{} of ", unmatched.size() - unidentified);
  add_unlisted_hint(
      fmt::format("{}the voter{} {}", share, unmatched.size() == 1 ? "" : "s", name_some(unmatched)), key,
      into);
  return true;
}

void report_unlisted_count(std::size_t voters, std::size_t listed, std::vector<Warning>& into,
                           std::string_view key) {
  if (voters > listed)
    add_unlisted_hint(fmt::format("{} of the {} voters", voters - listed, voters), key, into);
}

std::string_view describe_unlisted_voters(std::span<const Warning> warnings) {
  const auto found = std::ranges::find(warnings, kUnlistedPart, &Warning::part);
  return found == warnings.end() ? std::string_view() : found->text;
}

}  // namespace qw
