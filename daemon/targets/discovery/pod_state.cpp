#include "daemon/targets/discovery/pod_state.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/records.hpp"

namespace qw::members {
namespace {

std::optional<wire::KubernetesPod> pod_in(storage::Record fields) {
  if (fields.size() < 7 || !kubernetes::is_object_name(fields[1])) return std::nullopt;
  wire::KubernetesPod pod;
  pod.name = fields[1];
  pod.address = sanitize(fields[2]);
  pod.node = sanitize(fields[3], 253);
  pod.stopped = sanitize(fields[4]);
  pod.grace_ends = parse_timestamp(fields[5]);
  pod.failed_before_deletion = fields[6] == "1";
  if (fields.size() > 7) pod.node_address = sanitize(fields[7]);
  return pod;
}

}  // namespace

std::string query_key(const config::PodSource& source) {
  return fmt::format("{}\t{}\t{}\t{}", source.api_server, source.namespace_name, source.selector,
                     source.group_by);
}

std::string print_pod_state(const SavedPods& saved) {
  auto out = fmt::format("{} 1\n", kPodFormat.name);
  for (const auto& [query, set] : saved) {
    out += fmt::format("query\t{}\n", query);
    for (const auto& [value, group] : set.groups()) {
      out += fmt::format("group\t{}\t{}\n", value, print_timestamp(group.emptied));
      for (const auto& [name, pod] : group.pods) {
        out += fmt::format("pod\t{}\t{}\t{}\t{}\t{}\t{:d}{}\n", name, pod.address, pod.node, pod.stopped,
                           pod.grace_ends ? print_timestamp(*pod.grace_ends) : "", pod.failed_before_deletion,
                           pod.node_address.empty() ? "" : "\t" + pod.node_address);
      }
    }
  }
  return out;
}

storage::Parsed<SavedPods> parse_pod_state(std::string_view text) {
  std::map<std::string, PodSet::Groups> queries;
  PodSet::Groups* groups = nullptr;
  PodSet::Groups::value_type* group = nullptr;
  auto damage = storage::read_records(text, kPodFormat.name, '\t', [&](storage::Record fields) {
    const auto record = fields.front();
    if (record == "query" && fields.size() >= 5) {
      groups = &queries[fmt::format("{}\t{}\t{}\t{}", fields[1], fields[2], fields[3], fields[4])];
      group = nullptr;
    } else if (record == "group") {
      group = nullptr;
      const auto emptied = fields.size() < 3 ? std::nullopt : parse_timestamp(fields[2]);
      if (groups == nullptr || !emptied) return false;
      group = &*groups->try_emplace(std::string(fields[1])).first;
      group->second.emptied = *emptied;
    } else if (record == "pod") {
      auto pod = pod_in(fields);
      if (group == nullptr || !pod) return false;
      pod->group = group->first;
      group->second.pods.insert_or_assign(pod->name, *pod);
    } else if (record == "query" || !storage::is_well_formed(fields)) {
      // The following Pods may belong to another cluster, and would look like a split brain in this one.
      groups = nullptr;
      group = nullptr;
      return false;
    }
    return true;
  });

  SavedPods out;
  for (auto& [query, content] : queries) out.emplace(query, PodSet(std::move(content)));
  return {.value = std::move(out), .damage = std::move(damage)};
}

}  // namespace qw::members
