// Measures who leads an etcd cluster and in which raft term, how far each member's log is behind, members,
// learners, alarms. Asks every member at its client address: GET /debug/vars (no permission needed), POST
// /v3/maintenance/status and /v3/cluster/member/list (where authentication is on, newer versions want a user;
// some of them one with the role root), and GET /metrics of a leader whom not every voter follows as far as
// we see, or of all where none of them leads. Where /v3 is closed, versions and the cluster's id are missing,
// and a warning says why; GET /health of one member tells the alarms, but not whose they are. Cannot see the
// true term where /debug/vars is hidden, because status only has the term of the last applied entry. The
// claim then has no epoch: elections are counted by changes of the holder, and one that is seen in the
// instant before its first entry is applied can count twice.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/connections/backoff_http_client.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/http_checks.hpp"
#include "probes/common/service/read_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/probe.hpp"
#include "probes/systems/etcd/etcd_elections.hpp"
#include "probes/systems/etcd/etcd_facts.hpp"
#include "probes/systems/etcd/etcd_locks.hpp"
#include "probes/systems/etcd/etcd_round_trips.hpp"
#include "probes/systems/etcd/etcd_service.hpp"
#include "probes/systems/etcd/wire/etcd_probing.hpp"

namespace qw::probes {
namespace {

constexpr std::uint16_t kPort = 2379;
/// Each attempt costs etcd a bcrypt comparison and, when it succeeds, a raft entry.
constexpr Nanoseconds kLoginPause = std::chrono::seconds(30);
/// Each question for its health costs etcd 3.4 a raft entry.
constexpr Nanoseconds kHealthPause = std::chrono::seconds(15);

/// But for which alarms a member calls itself well.
struct Health {
  std::string_view path;
  std::vector<std::string_view> alarms;
};
const std::array<Health, 4> kHealth{{{"/health", {}},
                                     {"/health?exclude=NOSPACE", {"NOSPACE"}},
                                     {"/health?exclude=CORRUPT", {"CORRUPT"}},
                                     {"/health?exclude=NOSPACE&exclude=CORRUPT", {"NOSPACE", "CORRUPT"}}}};

struct Options {
  Access access;
  LockOptions locks;
  std::string username;
  config::SecretFile password_file;
  EtcdCluster::Times times;
  std::optional<std::uint64_t> peer_port;
  std::string clock_profile = "etcd";
  bool read_check = true;
  bool write_check = false;
};

/// Kept by credentials: a token stays valid while it is used, and would hide a wrong password after a reload.
struct EtcdSession {
  std::string token;
  std::optional<Error> login_failure;
  SteadyTime next_login;
};

template <class T>
using Parser = Result<T> (*)(std::string_view);

class Etcd final : public Probe {
 public:
  Etcd(const ProbeContext& context, const Options& options, std::vector<net::HostPort> members,
       std::shared_ptr<net::TlsContext> tls)
      : context_(context),
        addresses_(members),
        tls_(tls),
        clock_(context.clock),
        username_(options.username),
        password_(options.password_file.value),
        session_(context.memory.keep<EtcdSession>(
            fmt::format("{}/{}", username_, std::hash<std::string_view>()(password_.reveal())))),
        cluster_(members, options.access.found, options.times, options.clock_profile, context.memory),
        locks_(context.memory.keep<Locks>({}, context, options.locks)),
        service_(cluster_, context.memory),
        elections_(cluster_.size()),
        round_trips_(cluster_.size(), options.access.tls.enabled),
        read_check_(context.clock, options.read_check),
        write_check_(context, options.write_check),
        connection_check_(context, ConnectionCheck::pace(options.access.tls.enabled)) {
    // Status 401 only means that the token has expired; log_in() has its own pause.
    const BackoffHttpClient::Rejections rejections{std::bind_front(&Etcd::refusal_in, this)};
    for (auto& member : members) {
      if (options.peer_port) {
        net::HostPort peer{.host = member.host, .port = static_cast<std::uint16_t>(*options.peer_port)};
        net::HttpClient::Options reading;
        reading.keep = "X-Etcd-Cluster-Id";
        peers_.push_back(std::make_unique<BackoffHttpClient>(context.net, clock_, std::move(peer), tls,
                                                             std::move(reading), rejections));
      }
      clients_.push_back(std::make_unique<BackoffHttpClient>(context.net, clock_, std::move(member), tls,
                                                             net::HttpClient::Options(), rejections));
    }
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool second_look = !question.only.empty();
    // A member that hangs must leave time for the locks and the login.
    const bool with_locks = !second_look && locks_->any();
    const auto soon = with_locks || (!second_look && std::exchange(login_needs_time_, false))
                          ? half_way(deadline)
                          : deadline;
    std::vector<Task<EtcdAnswer>> tasks;
    for (std::size_t i = 0; i < cluster_.size(); ++i) {
      if (question.includes(cluster_.name(i))) tasks.push_back(query_member(i, second_look, soon));
    }
    auto answers = co_await async::all(std::move(tasks));
    drop_outdated_token(answers);
    co_await ask_as_user(answers, second_look, deadline);
    if (!second_look) co_await ask_for_alarms(answers, deadline);
    auto facts = cluster_.read(answers, second_look);
    if (second_look) co_return facts;
    service_.add_facts(answers, cluster_, facts);
    elections_.add_facts(answers, cluster_, facts);
    round_trips_.add_facts(answers, cluster_, facts);
    for (const auto& answer : answers) {
      if (answer.vars.value) metrics_requests_.add_gap(cluster_.name(answer.index), facts.warnings);
    }
    if (question.risks) cluster_.add_requirements(answers, facts);
    if (with_locks) co_await ask_for_locks(facts, deadline - (deadline - clock_.steady()) / 3);
    co_await check_reads(answers, facts, write_check_.is_enabled() ? half_way(deadline) : deadline);
    // Only the read check shows that the leader's disk has stalled.
    facts.traits.observes_writes =
        !facts.applied_states.empty() && why_unverified(facts, Operation::read).empty();
    co_await check_writes(facts, deadline);
    co_await check_connections(facts, deadline);
    co_return facts;
  }

