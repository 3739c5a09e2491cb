#include "config/pod_source.hpp"

#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include "config/problems.hpp"
#include "daemon/core/base/kubernetes_names.hpp"
#include "daemon/core/base/pattern.hpp"

namespace qw::config {
namespace {

bool is_api_url(const std::string& text) {
  const auto url =
      Pattern::compile(R"(https?://(?:\[[[:xdigit:]:.]+\]|[\w.-]+)(?::\d{1,5})?(?:/[\w.~/-]*)?)");
  return url.value().matches(text);
}

void query_fields(Fields& fields, PodSource& source) {
  fields.required("namespace", &source.namespace_name, "The namespace of the Pods.");
  fields.optional("selector", &source.selector,
                  "A label selector, as for `kubectl get pods -l`. Required unless `group_by` is set.");
  std::optional<std::uint64_t> port;
  fields.optional("port", &port, "The port to probe on each Pod. Defaults to the system's default port.");
  fields.optional(
      "group_by", &source.group_by,
      "A Pod label. Each of its values becomes a target, named after the value. `$(group)` in the "
      "target's other keys is replaced by the value.");
  fields.optional(
      "forget_after", &source.forget_after,
      "With `group_by`: how long a target that has lost all its Pods alerts before it is removed. "
      "At most 7d.");
  source.port = port.value_or(0);

  fields.check("namespace", kubernetes::is_namespace(source.namespace_name),
               "expected the name of one namespace: lower-case letters, digits and '-'");
  fields.check("selector", !source.selector.empty() || !source.group_by.empty(),
               "is required unless 'group_by' is set");
  fields.check("selector", source.selector.empty() || kubernetes::is_selector(source.selector),
               fmt::format("{}: expected a label selector such as 'app=redis,tier in (a, b)'; inside braces, "
                           "a selector with a comma needs quotes",
                           quote(source.selector)));
  fields.check("port", !port || (*port >= 1 && *port <= 65535), "must be between 1 and 65535");
  fields.check(
      "group_by", source.group_by.empty() || kubernetes::is_label_key(source.group_by),
      fmt::format("{}: expected the key of a label, such as cnpg.io/cluster", quote(source.group_by)));
  fields.check("forget_after", !fields.is_set("forget_after") || !source.group_by.empty(),
               "needs 'group_by'");
  fields.check("forget_after", source.forget_after <= kLongestForgetAfter, "must be at most 7d");
}

void api_fields(Fields& fields, PodSource& source) {
  fields.optional(
      "api_server", &source.api_server,
      "URL of the API server, such as `https://10.0.7.1:6443`. If omitted in a Pod, the in-cluster "
      "API server is queried with the Pod's service account.");
  SecretFile token;
  fields.optional("token_file", &token,
                  "Token of an account with `list` and `watch` permission on the Pods of the namespace.");
  source.token_file = token.source;
  tls_fields(fields, source.tls);

  auto& url = source.api_server;
  if (!url.empty() && !url.contains("://")) url = "https://" + url;
  // The value is not quoted, because it may contain a password.
  fields.check("api_server", url.empty() || is_api_url(url),
               "expected a URL such as https://10.0.7.1:6443, without credentials or a query");
  fields.check("api_server", !url.starts_with("http://") || !source.tls.enabled,
               "http:// cannot be combined with 'tls'");
}

}  // namespace

bool PodSource::same_query(const PodSource& other) const {
  const auto query = [](const PodSource& source) {
    return std::tie(source.api_server, source.namespace_name, source.selector, source.group_by);
  };
  return query(*this) == query(other);
}

bool PodSource::same_watch(const PodSource& other) const {
  const auto login = [](const PodSource& source) {
    return std::tie(source.token_file, source.tls.ca_file, source.tls.cert_file, source.tls.key_file,
                    source.tls.server_name, source.tls.insecure_skip_verify);
  };
  return same_query(other) && login(*this) == login(other) && (token_file.empty() || file == other.file);
}

std::shared_ptr<PodSource> pod_source_fields(Fields& fields) {
  auto source = std::make_shared<PodSource>();
  source->where = fields.where("kubernetes");
  const bool given = fields.object("kubernetes",
                                   "Pods, including those that are not ready. Each member is named after its "
                                   "Pod, and its `host` is the node.",
                                   [&source](Fields& inner) {
                                     query_fields(inner, *source);
                                     api_fields(inner, *source);
                                   });
  return given ? source : nullptr;
}

Result<std::string> pod_member(const AddressSources& sources, const std::string& pod) {
  const auto port = sources.kubernetes->port;
  const auto text = sources.rule.dns_prefix + (port == 0 ? pod : fmt::format("{}:{}", pod, port));
  return sources.rule.canonical ? sources.rule.canonical(text) : Result<std::string>(text);
}

}  // namespace qw::config
