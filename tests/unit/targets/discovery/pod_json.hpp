#pragma once
#include <fmt/format.h>

#include <string>
#include <string_view>

/// Replies of the Kubernetes API. The label `cluster` is the Pod's name up to its last '-'.
namespace qw::members::test {

/// `metadata` and `status` are further fields, each with a leading comma.
inline std::string pod_json(std::string_view name, std::string_view address, std::string_view metadata = "",
                            std::string_view status = "") {
  return fmt::format(R"({{"metadata":{{"name":"{}","resourceVersion":"8","labels":{{"cluster":"{}"}}{}}},)"
                     R"("spec":{{"nodeName":"node-a"}},"status":{{"podIP":"{}"{}}}}})",
                     name, name.substr(0, name.rfind('-')), metadata, address, status);
}

inline std::string page_json(std::string_view pods, std::string_view next = "") {
  return fmt::format(
      R"({{"kind":"PodList","metadata":{{"resourceVersion":"7","continue":"{}"}},"items":[{}]}})", next,
      pods);
}

inline std::string event_json(std::string_view type, std::string_view object) {
  return fmt::format("{{\"type\":\"{}\",\"object\":{}}}\n", type, object);
}

}  // namespace qw::members::test
