// Measures how long names may be cached, and which servers return a stale address or not the leader's.
// Queries each server for A and AAAA of each name, and authoritative servers for the SOA serial if they
// differ (no permission needed). Cannot see the caches of clients, or the connections that they keep.
#include <algorithm>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/typed_text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/connections/members.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/probe.hpp"
#include "probes/signals/names/name_metrics.hpp"
#include "probes/systems/dns/dns_queries.hpp"

namespace qw::probes {
namespace {

/// A query makes a cache refresh a stale answer, so frequent queries would hide the staleness.
constexpr Nanoseconds kDnsPause = std::chrono::seconds(30);
constexpr std::uint16_t kDnsPort = 53;

struct DnsOptions {
  std::vector<std::string> names;
  std::vector<NameServer> servers;
  std::string changes = "address";
  Nanoseconds budget = std::chrono::seconds(30);
  std::optional<TargetId> follows;
};

class Dns final : public Probe {
 public:
  Dns(ProbeContext context, DnsOptions options)
      : context_(std::move(context)), options_(std::move(options)) {}

  Task<Result<Facts>> ask(Question /*question*/, SteadyTime deadline) override {
    Facts facts;
    const auto now = context_.clock.steady();
    WatchedName watched{.name = {},
                        .failover_budget = options_.budget,
                        .alias_moves = options_.changes == "cname",
                        .follows = options_.follows.has_value(),
                        .resolvers = static_cast<std::uint32_t>(
                            std::ranges::count(options_.servers, false, &NameServer::authoritative))};
    if (options_.follows) co_await find_leader(watched, facts, now + (deadline - now) / 2);
    if (now >= next_) {
      next_ = now + kDnsPause;
      co_await query_servers(deadline);
    }
    for (const auto& name : options_.names) {
      watched.name = name;
      facts.names.push_back(watched);
    }
    facts.name_answers = answers_;
    facts.responded = responded_;
    facts.unanswered = unanswered_;
    co_return facts;
  }

 private:
  Task<void> query_servers(SteadyTime deadline) {
    const auto sent = context_.clock.steady();
    std::vector<Task<std::vector<Result<NameAnswer>>>> tasks;
    tasks.reserve(options_.names.size());
    for (const auto& name : options_.names)
      tasks.push_back(query_name(context_, options_.servers, name, !options_.follows, deadline));
    const auto by_name = co_await async::all(std::move(tasks));

    answers_.clear();
    responded_.clear();
    unanswered_.clear();
    for (std::size_t i = 0; i < options_.servers.size(); ++i) {
      const auto before = answers_.size();
      std::optional<Error> failure;
      for (const auto& of_name : by_name) {
        const auto& answer = of_name[i];
        if (answer) {
          answers_.push_back(*answer);
        } else {
          failure = answer.error().at(ErrorStep::request);
        }
      }
      const auto& server = options_.servers[i];
      if (answers_.size() > before) responded_.push_back({server.address.print()});
      // An authoritative server may have only some of the names.
      if (failure && (!server.authoritative || answers_.size() == before))
        unanswered_.push_back({server.address.print(), {sent, context_.clock.steady()}, *failure});
    }
  }

  Task<void> find_leader(WatchedName& into, Facts& facts, SteadyTime deadline) {
    const auto rounds =
        context_.last_rounds ? context_.last_rounds(options_.follows->system) : std::vector<RoundPtr>();
    const auto round = std::ranges::find_if(
        rounds, [this](const RoundPtr& candidate) { return candidate->target == options_.follows; });
    if (round == rounds.end()) {
      // In the daemon's first round, the other target may not have been probed yet.
      if (!context_.last_round || next_ != SteadyTime())
        facts.warnings.push_back(
            gap(GapPart::leadership, GapReason::missing,
                "the leader is unknown: this daemon must also probe the target in 'follows'"));
      co_return;
    }

    std::map<std::string, bool> leads;
    for (const auto& failed : (*round)->facts->unanswered) leads[failed.member] = false;
    for (const auto& claim : (*round)->facts->claims) {
      if (claim.scope.empty() && claim.may_lead) leads[claim.member] = claim.claim == Claim::leader;
    }
    if (std::ranges::count_if(leads, [](const auto& entry) { return entry.second; }) != 1) co_return;

    for (const auto& [member, is_leader] : leads) {
      const auto at = net::HostPort::parse(member);
      if (!at) continue;
      const auto addresses = co_await context_.net.resolver().resolve(at->host, deadline);
      if (!addresses) continue;
      if (is_leader) into.leader = member;
      for (const auto& address : *addresses)
        (is_leader ? into.leader_addresses : into.other_addresses).push_back(address_record(address));
    }

    // Members may share a host.
    std::erase_if(into.other_addresses, [&into](const NameRecord& record) {
      return std::ranges::count(into.leader_addresses, record.value, &NameRecord::value) > 0;
    });
  }

