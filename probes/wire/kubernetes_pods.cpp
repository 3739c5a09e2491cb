#include "probes/wire/kubernetes_pods.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kLongestResourceVersion = 128;
constexpr std::size_t kLongestContinueToken = 8192;
constexpr std::uint64_t kLongestGraceSeconds = 365ULL * 24 * 3600;

bool looks_like_ip(std::string_view text) {
  return text.size() <= 45 && text.find_first_not_of("0123456789abcdefABCDEF:.") == std::string_view::npos;
}

std::string resource_version_in(JsonReader& metadata) {
  const auto version = metadata.text("resourceVersion");
  if (version.empty() || version.size() > kLongestResourceVersion)
    metadata.complain("resourceVersion", "a resource version");
  return std::string(version);
}

/// Such Pods stay in the API after they have ended, beside their successors.
bool is_replaced_by_controller(JsonReader& metadata) {
  for (auto& owner : metadata.list("ownerReferences")) {
    const auto kind = owner.text("kind");
    if (kind == "ReplicaSet" || kind == "ReplicationController" || kind == "Job") return true;
  }
  return false;
}

bool was_unready_before(JsonReader& status, WallTime time) {
  for (auto& condition : status.list("conditions")) {
    if (condition.text("type") != "Ready" || condition.text("status") == "True") continue;
    const auto since = parse_timestamp(condition.text("lastTransitionTime"));
    return since && *since < time;
  }
  return false;
}

/// deletionTimestamp is the end of the grace period, not the time of the request.
void read_deletion(JsonReader& metadata, JsonReader& status, KubernetesPod& pod) {
  if (!metadata.has("deletionTimestamp")) return;
  pod.grace_ends = parse_timestamp(metadata.text("deletionTimestamp"));
  // A grace period can be centuries long. Such a Pod is never overdue.
  if (!pod.grace_ends) {
    if (!parse_rfc3339(metadata.text("deletionTimestamp"))) metadata.complain("deletionTimestamp", "a time");
    pod.finished = true;
    return;
  }
  const auto grace =
      std::min(metadata.if_count("deletionGracePeriodSeconds").value_or(0), kLongestGraceSeconds);
  const auto deleted = *pod.grace_ends - std::chrono::seconds(static_cast<std::int64_t>(grace));
  pod.failed_before_deletion = was_unready_before(status, deleted);
  // RabbitMQ's operator allows seven days, during which the Pod may hold the quorum of a queue.
  pod.grace_ends = std::min<WallTime>(*pod.grace_ends, deleted + std::chrono::minutes(5));
}

KubernetesPod read_pod(JsonReader& object, std::string_view label) {
  auto metadata = object.inner("metadata");
  auto spec = object.if_inner("spec");
  auto status = object.if_inner("status");
  KubernetesPod pod;
  pod.name = metadata.text("name");
  if (!kubernetes::is_object_name(pod.name)) metadata.complain("name", "the name of a Pod");
  if (!label.empty()) pod.group = sanitize(metadata.if_inner("labels").text(label), kMaxNameBytes);
  pod.node = spec.text("nodeName");
  if (!pod.node.empty() && !kubernetes::is_object_name(pod.node))
    spec.complain("nodeName", "the name of a node");
  pod.address = status.text("podIP");
  if (!looks_like_ip(pod.address)) status.complain("podIP", "an IP address");
  // The node's address arrives first, which must not count as a separate change of the members.
  if (!pod.address.empty() && looks_like_ip(status.text("hostIP"))) pod.node_address = status.text("hostIP");
  read_deletion(metadata, status, pod);

  const auto phase = status.text("phase");
  if (phase != "Succeeded" && phase != "Failed") return pod;
  // The status keeps the address, but another Pod may have it by now.
  pod.address.clear();
  const auto reason = status.text("reason");
  const bool is_word = !reason.empty() && reason.size() <= 64 && std::ranges::all_of(reason, is_alphanumeric);
  pod.stopped = is_word ? reason : phase;
  pod.finished =
      pod.finished || is_replaced_by_controller(metadata) || (phase == "Succeeded" && !pod.grace_ends);
  return pod;
}

}  // namespace

Result<PodPage> parse_pod_page(std::string_view body, std::string_view label) {
  auto reply = JsonReader::of(body, kMaxPodPageBytes);
  // Any other JSON would pass for a list without Pods.
  if (reply.text("kind") != "PodList") reply.complain("kind", "PodList");
  auto metadata = reply.inner("metadata");
  PodPage page;
  page.resource_version = resource_version_in(metadata);
  page.next = metadata.text("continue");
  if (page.next.size() > kLongestContinueToken) metadata.complain("continue", "at most 8 KiB");
  for (auto& item : reply.list("items")) page.pods.push_back(read_pod(item, label));
  return reply.finish(std::move(page));
}

Result<PodEvent> parse_pod_event(std::string_view line, std::string_view label) {
  auto reply = JsonReader::of(line, kMaxPodEventBytes);
  const auto type = reply.text("type");
  auto object = reply.inner("object");
  PodEvent event;
  if (type == "ERROR") {
    event.type = PodEvent::Type::error;
    event.status = static_cast<unsigned>(std::min<std::uint64_t>(object.if_count("code").value_or(500), 599));
    event.message = object.text("message");
    return reply.finish(std::move(event));
  }
  if (type == "ADDED" || type == "MODIFIED" || type == "DELETED") {
    event.type = type == "DELETED" ? PodEvent::Type::deleted : PodEvent::Type::changed;
    event.pod = read_pod(object, label);
  } else if (type != "BOOKMARK") {
    reply.complain("type", "the type of a watch event");
  }
  auto metadata = object.inner("metadata");
  event.resource_version = resource_version_in(metadata);
  return reply.finish(std::move(event));
}

std::string parse_status_message(std::string_view body) {
  auto reply = JsonReader::of(body);
  return std::string(reply.text("message"));
}

Result<std::vector<std::string>> WatchLines::put(std::string_view bytes) {
  std::vector<std::string> lines;
  while (!bytes.empty()) {
    const auto end = bytes.find('\n');
    const auto piece = bytes.substr(0, end);
    if (partial_.size() + piece.size() > kMaxPodEventBytes)
      return fail(ErrorKind::too_large, "a watch event exceeds 4 MiB");
    partial_ += piece;
    if (end == std::string_view::npos) break;
    bytes.remove_prefix(end + 1);
    auto line = std::exchange(partial_, {});
    if (!trim(line).empty()) lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace qw::wire
