#include "daemon/web/metrics/member_metrics.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include "daemon/web/metrics/own_registry.hpp"

namespace qw::exporting {
namespace {

using enum MetricType;

constexpr MetricFamily kFailed{
    "quorumwatch_members_discovery_failed", gauge,
    "1 if service discovery for the target is failing. The last discovered members stay in use.",
    "system target"};
constexpr MetricFamily kFound{"quorumwatch_members_found", gauge,
                              "Number of member addresses of a target that uses service discovery.",
                              "system target"};
constexpr MetricFamily kDiscoveryError{
    "quorumwatch_members_discovery_error", gauge,
    "1 for each reason why service discovery for the target is failing: file, dns, config, or for the "
    "Kubernetes API unavailable, tls, authentication, permission, unreadable, limit or no_pods.",
    "system target reason"};
constexpr std::array kFamilies{kDiscoveryError, kFailed, kFound};

}  // namespace

struct MemberMetrics::Impl {
  struct Series {
    prometheus::Gauge *failed, *found;
    std::map<std::string_view, prometheus::Gauge*> errors = {};
  };
  explicit Impl(prometheus::Registry& registry)
      : failed(add_gauge(registry, kFailed)),
        found(add_gauge(registry, kFound)),
        errors(add_gauge(registry, kDiscoveryError)) {}

  GaugeFamily &failed, &found, &errors;
  std::map<TargetId, Series> all;
};

MemberMetrics::MemberMetrics(prometheus::Registry& registry) : impl_(std::make_unique<Impl>(registry)) {}
MemberMetrics::~MemberMetrics() = default;

void MemberMetrics::set(std::span<const FoundMembers> targets) {
  auto& [failed, found, errors, all] = *impl_;
  std::erase_if(all, [&](const auto& one) {
    if (std::ranges::find(targets, one.first, &FoundMembers::id) != targets.end()) return false;
    failed.Remove(one.second.failed);
    found.Remove(one.second.found);
    for (const auto& [reason, series] : one.second.errors) errors.Remove(series);
    return true;
  });
  for (const auto& target : targets) {
    auto at = all.find(target.id);
    if (at == all.end()) {
      const prometheus::Labels labels{{"system", target.id.system}, {"target", target.id.name}};
      at = all.emplace(target.id, Impl::Series{.failed = &failed.Add(labels), .found = &found.Add(labels)})
               .first;
    }
    at->second.failed->Set(target.failed ? 1 : 0);
    at->second.found->Set(static_cast<double>(target.count));
    auto& current = at->second.errors;
    std::erase_if(current, [&](const auto& one) {
      if (target.reasons.contains(one.first)) return false;
      errors.Remove(one.second);
      return true;
    });
    for (const auto reason : target.reasons) {
      if (current.contains(reason)) continue;
      current[reason] = &errors.Add(
          {{"system", target.id.system}, {"target", target.id.name}, {"reason", std::string(reason)}});
      current[reason]->Set(1);
    }
  }
}

std::vector<MetricFamily> MemberMetrics::families() {
  return {kFamilies.begin(), kFamilies.end()};
}

}  // namespace qw::exporting
