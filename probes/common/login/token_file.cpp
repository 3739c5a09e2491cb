#include "probes/common/login/token_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "daemon/core/base/text.hpp"

namespace qw::probes {

Result<Secret> read_token_file(const std::string& path) {
  constexpr std::size_t kMaxBytes = std::size_t{64} << 10U;
  const auto problem = [&path](std::string_view what) {
    return fail(ErrorKind::config, fmt::format("{}: {}", sanitize(path, 4096), what));
  };
  // Reading a pipe or a device could block forever.
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    return problem(error == std::errc::permission_denied ? "permission denied" : "no such file");
  std::ifstream in(path, std::ios::binary);
  if (!in) return problem("cannot open the file: check its permissions");
  std::string text(kMaxBytes + 1, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  Secret token{std::string(trim(text))};
  std::ranges::fill(text, '\0');
  if (text.size() > kMaxBytes) return problem("the file is larger than 64 KiB");
  if (token.empty()) return problem("the file contains no token");
  return token;
}

}  // namespace qw::probes
