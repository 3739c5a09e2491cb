// Three lines: two patterns and a name. If the first pattern covers the second, it matches every name that
// the second matches.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/app/settings/name_pattern.hpp"
#include "daemon/core/base/text.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto lines = qw::split(text, '\n');
  if (lines.size() < 3 || lines[2].empty() || !qw::is_valid_utf8(text)) return 0;
  const auto wide = qw::Pattern::compile(lines[0]);
  const auto narrow = qw::Pattern::compile(lines[1]);
  if (!wide || !narrow) return 0;
  if (qw::settings::regex_for_glob(lines[0]) && !lines[0].contains('*')) std::abort();
  const bool covers = qw::settings::NamePattern(*wide).covers(qw::settings::NamePattern(*narrow));
  if (covers && narrow->matches(lines[2]) && !wide->matches(lines[2])) std::abort();
  return 0;
}
