#include "config/target_files.hpp"

#include <fmt/format.h>
#include <glob.h>

#include <cerrno>
#include <cstddef>

#include "config/files.hpp"
#include "config/problems.hpp"

namespace qw::config {
namespace {

constexpr std::size_t kMaxTargetFiles = 1000;
constexpr std::string_view kWildcards = "*?[";

/// The directory of the configuration file is a path, not a pattern.
std::string without_wildcards(std::string_view path) {
  std::string out;
  for (const char c : path) {
    if (kWildcards.contains(c) || c == '\\') out += '\\';
    out += c;
  }
  return out;
}

/// A directory that cannot be listed may hide a team's targets.
int stop_unless_absent(const char* /*directory*/, int error) {
  return error == ENOENT || error == ENOTDIR ? 0 : 1;
}

}  // namespace

Result<std::vector<std::string>> match_target_files(const std::string& pattern, const std::string& file) {
  if (pattern.find_first_of(kWildcards) == std::string::npos)
    return std::vector<std::string>{resolve_path(pattern, file)};
  glob_t found{};
  const auto path = resolve_path(pattern, without_wildcards(file));
  // NOLINTNEXTLINE(concurrency-mt-unsafe): only the expansion of "~" is unsafe, and it is off.
  const int status = ::glob(path.c_str(), 0, stop_unless_absent, &found);
  std::vector<std::string> out;
  if (status == 0) out.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  if (status != 0 && status != GLOB_NOMATCH) {
    return fail(ErrorKind::config,
                fmt::format("cannot list the files that match {}; check the permissions of the directories",
                            quote(pattern)));
  }
  if (out.size() > kMaxTargetFiles)
    return fail(ErrorKind::config,
                fmt::format("{} matches more than {} files", quote(pattern), kMaxTargetFiles));
  return out;
}

}  // namespace qw::config
