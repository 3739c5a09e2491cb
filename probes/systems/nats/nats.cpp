// Monitors the leaders of the JetStream meta group and of each stream, and the backlogs of consumers and
// mirrors. Queries the monitoring port of every server, which has no login. A stream is visible only if one
// of its servers is a member of the target.
#include <set>
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/url.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/balancers.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/nats/nats_account_limits.hpp"
#include "probes/systems/nats/nats_alarms.hpp"
#include "probes/systems/nats/nats_client_port.hpp"
#include "probes/systems/nats/nats_listing.hpp"
#include "probes/systems/nats/nats_lost_streams.hpp"
#include "probes/systems/nats/nats_round_trips.hpp"
#include "probes/systems/nats/nats_write_check.hpp"

namespace qw::probes {
namespace {

// A leader sends a heartbeat each second, and gives up after 10 to 20 s without a quorum.
constexpr Nanoseconds kLostAfter = std::chrono::seconds(10);
/// Each account costs a request. The streams of further accounts are evaluated without terms.
constexpr std::size_t kMaxAccounts = 32;
/// With more consumers on a server, terms are requested stream by stream, as for that many accounts.
constexpr std::uint64_t kMaxRaftsListed = 1000;
constexpr Nanoseconds kLargeRememberedFor = std::chrono::minutes(10);
/// Turning this many streams into facts takes about a millisecond.
constexpr std::size_t kManyStreams = 300;

struct NatsOptions {
  Access access;
  std::string path;
  NameFilter filter;
  QueueOptions queues;
  std::string clock_profile = "queues";
  NatsWriteOptions write_check;
};

bool is_nats_peer_active(const wire::NatsPeer& peer) {
  return !peer.offline && peer.inactive_for > Nanoseconds{} && peer.inactive_for < kLostAfter;
}

/// /varz costs the server about as much as a probe round.
constexpr ConnectionCheck::Pace kNatsVarzPace{std::chrono::seconds(100), 20};

/// The monitoring port shares the file descriptors of the client port, and reports its limit.
Task<Result<void>> check_nats_connections(std::shared_ptr<HttpMember> server, std::string path,
                                          std::shared_ptr<wire::NatsVarz> varz, SteadyTime deadline) {
  const auto reply = co_await server->get(std::move(path), &wire::parse_nats_varz, deadline);
  server->close();
  varz->connections = {};
  if (!reply && reply.error().step() == ErrorStep::connect)
    co_return fail(ErrorKind::internal, reply.error().message());
  if (!reply) co_return std::unexpected(reply.error());
  *varz = reply->value;
  if (varz->connections.limit > 0 && varz->connections.used >= varz->connections.limit)
    co_return fail(ErrorKind::rejected, "max_connections is reached", codes::kServerFull);
  co_return Result<void>();
}

class NatsServers final : public MemberProbe<HttpMember, NatsState> {
 public:
  NatsServers(const ProbeContext& context, std::deque<HttpMember> members, const NatsOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        pool_(context.pool),
        options_(options),
        same_(options.access, context.memory),
        varz_(context.memory.keep_each<wire::NatsVarz>(options.access.member_names())),
        servers_(context.memory.keep_each<std::optional<Server>>(options.access.member_names())) {}

  /// Where the next answers go; null for follow-up requests, which do not list consumers.
  void set_round(NatsRound* round) { round_ = round; }

  ConnectionCheck::Attempt prepare_connection(const std::string& member) {
    return std::bind_front(&check_nats_connections, client_of(member).clone(), options_.path + "/varz",
                           varz_.at(member));
  }
  const wire::NatsVarz& varz_of(const std::string& member) const { return *varz_.at(member); }

  std::map<std::string, std::string> members_by_name() const {
    std::map<std::string, std::string> out;
    for (const auto& [member, server] : servers_) {
      if (*server) out[(*server)->name] = same_.representative(member);
    }
    return out;
  }

 private:
  using ServerAnswer = Answer<NatsState>;
  struct Server {
    std::string id, name, domain;
    std::vector<std::string> alone;  ///< streams of which it has the only replica
  };

  /// Only for a member that has responded.
  Server& server_of(const std::string& member) const { return servers_.at(member)->value(); }

  bool has_few_consumers() const {
    return clock().steady() >= few_again_ && std::ranges::all_of(consumers_, [](const auto& entry) {
             return entry.second <= kFewNatsConsumers;
           });
  }

  /// Without the streams if their list is too large.
  std::string page_without_consumers(const HttpMember& member) const {
    return options_.path + std::string(too_large_.contains(member.name()) ? "/jsz" : kNatsStreamsPage);
  }

  /// Requests as much as the server is known to deliver quickly. Sets `with_consumers` if they are included.
  Task<Result<HttpMember::Response<wire::NatsJetStream>>> fetch_jetstream(HttpMember& member,
                                                                          bool& with_consumers,
                                                                          SteadyTime deadline) {
    const auto now = clock().steady();
    if (const auto refused = too_large_.find(member.name());
        refused != too_large_.end() && refused->second <= now)
      too_large_.erase(refused);
    const auto streams = options_.path + std::string(kNatsStreamsPage) + "&config=1";
    const auto is_too_large = [](const auto& response) {
      return !response && response.error().kind() == ErrorKind::too_large;
    };
    while (true) {
      const bool bare = too_large_.contains(member.name());
      with_consumers = !bare && consumers_.contains(member.name()) && has_few_consumers();
      const auto page = bare ? options_.path + "/jsz" : streams + (with_consumers ? "&consumers=1" : "");
      auto state = co_await member.get(page, &wire::parse_nats_jsz, deadline);
      if (is_too_large(state) && !bare) {
        (with_consumers ? few_again_ : too_large_[member.name()]) = now + kLargeRememberedFor;
        continue;
      }
      if (!state) {
        // The number of consumers may have jumped.
        consumers_.erase(member.name());
        co_return state;
      }
      consumers_[member.name()] = state->value.consumers;
      if (bare || with_consumers || !has_few_consumers()) co_return state;
    }
  }

  Task<Result<ServerAnswer>> query_member(HttpMember& member, bool is_confirmation,
                                          SteadyTime deadline) override {
    bool with_consumers = false;
    auto request = is_confirmation
                       ? member.get(page_without_consumers(member), &wire::parse_nats_jsz, deadline)
                       : fetch_jetstream(member, with_consumers, deadline);
    auto state = co_await std::move(request);
    if (!state) co_return std::unexpected(state.error());
    auto& server = *servers_.at(member.name());
    if (!server || server->id != state->value.server_id) {
      const auto varz = co_await member.get(options_.path + "/varz", &wire::parse_nats_varz, deadline);
      if (!varz) co_return std::unexpected(varz.error());
      *varz_.at(member.name()) = varz->value;
      server = Server{state->value.server_id,
                      varz->value.name,
                      state->value.meta ? state->value.domain : member.name(),
                      {}};
    }
    ServerAnswer answer{member.name(), state->times, {server->name, std::move(state->value)}};
    answer.state.with_consumers = with_consumers;
    co_await async::run_borrowed(worker_for({&answer, 1}), [&] {
      if (question().risks) answer.state.find_requirements(/*with_streams=*/true);
      answer.state.narrow(options_.filter);
    });
    co_return answer;
  }

  Result<void> check_address(HttpMember& member, const ServerAnswer& answer) override {
    return answer.state.jetstream.meta ? balancers_.observe(member, answer.state.name) : Result<void>();
  }

  /// Reads the terms, which waits for the lock of each Raft group. Without `acc`, /raftz reports the system
  /// account, whatever its name is.
  Task<void> query_details(HttpMember& member, ServerAnswer& answer, OptionalRequests& requests) override {
    if (!answer.state.jetstream.meta) co_return;
    std::set<std::string> queries{""};
    // The page of an account has the groups of all its consumers too.
    const bool by_stream = answer.state.jetstream.consumers > kMaxRaftsListed;
    for (const auto& stream : answer.state.jetstream.streams) {
      if (queries.size() > kMaxAccounts) break;
      const auto account = "?acc=" + net::encode_part(stream.account_id);
      if (!by_stream) {
        queries.insert(account);
      } else if (stream.group && !stream.group->id.empty()) {
        queries.insert(account + "&group=" + net::encode_part(stream.group->id));
      }
    }
    for (const auto& query : queries) {
      auto response = co_await member.get(options_.path + "/raftz" + query, &wire::parse_nats_raftz,
                                          requests.next_deadline());
      if (!response && response.error().kind() == ErrorKind::protocol && is_withheld(response.error()))
        break;  // the server is too old for /raftz
      if (!response && response.error().kind() == ErrorKind::too_large) continue;
      if (!response) {
        requests.failed(GapPart::leadership, "the Raft terms", response.error());
        break;
      }
      answer.state.rafts.merge(response->value);
      answer.times.received = response->times.received;
    }
    if (round_ != nullptr)
      co_await round_trips_.fetch(&member, options_.path, clock().steady(), requests.next_deadline());
  }

  async::WorkerPool* worker_for(std::span<const ServerAnswer> answers) const override {
    std::size_t size = 0;
    for (const auto& answer : answers)
      size += answer.state.jetstream.streams.size() +
              (answer.state.with_consumers ? answer.state.jetstream.consumers / 2 : 0);
    return size > kManyStreams ? pool_ : nullptr;
  }

  Facts read(std::span<const ServerAnswer> answers) override {
    Facts facts;
    facts.traits = {.fencing = Fencing::fenced,
                    .failure_detection = std::chrono::seconds(4),
                    .settling = 2 * kLostAfter,
                    .consumers = options_.queues.detail,
                    .clock_profile = options_.clock_profile,
                    .failover_time = 3 * kLostAfter,
                    .shows_causes = false};

    std::set<std::string_view> domains;
    for (const auto& [member, server] : servers_) {
      if (*server) domains.insert((*server)->domain);
    }
    std::vector<ServerAnswer> all(answers.begin(), answers.end());
    for (auto& answer : all) {
      const auto& domain = server_of(answer.member).domain;
      if (domains.size() > 1 && !domain.empty()) answer.state.prefix = domain + "/";
      same_.observe(answer.member, answer.state.jetstream.server_id);
      if (too_large_.contains(answer.member))
        facts.warnings.push_back(
            gap(GapPart::queues, GapReason::limit,
                "this server's streams and consumers are not monitored because the list of streams exceeds "
                "16 MiB (about 8,000 streams): delete unused streams, or spread them over more servers",
                answer.member));
      facts.processes.push_back(
          {.member = answer.member, .asked = answer.times, .run = answer.state.jetstream.server_id});
      const auto& connections = varz_of(answer.member).connections;
      add_headroom(facts, answer.member, "connections", connections.used, connections.limit);
      add_nats_alarms(answer, !too_large_.contains(answer.member), facts);
      if (answer.state.jetstream.meta) add_groups(answer, facts);
    }
    for (const auto& answer : all) {
      if (answer.state.jetstream.meta && answer.state.leads(answer.state.jetstream.meta))
        add_lost_peers(answer, answers, facts);
    }

    if (round_ == nullptr) return facts;
    std::map<std::string, std::string> members_by_id;
    for (const auto& answer : answers) members_by_id.emplace(answer.state.jetstream.server_id, answer.member);
    round_trips_.add_facts(members_by_id, facts);
    if (domains.size() <= 1) add_unlisted_servers(answers, facts);
    round_->members = find_unlisted(answers);
    if (round_->members.unlisted.empty()) add_missing(answers, facts);
    round_->answers = std::move(all);
    for (auto& client : clients()) round_->clients[client.name()] = &client;
    return facts;
  }

  /// Only the leader of a group knows its peers, so every running server has to respond.
  void add_risks(std::span<const ServerAnswer> answers, Facts& into) override {
    auto& out = into.requirements;
    std::set<std::string> leaderless, responding, isolated;
    for (const auto& [member, server] : servers_) {
      if (*server) leaderless.insert((*server)->domain);
    }
    for (const auto& [member, times, state] : answers) {
      responding.insert(state.name);
      if (!state.jetstream.meta || !state.leads(state.jetstream.meta)) continue;
      for (const auto& peer : state.jetstream.meta->peers) {
        if (!peer.current) isolated.insert(peer.name);
      }
    }
    for (const auto& [member, times, state] : answers) {
      out.insert(out.end(), state.requirements.begin(), state.requirements.end());
      // An isolated server has lost its leaders, but the other servers have not.
      if (!std::ranges::includes(responding, state.followed) && !isolated.contains(state.name))
        out.push_back(unpredictable("a stream or consumer on " + state.name + " has no reachable leader"));
      if (!state.leads(state.jetstream.meta)) continue;
      leaderless.erase(server_of(member).domain);
      const auto meta = state.jetstream.meta.value_or(wire::NatsGroup());
      out.push_back(state.quorum_of(meta, state.jetstream.meta_size, "", "JetStream"));
      for (const auto& peer : meta.peers) {
        if (is_nats_peer_active(peer) && !responding.contains(peer.name))
          out.push_back(unverified(risk::kListing, "the streams on " + peer.name + " are not visible",
                                   into.unanswered.empty() ? "add that server to 'members'" : ""));
      }
    }
    add_sync_risk(answers, into);
    if (!leaderless.empty()) out.push_back(unpredictable("the meta group has no reachable leader"));
    if (!too_large_.empty())
      out.push_back(unverified(risk::kListing, "the list of streams is too large",
                               "spread the streams over more servers"));
  }

  static void add_sync_risk(std::span<const ServerAnswer> answers, Facts& into) {
    std::vector<std::string> servers;
    for (const auto& answer : answers) {
      if (answer.state.jetstream.defers_sync) servers.push_back(answer.member);
    }
    if (servers.empty()) return;
    into.risky_settings.push_back(
        {"sync_interval",
         "messages are acknowledged before they are synced to disk on " + name_some(servers) +
             ", so a power cut can lose them: set sync_interval to always, unless throughput matters more"});
  }

  /// Only the meta leader names its peers.
  void add_unlisted_servers(std::span<const ServerAnswer> answers, Facts& facts) const {
    unsigned voters = 0;
    for (const auto& [member, times, state] : answers) {
      voters = std::max(voters, state.jetstream.meta_size);
      if (!state.jetstream.meta || !state.leads(state.jetstream.meta)) continue;
      std::vector<std::string> unmatched;
      for (const auto& peer : state.jetstream.meta->peers) {
        if (!servers_.contains(member_named(peer.name))) unmatched.push_back(peer.name);
      }
      const auto unnamed = std::ranges::count_if(servers_, [](const auto& entry) { return !*entry.second; });
      report_unlisted_voters(std::move(unmatched), static_cast<std::size_t>(unnamed), facts.warnings);
      return;
    }
    report_unlisted_count(voters, size(), facts.warnings);
  }

  /// Only when every server has listed its streams.
  void add_missing(std::span<const ServerAnswer> answers, Facts& facts) const {
    if (answers.empty() || options_.filter.plain_names().empty()) return;
    std::vector<std::string> topics;
    for (const auto& answer : answers) {
      for (const auto& stream : answer.state.jetstream.streams)
        topics.push_back(answer.state.topic(stream.account, stream.name));
      if (const auto& own = answer.state.check_stream)
        topics.push_back(answer.state.topic(own->account, own->name));
    }
    if (const auto missing = options_.filter.missing_from(std::move(topics)); !missing.empty())
      facts.warnings.push_back(gap(GapPart::queues, GapReason::missing,
                                   "no server has a stream named " + name_some(missing) +
                                       ": create the stream, or remove it from 'streams.include'"));
  }

  NatsMembers find_unlisted(std::span<const ServerAnswer> answers) {
    NatsMembers out;
    for (const auto& client : clients()) {
      if (too_large_.contains(client.name()) ||
          std::ranges::count(answers, client.name(), &ServerAnswer::member) == 0)
        out.unlisted.insert(client.name());
    }
    for (const auto& answer : answers) {
      if (!answer.state.jetstream.meta || !answer.state.leads(answer.state.jetstream.meta)) continue;
      for (const auto& peer : answer.state.jetstream.meta->peers) {
        if (!is_nats_peer_active(peer)) out.offline.insert(peer.name);
      }
    }
    return out;
  }

  void add_groups(const ServerAnswer& answer, Facts& facts) {
    const auto& state = answer.state;
    add_claim(answer, *state.jetstream.meta, state.prefix.empty() ? "" : state.prefix + "_meta_", facts);
    facts.memberships.back().voters = state.jetstream.meta_size;
    auto& alone = server_of(answer.member).alone;
    alone.clear();
    for (const auto& stream : state.jetstream.streams) {
      if (!stream.group) continue;
      const auto topic = state.topic(stream.account, stream.name);
      add_claim(answer, *stream.group, topic, facts);
      facts.positions.push_back(raft_position(facts.claims.back(), topic, stream.last));
      if (stream.group->peers.empty()) alone.push_back(topic);
      if (stream.group->leader.empty()) add_unreachable_replicas(answer, *stream.group, topic, facts);
    }
  }

  /// A member that has never responded has no known server name, so it cannot be matched to a replica. If all
  /// servers of the cluster are members, though, a replica with an unknown name is an unreachable member.
  void add_unreachable_replicas(const ServerAnswer& answer, const wire::NatsGroup& group,
                                const std::string& scope, Facts& facts) const {
    const auto& domain = server_of(answer.member).domain;
    std::set<std::string_view> named;
    std::size_t unnamed = 0;
    for (const auto& [member, server] : servers_) {
      if (!*server) {
        ++unnamed;
      } else if ((*server)->domain == domain) {
        named.insert((*server)->name);
      }
    }
    if (unnamed == 0 || named.size() + unnamed < answer.state.jetstream.meta_size) return;
    for (const auto& peer : group.peers) {
      if (named.contains(peer.name)) continue;
      auto& claim = facts.claims.emplace_back();
      claim.member = peer.name;
      claim.asked = answer.times;
      claim.names_leader = true;
      claim.abstains = true;
      claim.scope = scope;
    }
  }

  void add_claim(const ServerAnswer& answer, const wire::NatsGroup& group, const std::string& scope,
                 Facts& facts) const {
    auto& claim = facts.claims.emplace_back();
    claim.member = answer.member;
    claim.asked = answer.times;
    claim.names_leader = true;
    claim.scope = scope;
    auto leader = group.leader;
    if (const auto raft = answer.state.rafts.find(group.id); raft != answer.state.rafts.end()) {
      leader = raft->second.leads ? answer.state.name : raft->second.leader;
      claim.tenure = {group.id, raft->second.term, {}};
      claim.campaigning = raft->second.campaigns;
    }
    claim.claim = leader == answer.state.name ? Claim::leader : Claim::not_leader;
    claim.hears_leader = claim.claim != Claim::leader && !leader.empty();
    if (claim.hears_leader) claim.follows = member_named(leader);
    facts.memberships.push_back({.member = answer.member,
                                 .asked = answer.times,
                                 .lineage = {},
                                 .voters = static_cast<unsigned>(group.peers.size()) + 1,
                                 .scope = scope});
    if (group.leader == answer.state.name)
      facts.memberships.back().heard_from = 1 + std::ranges::count_if(group.peers, is_nats_peer_active);
  }

  /// No server lists a stream whose only replica is offline, but the meta leader reports that peer as
  /// offline.
  void add_lost_peers(const ServerAnswer& leader, std::span<const ServerAnswer> answers, Facts& facts) const {
    std::vector<std::string> gone;
    for (const auto& peer : leader.state.jetstream.meta->peers) {
      const auto member = member_named(peer.name);
      if (is_nats_peer_active(peer) || std::ranges::count(answers, member, &ServerAnswer::member) > 0)
        continue;
      const auto server = servers_.find(member);
      if (server == servers_.end() || !*server->second) {
        if (peer.offline) gone.push_back(peer.name);
        continue;
      }
      for (const auto& topic : server_of(member).alone) {
        facts.claims.push_back({.member = leader.member,
                                .asked = leader.times,
                                .claim = Claim::not_leader,
                                .tenure = {},
                                .follows = {},
                                .names_leader = true,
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
    const auto known = std::ranges::find_if(
        servers_, [&name](const auto& entry) { return *entry.second && (*entry.second)->name == name; });
    return known == servers_.end() ? name : known->first;
  }

  void finish(Facts& facts, bool is_confirmation) override {
    same_.join(facts);
    if (is_confirmation) facts.readings.clear();
  }

  async::WorkerPool* pool_;
  NatsOptions options_;
  SameServer same_;
  ProbeMemory::ByMember<wire::NatsVarz> varz_;  ///< at first contact, or at the last connection check
  Balancers balancers_;
  NatsRoundTrips round_trips_;
  NatsRound* round_ = nullptr;
  /// Members whose list of streams was too large, and when to request it again.
  std::map<std::string, SteadyTime> too_large_;
  std::map<std::string, std::uint64_t> consumers_;  ///< how many each member last had
  SteadyTime few_again_;  ///< until then the consumers count as many, because a list of them was too large
  ProbeMemory::ByMember<std::optional<Server>> servers_;  ///< nullopt until the member has responded
};

/// Adds the consumers to the servers' responses in each round.
class Nats final : public Probe {
 public:
  Nats(const ProbeContext& context, std::deque<HttpMember> members,
       std::shared_ptr<net::TlsContext> client_tls, const NatsOptions& options)
      : clock_(context.clock),
        path_(options.path),
        servers_(context, std::move(members), options),
        lost_streams_(context, options.path, options.filter),
        account_limits_(context.clock, options.path),
        listing_(context.memory.keep<NatsListing>("", context, options.path, options.filter, options.queues)),
        write_check_(context, options.write_check.enabled),
        connection_check_(
            context, options.access.tls.enabled ? ConnectionCheck::pace(/*is_costly=*/true) : kNatsVarzPace),
        port_check_(context, options.access),
        client_tls_(std::move(client_tls)),
        login_(options.write_check.login),
        check_stream_(context.memory.keep<NatsCheckStream>()),
        bookmarks_(context, "write_check") {
    if (!write_check_.is_enabled()) return;
    for (const auto& member : options.access.members) {
      const net::HostPort to{.host = member.host,
                             .port = static_cast<std::uint16_t>(options.write_check.port)};
      client_ports_.try_emplace(member.print(), context.net, context.clock, to, nullptr);
    }
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool whole = question.only.empty();
    if (whole && std::exchange(in_round_, true)) listing_->forget();
    NatsRound round;
    round.question = question;
    servers_.set_round(whole ? &round : nullptr);
    auto facts = co_await servers_.ask(std::move(question), deadline);
    if (whole && facts) {
      const auto is_unlisted = [&round](const auto& answer) {
        return round.members.unlisted.contains(answer.member);
      };
      check_stream_->observe(round.answers, std::ranges::none_of(round.answers, is_unlisted));
      co_await lost_streams_.update(round, *facts, half_way(deadline));
      co_await account_limits_.update(round, *facts, half_way(deadline));
      for (const auto& answer : round.answers)
        co_await port_check_.count_clients(round.clients.at(answer.member), path_, half_way(deadline));
    }
    if (whole && facts) co_await listing_->add_backlogs(std::move(round), *facts, deadline);
    if (facts && !facts->requirements.empty())
      use_member_names(facts->requirements, servers_.members_by_name());
    if (whole && facts && write_check_.is_enabled()) co_await remember_stream(*facts);
    if (whole && facts) co_await check_writes(*facts, deadline);
    if (whole && facts) co_await check_connections(*facts, deadline);
    if (whole) in_round_ = false;
    co_return facts;
  }

 private:
  SteadyTime half_way(SteadyTime deadline) const { return deadline - (deadline - clock_.steady()) / 2; }

  /// Otherwise a daemon that restarts during an outage would report that the stream was never created.
  Task<void> remember_stream(Facts& into) {
    co_await bookmarks_.load();
    if (check_stream_->has_responded) bookmarks_.values()["stream"] = "responded";
    check_stream_->has_responded = bookmarks_.values().contains("stream");
    bookmarks_.save(into);
  }

  /// Any server forwards a publication to the stream's leader.
  Task<void> check_writes(Facts& into, SteadyTime deadline) {
    into.service.push_back(not_verified(Operation::read, "the monitoring port serves no messages"));
    std::vector<std::string> servers;
    for (const auto& server : into.responded) servers.push_back(server.member);
    // JetStream disables itself on a full disk, and the probe then fails although clients can connect.
    for (const auto& server : into.unanswered) {
      if (into.responded.empty() && server.error.kind() == ErrorKind::rejected &&
          server.error.step() == ErrorStep::request)
        servers.push_back(server.member);
    }

    const WriteCheck::Connect connect = [this](const std::string& member) -> WriteCheck::Write {
      return std::bind_front(
          &NatsWriter::write,
          std::make_shared<NatsWriter>(client_ports_.at(member), client_tls_, login_, check_stream_));
    };
    co_await write_check_.run(WriteRoute::any_of(std::move(servers)), connect, into, deadline);
    check_stream_->excuse_own_failure(into);
  }

  Task<void> check_connections(Facts& into, SteadyTime deadline) {
    for (const auto& server : into.responded)
      port_check_.observe(server.member, servers_.varz_of(server.member));
    // First, because a refusal makes a later check repeat in each round, and a full server logs each attempt.
    co_await port_check_.check(into, deadline);
    const ConnectionCheck::Prepare prepare = std::bind_front(&NatsServers::prepare_connection, &servers_);
    co_await connection_check_.run(prepare, into, deadline);
  }

  const Clock& clock_;
  std::string path_;
  NatsServers servers_;
  NatsLostStreams lost_streams_;
  NatsAccountLimits account_limits_;
  std::shared_ptr<NatsListing> listing_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  NatsClientPorts port_check_;
  std::shared_ptr<net::TlsContext> client_tls_;
  Login login_;
  std::shared_ptr<NatsCheckStream> check_stream_;
  Bookmarks bookmarks_;
  std::map<std::string, Connector> client_ports_;  ///< by member
  bool in_round_ = false;                          ///< stays set if the round is canceled
};

ProbeMaker read_nats(config::Fields& fields) {
  NatsOptions options;
  options.access =
      read_http_access(fields, 8222, "Monitoring address of every JetStream server (default port 8222).");
  fields.optional("path", &options.path, "The servers' http_base_path, if set.");
  fields.check("path", options.path.empty() || options.path.starts_with('/'), "must start with '/'");
  options.path = net::encode_path(options.path.substr(0, options.path.find_last_not_of('/') + 1));
  options.filter = read_name_filter(
      fields, "streams",
      "Streams to monitor, by name. Use `account/stream` for an account other than the global one.");
  options.queues = read_queue_options(fields);
  clock_profile_field(fields, options.clock_profile);
  options.write_check = read_nats_write_options(fields);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access);
    if (!members) return std::unexpected(members.error());
    const auto client_tls = ProbeContext::tls(options.write_check.tls);
    if (!client_tls) return std::unexpected(client_tls.error());
    return std::make_unique<Nats>(context, std::move(*members), *client_tls, options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kNatsFamilies[] = {&kAlarmActive, &kListingInterval, &kListingDuration};

constexpr KnownProgram kNatsPrograms[] = {
    {.program = "nats-server",
     .listens_on = 4222,
     .probe_port = 8222,
     .complete = true,
     .advice = "Add the servers on other hosts. Each needs a monitoring port (`http_port` or `https_port`).",
     .tls_signs = "https_port|https: |https =|https="},
};

void add_nats_variables(RunbookVariables& variables) {
  auto base = variables.value("path");
  while (base.ends_with('/')) base.remove_suffix(1);
  add_http_variables(variables, 8222, base);
  // A stream's name cannot contain a slash, so what precedes one is the account.
  const auto stream = variables.queue();
  variables.add("NATS_STREAM", stream.substr(stream.rfind('/') + 1));
  variables.add("NATS_CONSUMER", variables.label("consumer_group"));
}

}  // namespace

extern const ProbeKind kNats;
const ProbeKind kNats{
    .system = "nats",
    .summary = "NATS JetStream 2.9 and later, through the monitoring port",
    .asks =
        "GET /jsz, /raftz, /routez and /varz on every server, and a connection to its client port without a "
        "login. GET /connz while that connection fails or if the server has accounts, and /healthz if a "
        "stream is missing after a restart. "
        "No permissions are required. The write check publishes one message on the client port.",
    .metrics = kNatsFamilies,
    .read = read_nats,
    .programs = kNatsPrograms,
    .runbook_variables = add_nats_variables,
};

}  // namespace qw::probes
