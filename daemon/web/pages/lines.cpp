#include "daemon/web/pages/lines.hpp"

#include <algorithm>

#include "daemon/web/pages/html.hpp"

namespace qw::status {

std::string escaped_lines(std::string_view text, std::size_t max_bytes) {
  std::string out;
  for (std::size_t at = 0; at < text.size() && at < max_bytes;) {
    const auto end = std::min(text.find('\n', at), text.size());
    out += escaped(text.substr(at, end - at), max_bytes - at);
    if (end < text.size()) out += '\n';
    at = end + 1;
  }
  return out;
}

}  // namespace qw::status
