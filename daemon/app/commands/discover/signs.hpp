#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/app/commands/discover/host_files.hpp"

namespace qw::discover {

/// The arguments of a server and the configuration files that they name, to be searched for known texts. They
/// may contain secrets, so they are never printed.
class Signs {
 public:
  Signs(const Process& process, HostFiles& files);
  /// `signs` are separated by '|'. Comments and quotes in files do not count.
  bool has_any(std::string_view signs) const;

 private:
  void add_file(const Process& process, const std::string& path, HostFiles& files);
  std::vector<std::string> lines_;
};

}  // namespace qw::discover
