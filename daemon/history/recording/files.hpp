#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/history/recording/reader.hpp"

/// Recordings on disk, compressed with gzip: a user's file, or the daemon's own directory. All calls block.
namespace qw::recording {

inline constexpr std::string_view kSuffix = ".rec.gz";
/// The rounds of `nodes` targets have their own files, so that they cannot displace those of the clusters.
inline constexpr std::string_view kMeshSuffix = ".mesh.rec.gz";

/// The recording's location in the state directory. Empty if there is no state directory.
std::string recording_directory(const std::string& state_directory);

/// A file, packed or not; "-" is standard input.
Result<void> read_file(const std::string& path, Reader& into);
/// Reads the daemon's recording from `since` on, oldest first. It may begin earlier.
Result<void> read_directory(const std::string& directory, WallTime since, Reader& into);
/// Empty if the directory cannot be read.
std::vector<storage::SeriesFile> list_recorded(const std::string& directory, std::string_view suffix);
/// The time of the first round in one of the daemon's files. Nothing if it cannot be read.
std::optional<WallTime> first_round_in(const std::string& path);

/// Deletes the daemon's recording.
void forget(const std::string& directory);

}  // namespace qw::recording
