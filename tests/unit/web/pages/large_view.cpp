#include "tests/unit/web/pages/large_view.hpp"

#include <fmt/format.h>

#include "daemon/core/model/facts.hpp"
#include "daemon/history/week/history.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/sections.hpp"
#include "tests/unit/web/metrics/exposition.hpp"
#include "tests/unit/web/pages/listed_view.hpp"

namespace qw::status {
namespace {

using namespace std::chrono_literals;
using journal::Change;
using journal::Event;
using journal::Kind;
using journal::Severity;

constexpr auto gauge = MetricType::gauge;
constexpr MetricFamily kLeaders{"quorumwatch_leaders", gauge, "x", ""};
constexpr MetricFamily kClaim{"quorumwatch_leader_claim", gauge, "x", "member"};
constexpr MetricFamily kMemberUp{"quorumwatch_member_up", gauge, "x", "member"};
constexpr MetricFamily kEpoch{"quorumwatch_leader_epoch", gauge, "x", ""};
constexpr MetricFamily kReplicaLag{"quorumwatch_replication_lag_seconds", gauge, "x", "member"};
constexpr MetricFamily kLinkUp{"quorumwatch_replication_link_up", gauge, "x", "member"};
constexpr MetricFamily kConsumerLag{"quorumwatch_consumer_lag_seconds", gauge, "x", "consumer_group topic"};
constexpr MetricFamily kRtt{"quorumwatch_rtt_seconds", gauge, "x", "member method"};
constexpr MetricFamily kLossSamples{"quorumwatch_rtt_loss_samples", gauge, "x", "member method"};
constexpr MetricFamily kOffset{"quorumwatch_clock_offset_seconds", gauge, "x", "member source"};

const WallTime kNow(1'795'253'614s);

}  // namespace

View large_view() {
  std::vector<RoundPtr> rounds;
  View out;
  auto events = std::make_shared<std::vector<Event>>();
  for (int i = 0; i < 200; ++i) {
    const auto name = fmt::format("production-cluster-{:03}", i);
    exporting::RoundBuilder maker("postgres", name);
    maker.add(kLeaders, i % 3);
    maker.add(kEpoch, 1000 + i);
    for (int m = 0; m < 5; ++m) {
      const auto member = fmt::format("10.1.{}.{}:5432", i, m);
      const Samples::Label of{"member", member};
      maker.add(kClaim, m == 0 ? 1 : 0, {of});
      maker.add(kMemberUp, m == 4 ? 0 : 1, {of});
      maker.add(kReplicaLag, i + m, {of});
      maker.add(kLinkUp, m % 2, {of});
      maker.add(kOffset, 0.001 * m, {of, {"source", "all"}});
      maker.add(kLossSamples, 100, {of, {"method", "stamp"}});
      maker.add(kRtt, 0.0001 * i, {of, {"method", "stamp"}});
      for (int p = 0; p < 6; ++p) {
        maker.add(kConsumerLag, p, {{"consumer_group", member}, {"topic", fmt::format("t{}", p)}});
      }
    }
    maker.round.facts->unanswered.push_back(
        {.member = "m", .asked = {}, .error = Error(ErrorKind::timeout, "no answer within 2s")});
    rounds.push_back(maker.build());
    ListedProblem condition;
    condition.kind = Kind::election;
    condition.severity = Severity::critical;
    condition.target = rounds.back()->target;
    condition.text = "nobody leads, for 12 s";
    condition.since = kNow - 12min;
    for (int copy = 0; copy < 3; ++copy) add_problem(out, condition);
    out.causes.push_back({.host = fmt::format("10.1.{}.4", i),
                          .since = kNow - 12min,
                          .summary = fmt::format("Host 10.1.{}.4 is down or cut off.", i),
                          .affected = {{.target = condition.target, .members = {}}}});
    AlertView alert;
    alert.name = "QuorumwatchNoLeader";
    alert.firing = true;
    alert.target = rounds.back()->target;
    alert.description = "postgres production: nobody has led for 12 s.";
    alert.runbook_url = "https://example.org/runbooks/QuorumwatchNoLeader.md";
    out.alerts.shown.push_back(alert);
    Event event;
    event.at = kNow;
    event.kind = Kind::election;
    event.change = Change::happened;
    event.target = alert.target;
    event.text = "unplanned: a took over";
    events->insert(events->end(), 5, event);
  }
  out.alerts.firing = 200;
  out.events = events;
  auto snapshot = std::make_shared<store::Snapshot>();
  snapshot->rounds = std::move(rounds);
  out.snapshot = snapshot;
  out.wall = kNow;
  out.now = SteadyTime(1000s);
  out.history = std::make_shared<const History>(with_sample(nullptr, *snapshot, out.now));
  for (int i = 0; i < 200; ++i) {
    auto& standing = out.placement[{"kafka", fmt::format("cluster-{}", i)}];
    standing = {.decided = true, .here = true};
    for (int peer = 0; peer < 5; ++peer)
      standing.silent.push_back(fmt::format("node-{}.example.org:10979", peer));
  }
  return out;
}

std::string whole_page(const View& view) {
  auto page = page_head("quorumwatch", "/", "/events?since=1", view.wall);
  for (const auto& section : sections(view)) page += section.html;
  page += page_tail();
  return page;
}

}  // namespace qw::status
