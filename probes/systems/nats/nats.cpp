// Measures who leads the meta group and each stream of NATS JetStream, and the backlog of consumers and
// mirrors. Asks the monitoring port of every server, which has no login. Cannot see streams whose servers are
// all not asked.
#include <set>
#include "daemon/model/warnings.hpp"
#include "daemon/net/url.hpp"
#include "probes/common/balancers.hpp"
#include "probes/common/certificate_watch.hpp"
#include "probes/common/clock_profile.hpp"
#include "probes/common/http_member.hpp"
#include "probes/common/member_metrics.hpp"
#include "probes/common/raft.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/same_server.hpp"
#include "probes/systems/nats/nats_alarms.hpp"
#include "probes/systems/nats/nats_backlogs.hpp"

namespace qw::probes {
namespace {

// A leader sends a heartbeat each second, and gives up after 10 to 20 s without a quorum.
constexpr Nanoseconds kLostAfter = std::chrono::seconds(10);
/// Each costs a request; the streams of further ones are judged without terms.
constexpr std::size_t kMostAccounts = 32;

struct NatsOptions {
  Access access;
  std::string path;
  NameFilter wanted;
  QueueOptions queues;
  std::string clock_profile = "queues";
};

bool is_heard(const wire::NatsPeer& peer) {
  return !peer.offline && peer.silent > Nanoseconds{} && peer.silent < kLostAfter;
}

class NatsServers final : public MemberProbe<HttpMember, NatsSaid> {
 public:
  NatsServers(const Clock& clock, std::deque<HttpMember> members, const NatsOptions& options)
      : MemberProbe(clock, std::move(members)), options_(options), same_(options.access) {}

  /// Where the next answers go; null for follow-up requests, which do not list consumers.
  void set_backlogs(NatsBacklogs* backlogs) { backlogs_ = backlogs; }

  void inherit(Probe& before) override {
    auto* const other = dynamic_cast<NatsServers*>(&before);
    if (other == nullptr) return;
    for (const auto& member : options_.access.members)
      servers_.insert(other->servers_.extract(member.print()));
  }

 private:
  using Said = Answer<NatsSaid>;
  struct Server {
    std::string id, name, domain;
    std::vector<std::string> alone;  ///< streams of which it has the only replica
  };

  Task<Result<Said>> ask_member(HttpMember& member, bool second_look, SteadyTime deadline) override {
    const auto streams = options_.path + "/jsz?accounts=1&streams=1&raft=1";
    const auto page = second_look ? streams : streams + "&consumers=1&config=1";
    auto state = co_await member.get(page, &wire::parse_nats_jsz, deadline);
    if (!second_look) too_large_.erase(member.name());
    if (!second_look && !state && state.error().kind() == ErrorKind::too_large) {
      too_large_.insert(member.name());
      state = co_await member.get(streams, &wire::parse_nats_jsz, deadline);
    }
    if (!state) co_return std::unexpected(state.error());
    auto& server = servers_[member.name()];
    if (server.id != state->value.server_id) {
      const auto name = co_await member.get(options_.path + "/varz", &wire::parse_nats_name, deadline);
      if (!name) co_return std::unexpected(name.error());
      server = {
          state->value.server_id, name->value, state->value.meta ? state->value.domain : member.name(), {}};
    }
    Said answer{member.name(), state->asked, {server.name, std::move(state->value)}};
    std::erase_if(answer.said.state.streams, [&](const auto& one) {
      return !options_.wanted.wants(answer.said.topic(one.account, one.name));
    });
    if (!answer.said.state.meta) co_return answer;
    auto done = co_await ask_terms(member, answer, deadline);
    if (done) done = balancers_.hear(member, server.name);
    if (!done) co_return std::unexpected(done.error());
    co_return answer;
  }

  /// Without an account it tells of the system's, whatever that is called.
  Task<Result<void>> ask_terms(HttpMember& member, Said& answer, SteadyTime deadline) const {
    std::set<std::string> queries{""};
    for (const auto& stream : answer.said.state.streams) {
      if (queries.size() <= kMostAccounts) queries.insert("?acc=" + net::encode_part(stream.account_id));
    }
    for (const auto& query : queries) {
      auto told = co_await member.get(options_.path + "/raftz" + query, &wire::parse_nats_raftz, deadline);
      if (!told && told.error().kind() == ErrorKind::protocol) break;  // too old
      if (!told) co_return std::unexpected(told.error());
      answer.said.rafts.merge(told->value);
      answer.asked.received = told->asked.received;
    }
    co_return Result<void>();
  }

