// The Kubernetes API's Pod lists, watch streams and EndpointSlices, and the state file. How a stream is cut
// into reads makes no difference, and whatever a server sends can be saved and read back.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/targets/discovery/pod_state.hpp"
#include "daemon/targets/discovery/slice_list.hpp"
#include "probes/wire/kubernetes_pods.hpp"

namespace {

using namespace qw;

constexpr std::string_view kLabel = "cnpg.io/cluster";
const WallTime kNow(std::chrono::seconds(1'800'000'000));

void hold(bool condition) {
  if (!condition) std::abort();
}

std::vector<std::string> lines_of(std::string_view stream, std::size_t piece) {
  wire::WatchLines splitter;
  std::vector<std::string> out;
  for (std::size_t at = 0; at < stream.size(); at += piece) {
    const auto lines = splitter.put(stream.substr(at, piece));
    if (!lines) return {};
    out.insert(out.end(), lines->begin(), lines->end());
  }
  return out;
}

void check(const members::PodSet& pods) {
  std::size_t size = 0;
  for (const auto& [name, group] : pods.groups()) {
    size += group.pods.size();
    for (const auto& pod : pods.members(name, kNow))
      hold(kubernetes::is_object_name(pod.name) && pod.address.empty() != pod.no_address.empty());
  }
  hold(size == pods.size());
  const std::string query = members::query_key({});
  const auto again = members::parse_pod_state(members::print_pod_state({{query, pods}})).value;
  hold(again && again->at(query).groups() == pods.groups());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  members::PodSet pods;
  if (const auto page = wire::parse_pod_page(text, kLabel)) pods.replace(page->pods, kNow);
  const auto lines = lines_of(text, size + 1);
  hold(lines == lines_of(text, 7));
  for (const auto& line : lines) {
    const auto event = wire::parse_pod_event(line, kLabel);
    if (event && event->type == wire::PodEvent::Type::changed) pods.put(event->pod, kNow);
    if (event && event->type == wire::PodEvent::Type::deleted) pods.erase(event->pod.name, kNow);
  }
  check(pods);
  if (const auto slices = members::parse_slice_list(text)) {
    for (const auto& name : slices->names) hold(kubernetes::is_object_name(name));
  }
  static_cast<void>(wire::parse_status_message(text));
  if (const auto saved = members::parse_pod_state(text).value)
    hold(members::parse_pod_state(members::print_pod_state(*saved)).damage.empty());
  return 0;
}
