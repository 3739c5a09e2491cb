#pragma once
#include <map>
#include <memory>
#include <string>

#include "daemon/core/files/stored_file.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// A few values that a probe keeps across a restart, in one file below the storage directory. They also
/// outlast a change of members. The file is read and written in the background, so the disk cannot fail a
/// probe round.
class Bookmarks {
 public:
  /// Keys and values contain neither spaces nor line breaks.
  using Values = std::map<std::string, std::string>;

  /// `what` distinguishes the files of one target.
  Bookmarks(const ProbeContext& context, std::string_view what);

  /// Call it in every round. Returns true once, when the stored values have been added to values(). That is
  /// the first call unless the disk is slow. A file that is missing or not read in time has no values.
  Task<bool> load();
  bool is_loaded() const { return loaded_; }
  Values& values();
  /// Starts to write the values if they have changed. Adds a warning if writing fails or hangs.
  void save(Facts& into);

  /// Marks the files of existing probes as used, and deletes those that have been unused for 30 days. Blocks.
  static void remove_unused(const std::string& storage);
  /// Runs until it is canceled.
  static Task<void> remove_unused_daily(const Clock* clock, async::WorkerPool* disk, std::string storage);

  static constexpr storage::Format kFormat{"quorumwatch-bookmarks",
                                           [](std::string_view) { return 4UZ << 20U; }};
  static storage::Parsed<Values> parse(std::string_view text);
  static std::string print(const Values& values);

 private:
  struct File;
  struct State;

  async::WorkerPool* disk_;
  const Clock* clock_;
  std::shared_ptr<State> state_;
  bool loaded_ = false;
};

}  // namespace qw::probes