 private:
  /// A simple token ends with the log index of its login. A cluster that was reset or restored holds requests
  /// with that token until it reaches this index.
  void drop_outdated_token(const std::vector<EtcdAnswer>& answers) {
    auto& token = session_->token;
    const auto index = parse_uint64(std::string_view(token).substr(token.rfind('.') + 1));
    const auto is_behind = [&index](const EtcdAnswer& answer) {
      const auto& vars = answer.vars.value;
      return vars && vars->state == wire::EtcdState::leader && vars->commit < index;
    };
    if (std::ranges::any_of(answers, is_behind)) token.clear();
  }

  Task<void> check_reads(const std::vector<EtcdAnswer>& answers, Facts& into, SteadyTime deadline) {
    std::vector<ReadCheck::Member> members;
    for (const auto& claim : into.claims) {
      // A learner refuses linearizable requests.
      if (claim.votes) members.push_back({claim.member});
    }
    co_await read_check_.run(std::move(members), std::bind_front(&Etcd::check_read, this, &answers), into,
                             deadline);
  }

  Task<CheckResult> check_read(const std::vector<EtcdAnswer>* answers, std::string member,
                               SteadyTime deadline) {
    const auto& answer =
        *std::ranges::find(*answers, member, [this](const auto& one) { return cluster_.name(one.index); });
    if (!answer.status.value) co_return CheckResult::skipped("the member's /v3 API is unavailable");
    auto [path, body] = etcd_linearizable_read(*answer.status.value);
    const bool is_range = path.ends_with("range");
    const auto reply =
        co_await clients_[answer.index]->exchange(post(std::move(path), std::move(body)), deadline);
    if (!reply) co_return http_check_failure(reply.error());
    if (reply->status == 200) co_return CheckResult::succeeded();
    const auto error = refusal_in(*reply);
    if (error.kind() != ErrorKind::rejected) co_return http_check_failure(error);
    co_return is_range ? CheckResult::succeeded() : CheckResult::skipped(error.message());
  }

  Task<void> check_writes(Facts& into, SteadyTime deadline) {
    std::vector<std::string> voters;
    for (const auto& claim : into.claims) {
      if (claim.votes) voters.push_back(claim.member);
    }

    const auto connect = [this](const std::string& member) -> WriteCheck::Write {
      const auto& address = *std::ranges::find(addresses_, member, &net::HostPort::print);
      return std::bind_front(
          &EtcdWriter::write,
          std::make_shared<EtcdWriter>(context_, address, tls_, username_, password_, write_token_));
    };
    return write_check_.run(WriteRoute::leader_or(std::move(voters)), connect, into, deadline);
  }

