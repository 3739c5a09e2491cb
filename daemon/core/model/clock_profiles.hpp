#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/base/time.hpp"

namespace qw {

/// Kerberos and signed requests tolerate no more, whatever the monitored system does.
inline constexpr Nanoseconds kUniversalClockLimit = std::chrono::minutes(5);

/// What a clock offset does to one kind of system, and from where on. Where each figure comes from stands
/// beside it in clock_profiles.cpp.
struct ClockProfile {
  std::string_view name;  ///< the word under `clock_profile:`
  Nanoseconds warning{};  ///< look into it
  /// The system stops, refuses or loses data; nothing: it never does, the profile is advice.
  std::optional<Nanoseconds> critical;
  std::string_view harm;  ///< a clause for people: "a node stops itself at 0.4 s (80 % of --max-offset)"

  /// By this limit a clock is proved skewed or proved in sync.
  Nanoseconds limit() const { return critical.value_or(warning); }
  /// The offset from which a person is paged.
  Nanoseconds paging() const { return critical.value_or(kUniversalClockLimit); }
  /// What an offset beyond paging() does, as a clause.
  std::string_view harm_of_page() const {
    return critical ? harm : "certificates, tokens and Kerberos tickets can be rejected";
  }
};

/// All of them; the first, "default", serves where nothing is said.
std::span<const ClockProfile> clock_profiles();
/// The default one for an empty or unknown name.
const ClockProfile& clock_profile(std::string_view name);
/// All limits as a Markdown table, for the configuration reference.
const std::string& describe_clock_profiles();

}  // namespace qw
