#include "config/file_fields.hpp"

#include <algorithm>

#include "daemon/core/base/ascii.hpp"

namespace qw::config {

void defaults_fields(Fields& fields, CommonFields& common) {
  fields.optional("interval", &common.interval, "Interval between probe rounds of a target, at least 100ms.");
  fields.optional("timeout", &common.timeout,
                  "Timeout of a whole probe round, including DNS lookups and connecting. Must not exceed "
                  "`interval`; the default is capped at `interval`.");
}

void target_fields(Fields& fields, CommonFields& common) {
  fields.required("system", &common.system,
                  "The type of the target: one of the systems below, in any letter case. `valkey`, `keydb`, "
                  "`mariadb`, `galera`, `postgresql` and `opensearch` select their system, and `patroni` and "
                  "`vault` are presets of `application`.");
  fields.required("name", &common.name,
                  "Value of the `target` label, unique per system: 1 to 128 of the characters "
                  "a-z, A-Z, 0-9, '_', '.', ':' and '-'.");
  fields.optional("interval", &common.interval, "Overrides `defaults.interval`.");
  fields.optional(
      "timeout", &common.timeout,
      "Overrides `defaults.timeout`. If omitted, the default is capped at the target's interval.");
  fields.optional("placement", Choice{&common.placement, {"every_node", kOneNode}},
                  "`every_node`: every daemon with this configuration probes the target independently. "
                  "`one_node`: only one of the daemons in `placement.peers` probes it. Use `one_node` for "
                  "expensive probes whose result is the same from anywhere, such as consumer lag.");
}

bool is_target_name(std::string_view name) {
  static constexpr std::size_t kLongest = 128;
  return !name.empty() && name.size() <= kLongest && std::ranges::all_of(name, [](char c) {
    return is_alphanumeric(c) || c == '_' || c == '.' || c == ':' || c == '-';
  });
}

}  // namespace qw::config