  Task<void> check_connections(Facts& into, SteadyTime deadline) {
    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      const auto& address = *std::ranges::find(addresses_, name, &net::HostPort::print);
      return std::bind_front(&check_http_connection,
                             std::make_shared<HttpMember>(context_, address, tls_, HttpMember::Token()),
                             "/version");
    };
    co_await connection_check_.run(prepare, into, deadline);
  }

  Task<void> ask_for_locks(Facts& facts, SteadyTime deadline) {
    const auto* const keeper = find_keeper(facts);
    if (!keeper && !facts.claims.empty()) locks_->skip(facts);
    for (std::size_t i = 0; keeper && i < cluster_.size(); ++i) {
      if (cluster_.name(i) != keeper->member) continue;
      EtcdLocks store(keeper->member, std::bind_front(&Etcd::post_as_user, this, i));
      co_await locks_->query(store, clock_, facts, deadline);
    }
  }

  /// Keys want a user also in versions whose status does not.
  Task<Result<net::HttpReply>> post_as_user(std::size_t index, std::string path, std::string body,
                                            SteadyTime deadline) {
    for (bool logged_in = false;; logged_in = true) {
      auto reply = co_await clients_[index]->exchange(post(path, body), deadline);
      if (!reply || reply->status == 200) co_return reply;
      if (reply->body.contains("permission denied"))
        co_return fail(ErrorKind::rejected,
                       "permission denied: grant the permission to one of the user's roles",
                       wire::kEtcdPermissionDenied);
      if (reply->status == 404)
        co_return fail(ErrorKind::rejected,
                       "the /v3 API is unavailable: start etcd with --enable-grpc-gateway", codes::http(404));
      const auto refusal = refusal_in(*reply);
      if (logged_in || username_.empty() || refusal.kind() != ErrorKind::rejected)
        co_return std::unexpected(refusal);
      const auto token = co_await log_in(index, deadline);
      if (!token) co_return std::unexpected(token.error());
    }
  }

  /// The member's own raft state first: it is the claim, and nothing that is asked after it may spoil it. A
  /// second look asks for nothing else.
  Task<EtcdAnswer> query_member(std::size_t index, bool second_look, SteadyTime deadline) {
    EtcdAnswer answer(index, clock_.steady());
    net::HttpRequest request("GET", "/debug/vars");
    answer.vars = co_await hear(*clients_[index], std::move(request), &wire::parse_etcd_vars, deadline);
    const bool shown = answer.vars.value.has_value();
    const bool needs_status = shown ? !second_look : may_trust_status(answer);
    const auto status_deadline = shown ? half_way(deadline) : deadline;
    if (needs_status) co_await ask_status(answer, second_look, status_deadline);
    if (shown && !second_look) co_await query_metrics(answer, half_way(deadline));
    answer.asked.received = clock_.steady();
    const bool closed = shown && answer.status.replied && !answer.status.value;
    if (closed && !second_look && !peers_.empty()) co_await ask_as_peer(answer, half_way(deadline));
    if (!second_look && !peers_.empty()) {
      net::HttpRequest now("GET", "/raft/probing");
      answer.clock =
          co_await hear(*peers_[index], std::move(now), &wire::parse_etcd_probing, half_way(deadline));
    }
    co_return answer;
  }

  Task<void> query_metrics(EtcdAnswer& answer, SteadyTime deadline) {
    const auto& vars = *answer.vars.value;
    const bool wants_peers = cluster_.wants_peers(vars);
    if (!elections_.wants_metrics(answer.index, vars, clock_.steady()) && !wants_peers) co_return;
    net::HttpRequest request("GET", "/metrics");
    auto reply = co_await clients_[answer.index]->exchange(std::move(request), deadline);
    const auto& member = cluster_.name(answer.index);
    if (reply && reply->status >= 500) {
      metrics_requests_.failed(
          member, {ErrorKind::protocol, fmt::format("HTTP {}", reply->status), codes::http(reply->status)});
    } else {
      metrics_requests_.observe(member, reply);
    }
    const auto body = reply && reply->status == 200 ? std::exchange(reply->body, {}) : std::string();
    answer.slow_syncs = wire::parse_etcd_slow_syncs(body);
    answer.quota = wire::parse_etcd_quota(body);
    answer.peer_times = wire::parse_etcd_peer_times(body);
    if (!wants_peers || body.empty()) co_return;
    if (auto peers = wire::parse_etcd_peers(body)) answer.peers.value = std::move(*peers);
    answer.peers.reply = std::move(*reply);
  }

