#pragma once
#include <compare>
#include <string>
#include <string_view>

namespace qw::members {

/// The values of the `reason` label of quorumwatch_members_discovery_error.
namespace reason {
inline constexpr std::string_view kFile = "file";
inline constexpr std::string_view kDns = "dns";
inline constexpr std::string_view kConfig = "config";
inline constexpr std::string_view kUnavailable = "unavailable";
inline constexpr std::string_view kTls = "tls";
inline constexpr std::string_view kAuthentication = "authentication";
inline constexpr std::string_view kPermission = "permission";
inline constexpr std::string_view kUnreadable = "unreadable";
inline constexpr std::string_view kLimit = "limit";
inline constexpr std::string_view kNoPods = "no_pods";
}  // namespace reason

/// Why the discovered members may be incomplete or outdated.
struct Failure {
  std::string text;
  std::string_view reason;
  auto operator<=>(const Failure&) const = default;
};

}  // namespace qw::members
