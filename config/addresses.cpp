#include "config/addresses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "config/fields.hpp"
#include "config/pod_source.hpp"
#include "config/problems.hpp"
#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/typed_text.hpp"

namespace qw::config {
namespace {

constexpr std::size_t kMostSources = 64;
constexpr std::size_t kLongestName = 253;
constexpr std::array<std::string_view, 3> kEndings{".yml", ".yaml", ".json"};

/// As Prometheus wants it: one '*' in the last part of the path, and an ending that says the format.
bool is_pattern(std::string_view text) {
  const auto dot = text.rfind('.');
  if (dot == std::string_view::npos) return false;
  const auto star = text.find('*');
  if (star != std::string_view::npos &&
      (text.find('*', star + 1) != std::string_view::npos || text.find('/', star) != std::string_view::npos))
    return false;
  return std::ranges::find(kEndings, lower_case(text.substr(dot))) != kEndings.end();
}

bool is_service(std::string_view name) {
  if (name.size() > kLongestName || name.contains("..") || name.ends_with('.')) return false;
  if (!name.contains("._tcp.") && !name.contains("._udp.")) return false;
  return std::ranges::all_of(name,
                             [](char c) { return is_alphanumeric(c) || c == '-' || c == '_' || c == '.'; });
}

Result<std::string> canonical(const AddressRule& rule, const std::string& text) {
  return rule.canonical ? rule.canonical(text) : Result<std::string>(text);
}

void check_names(Fields& fields, const AddressSources& sources) {
  for (const auto& name : sources.dns) {
    if (names_service(name)) {
      fields.check(
          "dns", is_service(name),
          fmt::format("{}: expected an SRV name such as _etcd-client._tcp.example", quote_typed(name)));
      continue;
    }
    const auto host = canonical(sources.rule, sources.rule.dns_prefix + name);
    fields.check("dns", host.has_value(),
                 host ? "" : fmt::format("{}: {}", quote_typed(name), host.error().message()));
  }
}

}  // namespace

bool AddressSources::same_places(const AddressSources& other) const {
  const bool same_pods = kubernetes && other.kubernetes ? kubernetes->same_query(*other.kubernetes) &&
                                                              kubernetes->port == other.kubernetes->port
                                                        : kubernetes == other.kubernetes;
  return key == other.key && files == other.files && dns == other.dns && addresses == other.addresses &&
         refresh == other.refresh && same_pods;
}

bool names_service(std::string_view name) {
  return name.starts_with('_');
}

void source_fields(Fields& fields, AddressSources& sources) {
  fields.optional("files", &sources.files,
                  "Files in the format of Prometheus' `file_sd_configs`, with the extension .json, .yml or "
                  ".yaml. Their `targets` are the members; their `labels` are ignored, so all groups form "
                  "one target. The last path segment "
                  "may contain one `*`. The files are checked every 5s.");
  fields.optional(
      "dns", &sources.dns,
      "DNS names to resolve. A name that begins with `_` is an SRV name, whose records list the members and "
      "their ports. For HOST or HOST:PORT, each address is a member; with `tls`, the certificates must then "
      "include the addresses, unless `server_name` is set. A headless Service needs "
      "`publishNotReadyAddresses: true`. Otherwise, an unhealthy member is probed only while the cluster "
      "counts it as a voter or node, and until the daemon restarts.");
  sources.kubernetes = pod_source_fields(fields);
  fields.optional("addresses", &sources.addresses, "Static addresses, in addition to the discovered ones.");
  fields.optional("refresh", &sources.refresh,
                  "Interval between DNS queries for a name, at least 5s. A response is cached for its TTL.");
  for (const auto& pattern : sources.files) {
    fields.check("files", is_pattern(pattern),
                 fmt::format("{}: expected a file that ends in .json, .yml or .yaml; one '*' is allowed, in "
                             "the file name only",
                             quote(pattern)));
  }
  check_names(fields, sources);
  if (sources.kubernetes && sources.kubernetes->port <= 65535) {
    const auto member = pod_member(sources, "pod");
    fields.check(
        "kubernetes", member.has_value(),
        member ? "" : fmt::format("a Pod cannot be used as an address here: {}", member.error().message()));
  }
  for (const auto& address : sources.addresses) {
    const auto good = canonical(sources.rule, address);
    fields.check("addresses", good.has_value(),
                 good ? "" : fmt::format("{}: {}", quote_typed(address), good.error().message()));
  }
  const auto most = std::max(sources.files.size(), sources.dns.size());
  fields.check(sources.files.size() == most ? "files" : "dns", most <= kMostSources,
               fmt::format("has more than {} entries", kMostSources));
  fields.check("refresh", sources.refresh >= kShortestRefresh,
               fmt::format("must be at least {}", format_duration(kShortestRefresh)));
}

}  // namespace qw::config