  /// What a member without raft.status says of itself counts for less, so it is believed only where
  /// raft.status is kept from us, never because one reply of many was bad.
  bool may_trust_status(const EtcdAnswer& answer) const {
    if (!answer.vars.replied) return false;
    const bool refused = answer.vars.reply.status != 200;
    return refused || !cluster_.has_shown_vars(answer.index);
  }

  Task<void> ask_status(EtcdAnswer& answer, bool second_look, SteadyTime deadline) {
    auto request = post("/v3/maintenance/status", "{}");
    answer.status =
        co_await hear(*clients_[answer.index], std::move(request), &wire::parse_etcd_status, deadline);
    // Where there is no status there is no list either: the gateway is off.
    if (second_look || !answer.status.replied || answer.status.reply.status == 404) co_return;
    // A linearizable list, the default from 3.5 on, would hang without a quorum.
    auto list = post("/v3/cluster/member/list", R"({"linearizable":false})");
    const auto soon = half_way(deadline);
    answer.members = co_await hear(*clients_[answer.index], std::move(list), &wire::parse_etcd_members, soon);
  }

  /// Its peers may know of what cluster it is, and who else belongs to it, where clients may not.
  Task<void> ask_as_peer(EtcdAnswer& answer, SteadyTime deadline) {
    net::HttpRequest request("GET", "/members");
    auto heard =
        co_await hear(*peers_[answer.index], std::move(request), &wire::parse_etcd_peer_members, deadline);
    const auto cluster = parse_hex_uint64(heard.reply.kept);
    if (!heard.value || !cluster) co_return;
    heard.value->cluster_id = *cluster;
    heard.value->member_id = answer.vars.value->id;
    answer.members = std::move(heard);
  }

  /// Logs in when somebody refused for want of it, and asks again what was refused. Once a look at most,
  /// whoever refused: etcd's tokens are good for every member.
  Task<void> ask_as_user(std::vector<EtcdAnswer>& answers, bool second_look, SteadyTime deadline) {
    std::vector<EtcdAnswer*> refused;
    for (auto& answer : answers) {
      const auto& error = answer.status.error;
      if (!answer.status.replied || !error || error->kind() != ErrorKind::rejected) continue;
      // Whom it knows and refuses all the same lacks a right, and gets none by logging in again.
      const bool knows_us = !session_->token.empty() && error->code() == wire::kEtcdPermissionDenied;
      if (!knows_us) refused.push_back(&answer);
    }
    if (username_.empty() || refused.empty()) co_return;
    // A login without time would fail, and delay the next attempt by kLoginPause.
    const auto began = refused.front()->asked.sent;
    const bool is_late = deadline - clock_.steady() < (deadline - began) / 4;
    Result<void> token =
        fail_at(ErrorStep::login, Error(ErrorKind::timeout, "no time was left in this probe round"));
    // It gets up to half of the round. A token that arrives at the end still serves the next round.
    if (!is_late)
      token = co_await log_in(refused.front()->index,
                              std::min(deadline, clock_.steady() + ((deadline - began) / 2)));
    login_needs_time_ = !token && token.error().kind() == ErrorKind::timeout;
    std::vector<Task<bool>> tasks;
    for (auto* answer : refused) {
      if (token) {
        tasks.push_back(ask_refused(*answer, second_look, deadline));
      } else {
        answer->status.error = token.error().within(fmt::format("authenticate as {}", username_));
      }
    }
    co_await async::all(std::move(tasks));
  }

  Task<bool> ask_refused(EtcdAnswer& answer, bool second_look, SteadyTime deadline) {
    co_await ask_status(answer, second_look, deadline);
    answer.asked.received = clock_.steady();
    co_return true;
  }

  Task<Result<void>> log_in(std::size_t index, SteadyTime deadline) {
    if (session_->login_failure && clock_.steady() < session_->next_login)
      co_return std::unexpected(*session_->login_failure);
    session_->token.clear();
    const bool is_retry = std::exchange(session_->login_failure, std::nullopt).has_value();
    session_->next_login = clock_.steady() + kLoginPause;
    auto request = post("/v3/auth/authenticate", wire::make_etcd_login(username_, password_.reveal()));
    auto heard = co_await hear(*clients_[index], std::move(request), &wire::parse_etcd_token, deadline);
    if (heard.value) {
      session_->token = std::move(*heard.value);
      co_return Result<void>();
    }
    session_->login_failure = heard.error->at(ErrorStep::login);
    // An election can swallow one login.
    if (!is_retry && heard.error->kind() == ErrorKind::timeout) session_->next_login = clock_.steady();
    if (heard.replied && heard.error->kind() == ErrorKind::rejected)
      session_->login_failure = net::with_wrong_login_fix(*session_->login_failure);
    co_return std::unexpected(*session_->login_failure);
  }

