#include "probes/systems/haproxy/haproxy_backend.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

constexpr MetricFamily kBackendUsable{
    "quorumwatch_backend_usable_servers", MetricType::gauge,
    "Servers that can receive new sessions from the proxy, including backup servers.", "member backend"};
constexpr MetricFamily kBackendExpected{
    "quorumwatch_backend_expected_servers", MetricType::gauge,
    "Expected number of usable servers: 1 (one_up), all enabled servers (all_up), or the most enabled "
    "servers ever seen up at the same time (automatic; 0 until the backend's first session).",
    "member backend expect"};
constexpr MetricFamily kBackendImbalance{
    "quorumwatch_backend_imbalance_ratio", MetricType::gauge,
    "Ratio of the busiest server's load to that of the other servers, adjusted for weight. Load is the "
    "number of times a server was selected, or its open sessions with leastconn. Absent below 100 selections "
    "or sessions, and with hash-based balancing.",
    "member backend"};
constexpr MetricFamily kBackendFailures{
    "quorumwatch_backend_failure_ratio", MetricType::gauge,
    "Fraction of recent responses (at least 20) that failed with a 5xx status, connection error or abort, "
    "for the worst server that passes its health checks.",
    "member backend"};
constexpr const MetricFamily* kHaproxyFamilies[] = {&kBackendUsable, &kBackendExpected, &kBackendImbalance,
                                                    &kBackendFailures};

using ServerState = wire::HaproxyServer::State;
constexpr Nanoseconds kRatioHolds = std::chrono::minutes(5);

/// False after a reload, and where a server or a weight has changed.
bool counts_on(const std::vector<wire::HaproxyServer>& before, const std::vector<wire::HaproxyServer>& now) {
  return std::ranges::equal(before, now, [](const auto& a, const auto& b) {
    return a.name == b.name && a.address == b.address && a.weight == b.weight && a.chosen <= b.chosen &&
           a.answers <= b.answers && a.failures <= b.failures;
  });
}

}  // namespace

std::span<const MetricFamily* const> haproxy_families() {
  return kHaproxyFamilies;
}

void HaproxyBackend::add(const wire::HaproxyBackend& said, std::string_view expect, SteadyTime now,
                         const Readings& out) {
  Servers usable;
  std::ranges::copy_if(said.servers, std::back_inserter(usable), &wire::HaproxyServer::is_usable);
  const auto count = [&said](ServerState state) {
    return std::ranges::count(said.servers, state, &wire::HaproxyServer::state);
  };
  const auto enabled = std::ssize(said.servers) - count(ServerState::off);
  used_ = used_ || said.used;
  most_up_ = std::min(enabled, std::max<std::ptrdiff_t>({1, most_up_, count(ServerState::up)}));
  const auto expected = expect == "all_up" ? std::max<std::ptrdiff_t>(enabled, 1) : used_ ? most_up_ : 0;
  out.add(kBackendUsable, usable.size());
  out.of("expect", expect).add(kBackendExpected, expect == "one_up" ? 1 : expected);
  weigh_load(said, now);
  weigh_failures(usable, now);
  if (now - load_.taken < kRatioHolds)
    out.add(kBackendImbalance, load_.value,
            load_.value >= 2 ? load_.server + " has at least twice the load of the other servers" : "");
  if (now - failures_.taken < kRatioHolds)
    out.add(
        kBackendFailures, failures_.value,
        failures_.value > 0.5 ? failures_.server + " passes its health checks but fails most requests" : "");
}

void HaproxyBackend::weigh_load(const wire::HaproxyBackend& said, SteadyTime now) {
  Servers servers;
  std::ranges::copy_if(said.servers, std::back_inserter(servers), [](const auto& one) {
    return one.is_usable() && !one.backup && !one.warming && one.weight > 0;
  });
  // A cookie brings sessions back without a choice, and leastconn chooses the faster server more often.
  const bool by_sessions = said.algorithm == "leastconn" && !said.sticky;
  const bool by_turns = said.algorithm == "roundrobin" || said.algorithm == "static-rr";
  if (!counts_on(load_.before, servers)) load_ = {servers, now, {}, {}};
  if (servers.size() < 2 || (!by_sessions && !by_turns)) return;
  double all = 0, weights = 0, most = 0, its_weight = 1;
  std::string busiest;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto load =
        static_cast<double>(by_sessions ? servers[i].sessions : servers[i].chosen - load_.before[i].chosen);
    const auto weight = static_cast<double>(servers[i].weight);
    all += load;
    weights += weight;
    if (load / weight > most / its_weight)
      std::tie(most, its_weight, busiest) = std::tuple(load, weight, servers[i].name);
  }
  // Both sides must be due enough for chance not to count.
  if (all < 100 || all * std::min(its_weight, weights - its_weight) / weights < 10) return;
  load_ = {std::move(servers), now, most / its_weight / (std::max(1.0, all - most) / (weights - its_weight)),
           busiest};
}

void HaproxyBackend::weigh_failures(const Servers& servers, SteadyTime now) {
  if (!counts_on(failures_.before, servers)) failures_ = {servers, now, {}, {}};
  for (std::size_t i = 0; i < servers.size(); ++i) {
    auto& before = failures_.before[i];
    const auto answers = servers[i].answers - before.answers;
    if (answers < 20) continue;
    const auto ratio = std::min(
        1.0, static_cast<double>(servers[i].failures - before.failures) / static_cast<double>(answers));
    before = servers[i];
    if (ratio < failures_.value && before.name != failures_.server && now - failures_.taken < kRatioHolds)
      continue;
    failures_.taken = now;
    failures_.value = ratio;
    failures_.server = before.name;
  }
}

}  // namespace qw::probes