  Facts read(std::span<const Said> answers) override {
    Facts facts;
    facts.traits = {.fencing = Fencing::fenced,
                    .failure_detection = std::chrono::seconds(4),
                    .settling = 2 * kLostAfter,
                    .consumers = options_.queues.detail,
                    .clock_profile = options_.clock_profile,
                    .failover_time = 3 * kLostAfter,
                    .shows_causes = false};
    const bool several = std::ranges::any_of(
        servers_, [this](const auto& one) { return one.second.domain != servers_.begin()->second.domain; });
    std::vector<Said> all(answers.begin(), answers.end());
    for (auto& answer : all) {
      const auto& domain = servers_[answer.member].domain;
      if (several && !domain.empty()) answer.said.prefix = domain + "/";
      same_.hear(answer.member, answer.said.state.server_id);
      if (too_large_.contains(answer.member))
        facts.warnings.push_back(
            gap(GapPart::queues, GapReason::limit,
                "this server's consumers are not monitored because their list exceeds 16 MiB (about 10,000 "
                "consumers): delete unused consumers, or spread them over more servers",
                answer.member));
      add_nats_alarms(answer, !too_large_.contains(answer.member), facts);
      if (answer.said.state.meta) add_groups(answer, facts);
    }
    for (const auto& answer : all) {
      if (answer.said.state.meta && answer.said.leads(answer.said.state.meta))
        add_lost_peers(answer, answers, facts);
    }
    if (backlogs_ != nullptr) backlogs_->add(all, find_unlisted(answers), facts);
    return facts;
  }

  NatsMembers find_unlisted(std::span<const Said> answers) {
    NatsMembers out;
    for (const auto& client : clients()) {
      if (too_large_.contains(client.name()) ||
          std::ranges::count(answers, client.name(), &Said::member) == 0)
        out.unlisted.insert(client.name());
    }
    for (const auto& answer : answers) {
      if (!answer.said.state.meta || !answer.said.leads(answer.said.state.meta)) continue;
      for (const auto& peer : answer.said.state.meta->peers) {
        if (!is_heard(peer)) out.offline.insert(peer.name);
      }
    }
    return out;
  }

  void add_groups(const Said& answer, Facts& facts) {
    const auto& said = answer.said;
    add_claim(answer, *said.state.meta, said.prefix.empty() ? "" : said.prefix + "_meta_", facts);
    facts.memberships.back().voters = said.state.meta_size;
    auto& alone = servers_[answer.member].alone;
    alone.clear();
    for (const auto& stream : said.state.streams) {
      if (!stream.group) continue;
      const auto topic = said.topic(stream.account, stream.name);
      add_claim(answer, *stream.group, topic, facts);
      facts.positions.push_back(raft_position(facts.claims.back(), topic, stream.last));
      if (stream.group->peers.empty()) alone.push_back(topic);
    }
  }

  void add_claim(const Said& answer, const wire::NatsGroup& group, const std::string& scope,
                 Facts& facts) const {
    auto& claim = facts.claims.emplace_back();
    claim.member = answer.member;
    claim.asked = answer.asked;
    claim.scope = scope;
    auto leader = group.leader;
    if (const auto raft = answer.said.rafts.find(group.id); raft != answer.said.rafts.end()) {
      leader = raft->second.leads ? answer.said.name : raft->second.leader;
      claim.tenure = {group.id, raft->second.term, {}};
      claim.campaigning = raft->second.campaigns;
    }
    claim.claim = leader == answer.said.name ? Claim::leader : Claim::not_leader;
    claim.hears_leader = claim.claim != Claim::leader && !leader.empty();
    if (claim.hears_leader) claim.follows = member_named(leader);
    facts.memberships.push_back({.member = answer.member,
                                 .asked = answer.asked,
                                 .lineage = {},
                                 .voters = static_cast<unsigned>(group.peers.size()) + 1,
                                 .scope = scope});
    if (group.leader == answer.said.name)
      facts.memberships.back().heard_from = 1 + std::ranges::count_if(group.peers, is_heard);
  }