  /// Where nobody tells its status, one of them tells whether it is well: the leader, as it needs no other
  /// for that. Every member knows the alarms of all.
  Task<void> ask_for_alarms(std::vector<EtcdAnswer>& answers, SteadyTime deadline) {
    EtcdAnswer* asked = nullptr;
    for (auto& answer : answers) {
      if (answer.status.value) co_return;
      if (!answer.vars.value) continue;
      if (!asked || answer.vars.value->state == wire::EtcdState::leader) asked = &answer;
    }
    if (!asked) co_return;
    if (clock_.steady() >= next_health_) {
      alarms_ = co_await find_alarms(asked->index, half_way(deadline));
      next_health_ = clock_.steady() + kHealthPause;
    }
    asked->alarms = alarms_;
  }

  /// Nothing: it does not say, or is not well for another reason.
  Task<std::optional<std::vector<std::string_view>>> find_alarms(std::size_t index, SteadyTime deadline) {
    for (const auto& health : kHealth) {
      net::HttpRequest request("GET", std::string(health.path));
      const auto reply = co_await clients_[index]->exchange(std::move(request), deadline);
      if (!reply) break;
      if (reply->status == 200 && reply->body.contains(R"("health":"true")")) co_return health.alarms;
    }
    co_return std::nullopt;
  }

  template <class T>
  Task<Heard<T>> hear(BackoffHttpClient& client, net::HttpRequest request, Parser<T> parse,
                      SteadyTime deadline) {
    auto reply = co_await client.exchange(std::move(request), deadline);
    Heard<T> heard;
    if (!reply) {
      heard.error = reply.error();
      co_return heard;
    }
    heard.replied = true;
    if (reply->status != 200) {
      heard.error = refusal_in(*reply);
      heard.refuses_common_name = reply->body.contains("CommonName");
    } else if (auto value = parse(reply->body)) {
      heard.value = std::move(*value);
    } else {
      heard.error = value.error();
    }
    heard.reply = std::move(*reply);
    heard.reply.body = {};
    co_return heard;
  }

  Error refusal_in(const net::HttpReply& reply) const {
    const std::array secrets{password_, Secret(session_->token)};
    // Whitespace in JSON does not matter, and etcd's messages are short.
    const auto error = wire::read_etcd_refusal(reply.status, mask_secrets(reply.body, secrets, 4096));
    return username_.empty() && reply.body.contains("user name is empty") ? net::with_missing_login_fix(error)
                                                                          : error;
  }

  net::HttpRequest post(std::string path, std::string body) const {
    net::HttpRequest request("POST", std::move(path));
    request.body = std::move(body);
    request.headers.emplace_back("Content-Type", "application/json");
    if (!session_->token.empty()) request.headers.emplace_back("Authorization", session_->token);
    return request;
  }

  SteadyTime half_way(SteadyTime deadline) const {
    const auto now = clock_.steady();
    return now + (deadline - now) / 2;
  }

