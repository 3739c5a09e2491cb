// Measures whether CockroachDB nodes are ready and see each other, their clock offsets, and unavailable
// ranges. Requests /health and /_status/vars from every node (no permission needed). Cannot see which nodes
// belong to the cluster, because new versions restrict crdb_internal.
#include <fmt/format.h>
#include <cmath>
#include <set>
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/balancers.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/systems/cockroachdb/wire/cockroachdb_vars.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kCockroachLive{"quorumwatch_cockroachdb_live_nodes", MetricType::gauge,
                                      "Live nodes, as seen by this member.", "member"};
constexpr MetricFamily kCockroachOffset{"quorumwatch_cockroachdb_clock_offset_ratio", MetricType::gauge,
                                        "The node's self-reported mean clock offset from the other nodes, "
                                        "divided by `max_offset`. The node shuts down at 0.8.",
                                        "member"};
constexpr MetricFamily kCockroachUnavailable{
    metric::kCockroachdbUnavailableRanges,
    MetricType::gauge,
    "Lower bound on the number of ranges that have no quorum or cannot acquire a lease: the highest of the "
    "counts that the node reports. Tripped circuit breakers count only while a node is not live.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::quorum,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchRangesUnavailable",
     .what = "ranges_unavailable",
     .text = "node has ranges without a quorum or a leaseholder"}};
constexpr MetricFamily kCockroachTripped{"quorumwatch_cockroachdb_tripped_replicas", MetricType::gauge,
                                         "Replicas on the node whose circuit breaker is tripped.", "member"};
constexpr MetricFamily kCockroachUnder{
    "quorumwatch_cockroachdb_under_replicated_ranges", MetricType::gauge,
    "Ranges that the node is responsible for and that have too few live replicas.", "member"};
constexpr MetricFamily kCockroachLeaseless{
    "quorumwatch_cockroachdb_ranges_without_lease", MetricType::gauge,
    "Ranges whose Raft leader is this node and that have no leaseholder. An idle range does not need one.",
    "member"};
constexpr const MetricFamily* kCockroachFamilies[] = {
    &kCockroachLive, &kCockroachOffset, &kCockroachUnavailable, &kCockroachUnder,  &kCockroachLeaseless,
    &kMemberServing, &kMembersDown,     &kMembersUnseen,        &kCockroachTripped};

/// Keeps the conversion of a reported number to an integer defined.
constexpr double kMaxLiveNodes = 1e6;

struct CockroachOptions {
  Access access;
  Nanoseconds max_offset = std::chrono::milliseconds(500);
};

struct CockroachState {
  wire::CockroachVars vars;
  bool ready = false;
  std::string identity() const { return vars.node_id ? fmt::to_string(*vars.node_id) : ""; }
};

class Cockroach final : public MemberProbe<HttpMember, CockroachState> {
 public:
  Cockroach(const Clock& clock, std::deque<HttpMember> members, const CockroachOptions& options)
      : MemberProbe(clock, std::move(members)), options_(options), same_(options.access) {}

 private:
  using NodeAnswer = Answer<CockroachState>;

  Task<Result<NodeAnswer>> query_member(HttpMember& member, bool /*is_confirmation*/,
                                        SteadyTime deadline) override {
    const auto vars = co_await member.get("/_status/vars", &wire::parse_cockroach_vars, deadline);
    if (!vars && codes::http_status(vars.error()) == 307U)
      co_return std::unexpected(
          net::with_fix({ErrorKind::rejected, "the node redirects to HTTPS", vars.error().code()},
                        net::Mistake::tls_missing));
    if (!vars) co_return std::unexpected(vars.error());
    const auto health = co_await member.exchange(net::HttpRequest("GET", "/health?ready=1"), deadline);
    if (!health) co_return std::unexpected(health.error());
    if (health->status != 200 && health->status < 500)
      co_return std::unexpected(member.refusal_in(*health).within("/health"));
    NodeAnswer answer{member.name(), vars->times, {vars->value, health->status == 200}};
    if (const auto single_node = balancers_.observe(member, answer.state.identity()); !single_node)
      co_return std::unexpected(single_node.error());
    co_return answer;
  }

