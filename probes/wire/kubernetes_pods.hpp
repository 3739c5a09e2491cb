#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// The Kubernetes API's replies about Pods: a page of a list, and the events of a watch.
namespace qw::wire {

/// etcd stores at most 1.5 MiB per object, in a denser encoding than JSON.
inline constexpr std::size_t kMaxPodEventBytes = 4 << 20;
inline constexpr std::size_t kMaxPodPageBytes = 16 << 20;

/// The little that discovery keeps of a Pod.
struct KubernetesPod {
  std::string name;
  std::string group;    ///< the value of the label that was requested
  std::string address;  ///< empty if it has none, or has stopped and so released it
  std::string node;
  std::string stopped;  ///< why its containers have ended for good ("Evicted"); empty if they have not
  /// It has ended and nothing is missing: it completed, or its controller replaces it under another name.
  bool finished = false;
  std::optional<WallTime> grace_ends;  ///< set once it is being deleted; at most 5 minutes later
  /// It was not ready when its deletion began, as on a node that has failed.
  bool failed_before_deletion = false;
  std::string node_address = {};
  bool operator==(const KubernetesPod&) const = default;
};

struct PodPage {
  std::vector<KubernetesPod> pods;
  std::string resource_version;
  std::string next;  ///< the token for the next page; empty on the last one
};
/// `label`: the label whose value becomes KubernetesPod::group; may be empty.
Result<PodPage> parse_pod_page(std::string_view body, std::string_view label);

struct PodEvent {
  enum class Type : std::uint8_t { changed, deleted, bookmark, error };
  Type type = Type::bookmark;
  KubernetesPod pod;             ///< changed, deleted
  std::string resource_version;  ///< all but error
  unsigned status = 0;           ///< error: an HTTP status code
  std::string message;           ///< error: as the server wrote it
};
Result<PodEvent> parse_pod_event(std::string_view line, std::string_view label);

/// The message of a Status object, as the server wrote it. Empty if `body` is not one.
std::string parse_status_message(std::string_view body);

/// Splits the body of a watch into its events, one per line.
class WatchLines {
 public:
  /// The lines that `bytes` completes. Errors: too_large, after which the stream is unusable.
  Result<std::vector<std::string>> put(std::string_view bytes);

 private:
  std::string partial_;
};

}  // namespace qw::wire
