#pragma once
#include <map>
#include <string>
#include "probes/probe.hpp"

namespace qw::probes {

/// A few values that a probe keeps over a restart, in one file below the storage folder.
class Bookmarks {
 public:
  /// Keys and values have neither blanks nor line breaks.
  using Values = std::map<std::string, std::string>;

  /// `what` tells the files of one target apart.
  Bookmarks(const ProbeContext& context, std::string_view what);

  /// Reads the file, the first time only; whether this was it. One that is missing or damaged has no values.
  Task<bool> load();
  Values& values() { return values_; }
  /// Writes them where they have changed; a warning where that fails.
  Task<void> save(Facts& into);

  static Values parse(std::string_view text);

 private:
  ProbeContext context_;
  std::string path_;  ///< empty: nothing is kept
  bool loaded_ = false;
  Values values_, saved_;
};

}  // namespace qw::probes
