#include "probes/signals/backends/backend_history.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>
#include <tuple>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "probes/signals/backends/backend_metrics.hpp"

namespace qw::signals {
namespace {

constexpr Nanoseconds kRatioHolds = std::chrono::minutes(5);
constexpr Nanoseconds kFailuresHold = std::chrono::minutes(15);
constexpr std::uint64_t kFewestAnswers = 20;
/// A connection that has not failed by then is established.
constexpr Nanoseconds kConnectRetries = std::chrono::seconds(30);
constexpr std::array<std::string_view, 4> kExpectLabels{"automatic", "all_up", "one_up", "ignore"};

/// False after a reload, and if a server or a weight has changed.
bool counts_on(const std::vector<BackendServer>& before, const std::vector<BackendServer>& now) {
  return std::ranges::equal(before, now, [](const auto& a, const auto& b) {
    return a.name == b.name && a.address == b.address && a.weight == b.weight && a.chosen <= b.chosen &&
           a.answers <= b.answers && a.failures <= b.failures;
  });
}

Reading backend_reading(const MetricFamily& family, const ProxyBackend& backend, double value,
                        std::string detail = {}) {
  return {&family, {{"member", backend.member}, {"backend", backend.name}}, value, std::move(detail)};
}

/// With one_up, the standbys are down by design.
std::string name_down_servers(const ProxyBackend& backend) {
  std::vector<std::string_view> names;
  for (const auto& server : backend.servers) {
    if (server.health == ServerHealth::down) names.push_back(server.name);
  }
  if (names.empty() || backend.expect == BackendExpectation::one_up) return "";
  return name_some(names) + (names.size() == 1 ? " is down" : " are down");
}

}  // namespace

void BackendHistory::evaluate(const ProxyBackend& backend, std::vector<Reading>& out) {
  count_servers(backend, out);
  const auto now = backend.asked.received;
  Servers usable;
  std::ranges::copy_if(backend.servers, std::back_inserter(usable), &BackendServer::is_usable);
  weigh_load(backend, now);
  weigh_failures(usable, now);

  const auto is_out_by_plan = [](const BackendServer& server) {
    return server.backup || server.health == ServerHealth::disabled;
  };
  // During maintenance, a backup server may answer every request with an error page.
  if (std::ranges::all_of(backend.servers, is_out_by_plan)) {
    outage_ = {};
  } else {
    weigh_outage(usable, now);
  }

  const auto add = [&](const MetricFamily& family, const Ratio& ratio, std::string detail) {
    // A plain rule reads the failures, and its warning must not end soon after the clients have given up.
    const bool is_warning = &ratio == &failures_ && ratio.value > 0.5;
    if (ratio.value && now - ratio.taken < (is_warning ? kFailuresHold : kRatioHolds))
      out.push_back(backend_reading(family, backend, *ratio.value, std::move(detail)));
  };
  add(kBackendImbalance, load_,
      load_.value >= 2 ? load_.server + " has at least twice the load of the other servers" : "");
  add(kBackendFailures, failures_,
      failures_.value > 0.5 ? failures_.server + " passes its health checks but fails most requests" : "");
  add(kBackendAllFailing, outage_, "");
}

void BackendHistory::count_servers(const ProxyBackend& backend, std::vector<Reading>& out) {
  const auto count = [&backend](const auto& holds) { return std::ranges::count_if(backend.servers, holds); };
  const auto regular = [&count](ServerHealth health) {
    return count([health](const BackendServer& server) { return !server.backup && server.health == health; });
  };
  const auto usable = count(&BackendServer::is_usable);
  const auto enabled = count(&BackendServer::is_enabled);
  const auto usable_regular =
      count([](const BackendServer& server) { return !server.backup && server.is_usable(); });
  if (usable_regular > 0) disabled_while_serving_ = regular(ServerHealth::disabled);
  // Slots without an address are normal beside filled ones, even if an operator disables all of those.
  const bool lost_addresses = usable_regular == 0 && regular(ServerHealth::unresolved) > 0 &&
                              regular(ServerHealth::disabled) <= disabled_while_serving_;
  used_ = used_ || backend.used;
  most_up_ = backend.most_up_since(std::max(most_up_, backend.most_up));

  std::ptrdiff_t expected = used_ ? std::max<std::ptrdiff_t>(most_up_, lost_addresses ? 1 : 0) : 0;
  if (backend.expect == BackendExpectation::all_up) expected = std::max<std::ptrdiff_t>(enabled, 1);
  if (backend.expect == BackendExpectation::one_up) expected = 1;
  out.push_back(
      backend_reading(kBackendUsable, backend, static_cast<double>(usable),
                      lost_addresses && expected > 0
                          ? "service discovery returns no address: the servers are in MAINT (resolution)"
                          : name_down_servers(backend)));
  out.push_back(backend_reading(kBackendExpected, backend, static_cast<double>(expected)));
  out.back().labels.emplace_back("expect", kExpectLabels[std::to_underlying(backend.expect)]);

  if (backend.expect == BackendExpectation::one_up || count(&BackendServer::backup) == 0) return;
  const bool on_backup = expected > 0 && usable > 0 && usable_regular == 0 &&
                         (lost_addresses || regular(ServerHealth::down) > 0);
  out.push_back(backend_reading(kBackendOnBackup, backend, on_backup ? 1 : 0));
}

void BackendHistory::weigh_load(const ProxyBackend& backend, SteadyTime now) {
  Servers servers;
  std::ranges::copy_if(backend.servers, std::back_inserter(servers), [](const auto& server) {
    return server.is_usable() && !server.backup && !server.warming && server.weight > 0;
  });
  const bool by_sessions = backend.balancing == Balancing::sessions;
  if (!counts_on(load_.before, servers)) load_ = {servers, now, {}, {}};
  if (servers.size() < 2 || (!by_sessions && backend.balancing != Balancing::selections)) return;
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
  // Both sides need a large enough share to rule out chance.
  if (all < 100 || all * std::min(its_weight, weights - its_weight) / weights < 10) return;
  load_ = {std::move(servers), now, most / its_weight / (std::max(1.0, all - most) / (weights - its_weight)),
           busiest};
}

void BackendHistory::weigh_failures(const Servers& servers, SteadyTime now) {
  if (!counts_on(failures_.before, servers)) failures_ = {servers, now, {}, {}};
  for (std::size_t i = 0; i < servers.size(); ++i) {
    auto& before = failures_.before[i];
    const auto answers = servers[i].answers - before.answers;
    if (answers < kFewestAnswers) continue;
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

void BackendHistory::weigh_outage(const Servers& servers, SteadyTime now) {
  // The verdict outlasts a reload, which may happen every few seconds.
  if (!counts_on(outage_.before, servers)) outage_.before = servers;
  std::uint64_t answers = 0, failures = 0, undecided = 0;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    answers += servers[i].answers - outage_.before[i].answers;
    failures += servers[i].failures - outage_.before[i].failures;
    undecided += servers[i].undecided;
  }
  const bool succeeded = answers > failures + undecided;
  if (!succeeded && failures < kFewestAnswers) {
    if (outage_.value == 1 && answers > 2 * failures && now - outage_.taken > kConnectRetries)
      outage_.value = 0;
    return;
  }
  // Many open sessions beside the failures are long-lived ones that work.
  const bool all_failed = !succeeded && failures >= answers - answers / 4;
  outage_ = {servers, now, all_failed ? 1 : 0, {}};
}

}  // namespace qw::signals
