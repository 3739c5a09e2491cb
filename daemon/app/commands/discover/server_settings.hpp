#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/app/commands/discover/host_files.hpp"

namespace qw::discover {

/// The arguments of a server and the lines of its configuration files, in any common syntax. They may contain
/// secrets, so only hosts and ports are extracted. Lists of keys, signs and paths are separated by '|'.
class ServerSettings {
 public:
  explicit ServerSettings(std::string_view text) { add_text(text); }
  /// The server reads `usual_paths` without an argument that names them.
  ServerSettings(const Process& process, HostFiles& files, std::string_view usual_paths);

  /// Comments and quotes in files do not count.
  bool has_any(std::string_view signs) const;
  std::vector<std::uint16_t> ports(std::string_view keys) const;
  std::vector<std::string> hosts(std::string_view keys) const;

 private:
  void add_path(const Process& process, const std::string& path, HostFiles& files);
  void add_text(std::string_view text);
  /// The value that begins with `rest` in this line, and may continue in the next lines.
  std::string value_at(std::size_t line, std::string_view rest) const;
  std::vector<std::string> items(std::string_view keys) const;

  std::vector<std::string> lines_;
};

}  // namespace qw::discover
