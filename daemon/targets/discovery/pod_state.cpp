#include "daemon/targets/discovery/pod_state.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>
#include <vector>

#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::members {
namespace {

constexpr std::string_view kPodStateHeader = "quorumwatch-pods 1";

std::optional<wire::KubernetesPod> pod_in(const std::vector<std::string_view>& fields) {
  if (fields.size() < 7 || !kubernetes::is_object_name(fields[1])) return std::nullopt;
  wire::KubernetesPod pod;
  pod.name = fields[1];
  pod.address = sanitize(fields[2]);
  pod.node = sanitize(fields[3], 253);
  pod.stopped = sanitize(fields[4]);
  pod.grace_ends = parse_timestamp(fields[5]);
  pod.failed_before_deletion = fields[6] == "1";
  return pod;
}

}  // namespace

std::string query_key(const config::PodSource& source) {
  return fmt::format("{}\t{}\t{}\t{}", source.api_server, source.namespace_name, source.selector,
                     source.group_by);
}

std::string print_pod_state(const SavedPods& saved) {
  auto out = fmt::format("{}\n", kPodStateHeader);
  for (const auto& [query, set] : saved) {
    out += fmt::format("query\t{}\n", query);
    for (const auto& [value, group] : set.groups()) {
      out += fmt::format("group\t{}\t{}\n", value, print_timestamp(group.emptied));
      for (const auto& [name, pod] : group.pods) {
        out +=
            fmt::format("pod\t{}\t{}\t{}\t{}\t{}\t{:d}\n", name, pod.address, pod.node, pod.stopped,
                        pod.grace_ends ? print_timestamp(*pod.grace_ends) : "", pod.failed_before_deletion);
      }
    }
  }
  return out;
}

Result<SavedPods> parse_pod_state(std::string_view text) {
  const auto lines = split(text, '\n');
  if (lines.empty() || lines.front() != kPodStateHeader)
    return fail(ErrorKind::protocol, fmt::format("the file does not begin with '{}'", kPodStateHeader));
  std::map<std::string, PodSet::Groups> queries;
  PodSet::Groups* groups = nullptr;
  PodSet::Groups::value_type* group = nullptr;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto fields = split(lines[i], '\t');
    const auto invalid = [i] { return fail(ErrorKind::protocol, fmt::format("line {} is invalid", i + 1)); };
    const auto record = fields.empty() ? std::string_view() : fields.front();
    if (record == "query") {
      if (fields.size() < 5) return invalid();
      groups = &queries[fmt::format("{}\t{}\t{}\t{}", fields[1], fields[2], fields[3], fields[4])];
      group = nullptr;
    } else if (record == "group") {
      const auto emptied = fields.size() < 3 ? std::nullopt : parse_timestamp(fields[2]);
      if (groups == nullptr || !emptied) return invalid();
      group = &*groups->try_emplace(std::string(fields[1])).first;
      group->second.emptied = *emptied;
    } else if (record == "pod") {
      auto pod = pod_in(fields);
      if (group == nullptr || !pod) return invalid();
      pod->group = group->first;
      group->second.pods.insert_or_assign(pod->name, *pod);
    }
  }
  SavedPods out;
  for (auto& [query, content] : queries) out.emplace(query, PodSet(std::move(content)));
  return out;
}

}  // namespace qw::members
