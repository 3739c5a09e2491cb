#pragma once
#include <span>
#include <string>

#include "daemon/core/model/round.hpp"
#include "daemon/history/recording/run.hpp"

/// Rounds as text: README.md.
namespace qw::recording {

/// The version of what write() writes.
inline constexpr unsigned kVersion = 1;

/// Appends rounds of one run, in order of time. The appended text is a complete recording.
void write(std::string& out, const Run& run, std::span<const RoundPtr> rounds);
/// The same, packed by gzip. The text is never in memory whole.
std::string write_packed(const Run& run, std::span<const RoundPtr> rounds);

}  // namespace qw::recording
