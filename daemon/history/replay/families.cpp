#include "daemon/history/replay/families.hpp"

#include <map>

#include "probes/probe.hpp"

namespace qw::replay {

const MetricFamily* find_family(std::string_view name) {
  static const auto kFamilies = [] {
    std::map<std::string_view, const MetricFamily*> out;
    for (const auto* kind : probes::probe_kinds()) {
      for (const auto* family : kind->metrics) out.emplace(family->name, family);
    }
    return out;
  }();
  const auto found = kFamilies.find(name);
  return found == kFamilies.end() ? nullptr : found->second;
}

}  // namespace qw::replay