  ProbeContext context_;
  DnsOptions options_;
  // The results of the last poll.
  std::vector<NameAnswer> answers_;
  std::vector<Responded> responded_;
  std::vector<Unanswered> unanswered_;
  SteadyTime next_;
};

bool is_domain_name(std::string_view name) {
  const auto is_label = [](std::string_view label) {
    return !label.empty() && label.size() < 64 &&
           std::ranges::all_of(label, [](char c) { return is_alphanumeric(c) || c == '-' || c == '_'; });
  };
  return !name.empty() && name.size() < 254 && std::ranges::all_of(split(name, '.'), is_label);
}

ProbeMaker read_dns(config::Fields& fields) {
  DnsOptions options;
  std::vector<std::string> resolvers, authoritative;
  std::string follows;
  fields.required("names", &options.names,
                  "Fully qualified DNS names that change on failover. No search domain is appended.");
  fields.check("names", !options.names.empty() && options.names.size() <= 32, "expected 1 to 32 names");
  for (auto& name : options.names) {
    name = lower_case(name.ends_with('.') ? name.substr(0, name.size() - 1) : name);
    fields.check("names", is_domain_name(name),
                 quote_typed(name) + ": expected a name of ASCII letters, digits, '-' and dots");
  }

  const bool found =
      fields.addresses("members", &resolvers, address_rule(kDnsPort),
                       "Resolvers that clients use, as host[:port]. For CoreDNS, list each Pod.");
  fields.check("members", found || !resolvers.empty(), "needs at least one address");
  fields.optional("authoritative", &authoritative,
                  "Authoritative servers for the names. If neither this nor `follows` is set, the answer "
                  "from most resolvers is considered correct.");
  std::set<net::HostPort> seen;
  for (const auto& address : read_members(fields, {.default_port = kDnsPort}, resolvers, seen))
    options.servers.push_back({address, false});
  for (const auto& address :
       read_members(fields, {.key = "authoritative", .default_port = kDnsPort}, authoritative, seen))
    options.servers.push_back({address, true});

  fields.optional("failover_budget", &options.budget,
                  "How long clients may receive a stale address after a failover.");
  fields.optional("failover_changes", config::Choice{&options.changes, {"address", "cname"}},
                  "The record that a failover changes. Its TTL is compared with `failover_budget`; for "
                  "`cname`, the longest TTL in the chain is.");

  fields.optional("follows", &follows,
                  "Another target of this daemon, as system/name. The DNS names are expected to point to its "
                  "current leader.");
  const auto slash = follows.find('/');
  fields.check("follows", follows.empty() || slash != std::string::npos,
               "expected system/name, as in postgres/orders");
  if (slash != std::string::npos) options.follows = {follows.substr(0, slash), follows.substr(slash + 1)};

  return [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    return std::make_unique<Dns>(context, options);
  };
}

constexpr std::string_view kDnsAdvice = "Add `names`: the DNS names that change on failover.";
constexpr KnownProgram kDnsPrograms[] = {
    {.program = "coredns", .listens_on = 53, .probe_port = 53, .advice = kDnsAdvice},
    {.program = "dnsmasq", .listens_on = 53, .probe_port = 53, .advice = kDnsAdvice},
    {.program = "named", .listens_on = 53, .probe_port = 53, .advice = kDnsAdvice},
    {.program = "unbound", .listens_on = 53, .probe_port = 53, .advice = kDnsAdvice},
};

void add_dns_variables(RunbookVariables& variables) {
  variables.add("DNS_NAME",
                variables.label("name").empty() ? variables.value("names") : variables.label("name"));
  variables.add("DNS_RESOLVERS",
                RunbookVariables::join_unbracketed(variables.addresses("members", kDnsPort)));
  const bool listed = !variables.values("authoritative").empty();
  variables.add(
      "DNS_AUTHORITATIVE",
      listed ? RunbookVariables::join_unbracketed(variables.addresses("authoritative", kDnsPort)) : "");
}

}  // namespace

extern const ProbeKind kDns;
const ProbeKind kDns{
    .system = "dns",
    .summary = "DNS names that change on failover, checked at the resolvers that clients use",
    .asks =
        "A and AAAA records for each name from each server, every 30 s, over UDP and after a truncated "
        "response over TCP. If answers differ, "
        "authoritative servers get up to 32 more queries per name, and one for the SOA record. No "
        "permissions are required.",
    .metrics = signals::kNameFamilies,
    .read = read_dns,
    .reads_others = true,
    .programs = kDnsPrograms,
    .runbook_variables = add_dns_variables,
};

}  // namespace qw::probes