  Facts read(std::span<const NodeAnswer> answers) override {
    Facts facts;
    double most = 0;
    for (const auto& answer : answers) {
      same_.observe(answer.member, answer.state.identity());
      most = std::max(most, answer.state.vars.live_nodes.value_or(0));
    }

    std::set<std::string> nodes;
    for (const auto& member : options_.access.members) nodes.emplace(same_.representative(member.print()));
    const bool all_live = std::ranges::all_of(answers, [&](const NodeAnswer& answer) {
      return answer.state.vars.live_nodes >= std::max(most, static_cast<double>(nodes.size()));
    });

    for (const auto& [member, times, state] : answers) {
      const auto& vars = state.vars;
      const auto out = Readings(facts).of("member", member);
      facts.views.push_back(
          {.member = member,
           .asked = times,
           .source = "cockroachdb",
           .node = state.identity(),
           .alive = static_cast<unsigned>(std::clamp(vars.live_nodes.value_or(0), 0.0, kMaxLiveNodes)),
           .nodes = static_cast<unsigned>(nodes.size()),
           .needs_majority = true,
           .serving = state.ready,
           .reason = most == 0 ? "no node reports any live node: the liveness range is unavailable"
                               : "the node is draining, is starting or cannot reach a quorum"});
      out.add(kCockroachLive, vars.live_nodes);
      if (vars.clock_offset_nanoseconds)
        out.add(kCockroachOffset,
                std::abs(*vars.clock_offset_nanoseconds) / 1e9 / seconds(options_.max_offset));
      // ranges_unavailable is 0 if the node that would count the range is down. While all nodes are live, a
      // tripped breaker proves nothing, because a leftover replica of a merged range trips it too.
      out.add(kCockroachUnavailable, std::max({vars.unavailable, all_live ? std::nullopt : vars.tripped,
                                               std::min(vars.slow_leases, std::optional(1.0))}));
      out.add(kCockroachTripped, vars.tripped);
      out.add(kCockroachUnder, vars.under_replicated);
      out.add(kCockroachLeaseless, vars.without_lease);
    }
    return facts;
  }

  void finish(Facts& facts, bool /*is_confirmation*/) override {
    same_.join(facts);
    // The Date header is too coarse for `max_offset`, so the offsets that the nodes measure are used.
    facts.clocks.clear();
  }

  CockroachOptions options_;
  SameServer same_;
  Balancers balancers_;
};

ProbeMaker read_cockroachdb(config::Fields& fields) {
  CockroachOptions options;
  options.access = read_http_access(
      fields, 8080,
      "HTTP address of every node (default port 8080). Do not use the address of the public service.");
  fields.optional("max_offset", &options.max_offset, "The nodes' --max-offset.");
  fields.check("max_offset", options.max_offset > Nanoseconds{}, "must be greater than 0");
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access);
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Cockroach>(context.clock, std::move(*members), options);
  };
  // The signer in CockroachDB's Helm chart renews certificates this late.
  return with_certificates(options.access.tls, make, {.renew_before = std::chrono::days(7)});
}

constexpr KnownProgram kCockroachdbPrograms[] = {
    {.program = "cockroach",
     .listens_on = 26257,
     .probe_port = 8080,
     .complete = true,
     .advice = "Add the nodes on other hosts (`cockroach node status` lists them), and `tls` unless they run "
               "with --insecure."},
};

void add_cockroachdb_variables(RunbookVariables& variables) {
  add_http_variables(variables, 8080);
}

}  // namespace

extern const ProbeKind kCockroachdb;
const ProbeKind kCockroachdb{
    .system = "cockroachdb",
    .summary =
        "CockroachDB (experimental), through each node's HTTP endpoint; tested only against a recorded reply "
        "from 19.2.2, "
        "not against a running server",
    .asks = "GET /health?ready=1 and /_status/vars on every node. No permissions are required.",
    .metrics = kCockroachFamilies,
    .read = read_cockroachdb,
    .programs = kCockroachdbPrograms,
    .runbook_variables = add_cockroachdb_variables,
};

}  // namespace qw::probes
