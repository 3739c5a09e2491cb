// Measures how long names may be cached, and which servers give an old address or not the leader's.
// Asks each server for A and AAAA of each name, by UDP (no permission needed).
// Cannot see what clients have cached themselves, nor connections that they keep.
#include "daemon/base/ascii.hpp"
#include "daemon/base/letters.hpp"
#include "daemon/base/random.hpp"
#include "daemon/base/text.hpp"
#include "daemon/base/typed_text.hpp"
#include "daemon/model/warnings.hpp"
#include "daemon/net/address_reply.hpp"
#include "daemon/net/udp.hpp"
#include "probes/common/members.hpp"
#include "probes/probe.hpp"
#include "probes/systems/dns/dns_name.hpp"

namespace qw::probes {
namespace {

/// A cache that serves an old answer fetches a new one meanwhile: asked often, it would always look fresh.
constexpr Nanoseconds kDnsPause = std::chrono::seconds(30);
constexpr std::uint16_t kDnsPort = 53;

struct DnsOptions {
  std::vector<std::string> names;
  std::vector<net::HostPort> resolvers, authoritative;
  Nanoseconds budget = std::chrono::seconds(30);
  std::optional<TargetId> follows;
};

std::string_view as_chars(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

class Dns final : public Probe {
 public:
  Dns(ProbeContext context, DnsOptions options)
      : context_(std::move(context)), options_(std::move(options)) {}

  void inherit(Probe& before) override {
    if (auto* const other = dynamic_cast<Dns*>(&before)) names_ = other->names_;
  }

  Task<Result<Facts>> ask(Question /*question*/, SteadyTime deadline) override {
    Facts facts;
    const auto now = context_.clock.steady();
    if (options_.follows) {
      const auto leader = co_await find_leader(facts, now + (deadline - now) / 2);
      for (const auto& name : options_.names) names_[name].follow(leader ? &*leader : nullptr, now);
    }
    if (now >= next_) {
      next_ = now + kDnsPause;
      co_await ask_servers(deadline);
    }
    facts.unanswered = unanswered_;
    for (auto& [name, known] : names_)
      known.add(context_.clock.steady(), options_.budget, Readings(facts).of("name", name), facts.warnings);
    co_return facts;
  }

 private:
  using Answers = std::map<std::string, DnsAnswer>;  ///< by name

  Task<void> ask_servers(SteadyTime deadline) {
    unanswered_.clear();
    std::vector<Task<Answers>> tasks;
    for (const auto* servers : {&options_.resolvers, &options_.authoritative}) {
      for (const auto& server : *servers)
        tasks.push_back(ask_server(server, servers == &options_.authoritative, deadline));
    }
    const auto all = co_await async::all(std::move(tasks));
    for (const auto& name : options_.names) {
      std::vector<DnsAnswer> answers;
      for (const auto& of_server : all) {
        if (of_server.contains(name)) answers.push_back(of_server.at(name));
      }
      names_[name].hear(std::move(answers));
    }
  }

  Task<Answers> ask_server(net::HostPort server, bool authoritative, SteadyTime deadline) {
    const auto sent = context_.clock.steady();
    std::vector<Task<Result<net::AddressReply>>> tasks;
    for (const auto& name : options_.names) {
      for (const bool ipv6 : {false, true})
        tasks.push_back(ask_one(
            server, {static_cast<std::uint16_t>(random_number()), name, ipv6, !authoritative}, deadline));
    }
    const auto replies = co_await async::all(std::move(tasks));
    Answers out;
    std::optional<Error> failure;
    for (std::size_t i = 0; i < options_.names.size(); ++i) {
      const auto& four = replies[2 * i];
      if (!four) {
        failure = four.error().within(options_.names[i]);
        continue;
      }
      // Some servers refuse a type of which they have no record.
      const auto six = replies[2 * i + 1].value_or(net::AddressReply());
      auto& answer =
          out[options_.names[i]] = {server.print(),
                                    authoritative,
                                    sent,
                                    {four->addresses, six.addresses, {}},
                                    four->shortest_ttl.value_or(six.shortest_ttl.value_or(Nanoseconds{})),
                                    std::max(four->longest_ttl, six.longest_ttl).value_or(Nanoseconds{})};
      if (!four->alias.empty()) answer.records[2] = {four->alias};
    }
    // An authoritative server may have only some of the names.
    if (failure && (!authoritative || out.empty()))
      unanswered_.push_back({server.print(), {sent, context_.clock.steady()}, *failure});
    co_return out;
  }

  Task<Result<net::AddressReply>> ask_one(net::HostPort server, net::AddressQuestion question,
                                          SteadyTime deadline) const {
    const auto addresses = co_await context_.net.resolver().resolve(server.host, deadline);
    if (!addresses) co_return std::unexpected(addresses.error());
    const auto text = question.write();
    const auto bytes = std::as_bytes(std::span(text));
    const net::UdpQuestion packet{.to = {addresses->front(), server.port},
                                  .bytes = {bytes.begin(), bytes.end()},
                                  .largest_answer = 1500,
                                  .is_answer = [&question](std::span<const std::byte> reply) {
                                    return question.is_answered_by(as_chars(reply));
                                  }};
    const auto now = context_.clock.steady();
    auto answer = co_await net::ask_udp(context_.net.executor(), packet, now + (deadline - now) / 2);
    if (!answer) answer = co_await net::ask_udp(context_.net.executor(), packet, deadline);
    if (!answer) co_return std::unexpected(answer.error());
    co_return net::read_address_reply(as_chars(answer->bytes), question);
  }

  Task<std::optional<DnsLeader>> find_leader(Facts& facts, SteadyTime deadline) {
    const auto rounds = context_.last_rounds ? context_.last_rounds() : std::vector<RoundPtr>();
    const auto round =
        std::ranges::find_if(rounds, [this](const RoundPtr& one) { return one->target == options_.follows; });
    if (round == rounds.end()) {
      // In a daemon's first round the other target may not have had its own.
      if (!context_.last_round || next_ != SteadyTime())
        facts.warnings.push_back(
            gap(GapPart::leadership, GapReason::missing,
                "the leader is unknown: this daemon must also probe the target in 'follows'"));
      co_return std::nullopt;
    }
    std::map<std::string, bool> leads;
    for (const auto& one : (*round)->facts.unanswered) leads[one.member] = false;
    for (const auto& claim : (*round)->facts.claims) {
      if (claim.scope.empty() && claim.may_lead) leads[claim.member] = claim.claim == Claim::leader;
    }
    if (std::ranges::count_if(leads, [](const auto& one) { return one.second; }) != 1) co_return std::nullopt;
    DnsLeader out;
    for (const auto& [member, is_leader] : leads) {
      const auto at = net::HostPort::parse(member);
      if (!at) continue;
      const auto addresses = co_await context_.net.resolver().resolve(at->host, deadline);
      if (!addresses) continue;
      if (is_leader) out.name = member;
      for (const auto& address : *addresses)
        (is_leader ? out.addresses[address.is_v4() ? 0 : 1] : out.others).insert(address.to_string());
    }
    // Members may share a host.
    std::erase_if(out.others, [&out](const std::string& one) {
      return out.addresses[0].contains(one) || out.addresses[1].contains(one);
    });
    co_return out.name.empty() ? std::nullopt : std::optional(out);
  }

  ProbeContext context_;
  DnsOptions options_;
  std::map<std::string, DnsName> names_;
  std::vector<Unanswered> unanswered_;  ///< at the last look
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
  options.resolvers = read_members(fields, {.default_port = kDnsPort}, resolvers, seen);
  options.authoritative =
      read_members(fields, {.key = "authoritative", .default_port = kDnsPort}, authoritative, seen);
  fields.optional("failover_budget", &options.budget,
                  "How long clients may receive a stale address after a failover.");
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

}  // namespace

extern const ProbeKind kDns;
const ProbeKind kDns{
    .system = "dns",
    .summary = "DNS names that change on failover, checked at the resolvers that clients use",
    .asks =
        "A and AAAA records for each name from each server, over UDP, at most every 30 s. No permissions are "
        "required.",
    .metrics = dns_families(),
    .read = read_dns,
    .reads_others = true,
    .programs = kDnsPrograms,
};

}  // namespace qw::probes