  ProbeContext context_;
  std::vector<net::HostPort> addresses_;
  std::shared_ptr<net::TlsContext> tls_;
  const Clock& clock_;
  std::string username_;
  Secret password_;
  std::shared_ptr<EtcdSession> session_;
  std::optional<std::vector<std::string_view>> alarms_;  ///< as last found where no status tells them
  SteadyTime next_health_;
  EtcdCluster cluster_;
  std::shared_ptr<Locks> locks_;
  EtcdService service_;
  EtcdElections elections_;
  OptionalPart metrics_requests_{GapPart::round_trips, "/metrics"};
  EtcdRoundTrips round_trips_;
  ReadCheck read_check_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  bool login_needs_time_ = false;
  std::shared_ptr<Secret> write_token_ = std::make_shared<Secret>();
  std::vector<std::unique_ptr<BackoffHttpClient>> clients_;
  std::vector<std::unique_ptr<BackoffHttpClient>>
      peers_;  ///< at their peer addresses; empty: not asked there
};

ProbeMaker read(config::Fields& fields) {
  Options options;
  options.access =
      read_http_access(fields, kPort,
                       "Client address of each member, not of a load balancer. The default port is 2379. An "
                       "`http://` or `https://` prefix is accepted, as in `etcdctl`.");
  fields.optional("username", &options.username,
                  "User for clusters with authentication enabled. No role is required, except the root role "
                  "on 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11. etcd 3.4 needs no user. Later versions report "
                  "their version, cluster ID and per-member alarms only to an authenticated user.");
  fields.optional("password_file", &options.password_file, "File that contains the user's password.");
  fields.check("password_file", options.username.empty() == options.password_file.source.empty(),
               "username and password_file must be set together");
  fields.optional("election_timeout", &options.times.election_timeout,
                  "The members' --election-timeout, if it is not on their command line. If the value is "
                  "unknown, quorumwatch_election_timeout_margin_ratio is absent.");
  fields.optional("heartbeat_interval", &options.times.heartbeat_interval,
                  "The members' --heartbeat-interval, if it is not on their command line.");
  const auto positive = [](std::optional<Nanoseconds> time) { return !time || *time > Nanoseconds(0); };
  fields.check("election_timeout", positive(options.times.election_timeout), "must be greater than 0");
  fields.check("heartbeat_interval", positive(options.times.heartbeat_interval), "must be greater than 0");
  fields.optional("peer_port", &options.peer_port,
                  "The members' peer port, usually 2380. If set, clocks are also read with microsecond "
                  "resolution from GET /raft/probing (plain text or `tls`), in addition to the Date header. "
                  "The member list is also read from this port if the client port denies it.");
  fields.check("peer_port", !options.peer_port || (*options.peer_port > 0 && *options.peer_port < 65'536),
               "must be a port number");
  options.locks =
      read_lock_options(fields,
                        "Lock or election names as passed to `etcdctl lock` and `etcdctl elect`, or single "
                        "keys with a lease. Each is a scope. The user needs read permission on them.");
  clock_profile_field(fields, options.clock_profile);
  options.read_check = read_check_field(fields, "a linearizable read");
  options.write_check = write_check_field(fields, "committing a transaction that changes no key");
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto tls = context.tls(options.access.tls);
    if (!tls) return std::unexpected(tls.error());
    return std::make_unique<Etcd>(context, options, options.access.members, std::move(*tls));
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kFamilies[]{&kAlarmActive,        &kMemberInfo,        &kLockCanaryAttempts,
                                          &kLockCanaryFailures, &kLockCanarySeconds, &kLockCanaryUp,
                                          &kLockUnreadable};

void add_etcd_variables(RunbookVariables& variables) {
  const std::string_view scheme = variables.uses_tls() ? "https://" : "http://";
  variables.add("ETCD_MEMBER", RunbookVariables::join(variables.member(kPort), "", scheme));
  add_curl(variables, "ETCD_CURL", /*logs_in=*/false);
  if (!variables.mentions("etcdctl") && !variables.uses("ETCDCTL_ENDPOINTS")) return;
  variables.add_for_tool("ETCDCTL_ENDPOINTS",
                         RunbookVariables::join(variables.addresses("members", kPort), ",", scheme));
  variables.add_for_tool("ETCDCTL_CACERT", variables.path("tls.ca_file"));
  variables.add_for_tool("ETCDCTL_CERT", variables.path("tls.cert_file"));
  variables.add_for_tool("ETCDCTL_KEY", variables.path("tls.key_file"));
  if (variables.skips_verification()) variables.add_for_tool("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
  variables.add_user("ETCDCTL_USER", "username");
  variables.add_secret("ETCDCTL_PASSWORD", "password_file");
}

}  // namespace

extern const ProbeKind kEtcd;
const ProbeKind kEtcd{
    .system = "etcd",
    .summary = "etcd 3.4 to 3.7, probed at each member's client address",
    .asks =
        "GET /debug/vars (no permissions required). POST /v3/maintenance/status and /v3/cluster/member/list "
        "(with authentication enabled, newer versions require a user, usually without a role). GET /metrics "
        "every 30 seconds, around elections, and from a leader that not all voters follow. If /v3 is "
        "unavailable, GET /health from one member. With `peer_port`, GET /raft/probing for the clock, and "
        "GET /members if /v3 is unavailable. With `locks`, POST /v3/kv/range and /v3/lease/timetolive. The "
        "read check sends a linearizable /v3/cluster/member/list, or /v3/kv/range "
        "on 3.4 (no permissions required). The write check sends /v3/kv/txn over a second connection.",
    .metrics = kFamilies,
    .read = read,
    .runbook_variables = add_etcd_variables,
};

}  // namespace qw::probes