  /// Nobody lists a stream whose only server is gone. The meta leader knows that it is.
  void add_lost_peers(const Said& leader, std::span<const Said> answers, Facts& facts) const {
    std::vector<std::string> gone;
    for (const auto& peer : leader.said.state.meta->peers) {
      const auto member = member_named(peer.name);
      if (is_heard(peer) || std::ranges::count(answers, member, &Said::member) > 0) continue;
      const auto server = servers_.find(member);
      if (server == servers_.end()) {
        if (peer.offline) gone.push_back(peer.name);
        continue;
      }
      for (const auto& topic : server->second.alone) {
        facts.claims.push_back({.member = leader.member,
                                .asked = leader.asked,
                                .claim = Claim::not_leader,
                                .tenure = {},
                                .follows = {},
                                .votes = false,
                                .may_lead = false,
                                .scope = topic});
      }
    }
    if (!gone.empty())
      facts.warnings.push_back(hint("offline peers still count toward the quorum: " + name_some(gone) +
                                    "; if a peer is permanently gone, run nats server cluster peer-remove"));
  }

  std::string member_named(const std::string& name) const {
    const auto known =
        std::ranges::find_if(servers_, [&name](const auto& one) { return one.second.name == name; });
    return known == servers_.end() ? name : known->first;
  }

  void finish(Facts& facts, bool second_look) override {
    same_.join(facts);
    if (second_look) facts.readings.clear();
  }

  NatsOptions options_;
  SameServer same_;
  Balancers balancers_;
  NatsBacklogs* backlogs_ = nullptr;
  std::set<std::string> too_large_;        ///< members whose last list of consumers was too large
  std::map<std::string, Server> servers_;  ///< by member
};

/// Loads and stores what is known about consumers around each round.
class Nats final : public Probe {
 public:
  Nats(const ProbeContext& context, std::deque<HttpMember> members, const NatsOptions& options)
      : clock_(&context.clock),
        servers_(context.clock, std::move(members), options),
        backlogs_(std::make_unique<NatsBacklogs>(context, options.queues)) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool whole = question.only.empty();
    co_await backlogs_->load();
    servers_.set_backlogs(whole ? backlogs_.get() : nullptr);
    auto facts = co_await servers_.ask(std::move(question), deadline);
    if (whole && facts) co_await backlogs_->store(*facts, clock_->wall());
    co_return facts;
  }

  void inherit(Probe& before) override {
    auto* const other = dynamic_cast<Nats*>(&before);
    if (other == nullptr) return;
    servers_.inherit(other->servers_);
    std::swap(backlogs_, other->backlogs_);
  }

 private:
  const Clock* clock_;
  NatsServers servers_;
  std::unique_ptr<NatsBacklogs> backlogs_;
};

ProbeMaker read_nats(config::Fields& fields) {
  NatsOptions options;
  options.access =
      read_http_access(fields, 8222, "Monitoring address of every JetStream server (default port 8222).");
  fields.optional("path", &options.path, "The servers' http_base_path, if set.");
  fields.check("path", options.path.empty() || options.path.starts_with('/'), "must start with '/'");
  options.path = net::encode_path(options.path.substr(0, options.path.find_last_not_of('/') + 1));
  options.wanted = read_name_filter(
      fields, "streams",
      "Streams to monitor, by name. Use `account/stream` for an account other than the global one.");
  options.queues = read_queue_options(fields);
  clock_profile_field(fields, options.clock_profile);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access);
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Nats>(context, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kNatsFamilies[] = {&kAlarmActive};

constexpr KnownProgram kNatsPrograms[] = {
    {.program = "nats-server",
     .listens_on = 4222,
     .probe_port = 8222,
     .complete = true,
     .advice = "Add the servers on other hosts. Each needs `http_port: 8222`."},
};

}  // namespace

extern const ProbeKind kNats;
const ProbeKind kNats{
    .system = "nats",
    .summary = "NATS JetStream 2.9 and later, through the monitoring port",
    .asks = "GET /jsz, /raftz and /varz on every server. No permissions are required.",
    .metrics = kNatsFamilies,
    .read = read_nats,
    .programs = kNatsPrograms,
};

}  // namespace qw::probes
