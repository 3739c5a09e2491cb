#include "daemon/app/stop_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw {
namespace {

constexpr std::string_view kNotALock =
    "This is not a lock: two callers can both get yes, so stop one host or batch at a time.";
constexpr std::size_t kMaxStopReasonBytes = 2'000;
constexpr std::pair<std::string_view, bool StopOutcome::*> kStopFlags[] = {
    {"permanent", &StopOutcome::permanent},
    {"accepted", &StopOutcome::accepted},
    {"failover", &StopOutcome::failover},
    {"may_lose_data", &StopOutcome::may_lose_data}};

std::string_view answer_name(StopAnswer answer) {
  return kStopAnswerNames.at(std::to_underlying(answer));
}

void write_target_id(const TargetId& id, exporting::JsonStream& out) {
  out.key("system").text(id.system);
  out.key("target").text(id.name);
}

}  // namespace

Result<void> validate_stop_hosts(std::span<const std::string> hosts) {
  constexpr std::size_t kMaxHosts = 100;
  if (hosts.empty() || hosts.size() > kMaxHosts)
    return fail(ErrorKind::config, fmt::format("ok-to-stop needs 1 to {} hosts", kMaxHosts));
  for (const auto& host : hosts) {
    if (!is_valid_host(host))
      return fail(
          ErrorKind::config,
          fmt::format("expected a host name or an IP address without a port, got '{}'", sanitize(host)));
  }
  return {};
}

StopAnswer StopReport::answer() const {
  const bool is_known = std::ranges::all_of(hosts, [](const auto& host) { return host.second.known; });
  const bool has_clusters = !clusters.empty() || !unaffected.empty();
  auto out = is_known && !hosts.empty() && has_clusters ? StopAnswer::yes : StopAnswer::unknown;
  for (const auto& [id, outcome] : clusters) out = std::max(out, outcome.answer);
  return out;
}

std::string StopReport::json() const {
  return exporting::json_object([this](exporting::JsonStream& body) {
    body.key("answer").text(answer_name(answer()));
    body.key("hosts").objects(hosts, [](const auto& host, auto& out) {
      out.key("host").text(host.first);
      out.key("known").value(host.second.known);
      out.key("members").texts(host.second.members | std::views::take(wire::kMaxJsonEntries));
    });
    body.key("clusters").objects(clusters, [](const auto& cluster, auto& out) {
      write_target_id(cluster.first, out);
      out.key("answer").text(answer_name(cluster.second.answer));
      out.key("reason").text(cluster.second.reason);
      for (const auto& [key, flag] : kStopFlags) out.key(key).value(cluster.second.*flag);
    });
    body.key("unaffected").objects(unaffected, write_target_id);
    body.key("note").text(kNotALock);
  });
}

std::string StopReport::text() const {
  if (clusters.empty() && unaffected.empty())
    return "unknown  this daemon monitors no cluster; set QUORUMWATCH_URL to one that does\n";
  std::string answers, mapping;
  for (const auto& [id, outcome] : clusters)
    answers +=
        fmt::format("{:<8} {} {}: {}\n", answer_name(outcome.answer), id.system, id.name, outcome.reason);
  for (const auto& [name, host] : hosts) {
    if (!host.known) {
      answers += fmt::format(
          "unknown  {}: cannot identify this host; use a name from the Hosts page, or add it to `hosts` in "
          "the "
          "configuration\n",
          name);
    } else if (host.members.empty()) {
      mapping += fmt::format("{} runs no known member of a cluster.\n", name);
    } else {
      mapping += fmt::format("{} runs {}.\n", name, name_some(host.members, 50));
    }
  }
  return fmt::format("{}\n{}{}\n", answers.empty() ? "yes      no cluster is affected\n" : answers, mapping,
                     kNotALock);
}

Result<StopReport> StopReport::parse(std::string_view body) {
  auto reader = wire::JsonReader::of(body, kMaxStopReportBytes);
  StopReport out;
  for (auto& host : reader.list("hosts")) {
    const auto members = host.names("members");
    out.hosts[host.name("host")] = {.known = host.flag("known"), .members = {members.begin(), members.end()}};
  }
  for (auto& cluster : reader.list("clusters")) {
    auto& outcome = out.clusters[{cluster.name("system"), cluster.name("target")}];
    const auto word = cluster.text("answer");
    if (word != "yes") outcome.answer = word == "no" ? StopAnswer::no : StopAnswer::unknown;
    outcome.reason = sanitize(cluster.text("reason"), kMaxStopReasonBytes);
    for (const auto& [key, flag] : kStopFlags) outcome.*flag = cluster.flag(key);
  }
  for (auto& target : reader.list("unaffected"))
    out.unaffected.insert({target.name("system"), target.name("target")});
  if (reader.text("answer") != answer_name(out.answer()))
    reader.complain("answer", "the worst of the answers");
  return reader.finish(std::move(out));
}

}  // namespace qw
