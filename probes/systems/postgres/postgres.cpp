// Measures which PostgreSQL server takes writes and on which timeline, how far its standbys are behind and
// whether their links are up, how far two primaries have diverged, which commits hang, what replication slots
// retain; round trip and clock of each server from the same answers.
// Also reports stalled and refused writes, restarts and the cluster's identity (postgres_service.cpp). The
// optional write check has its own connection to the primary (postgres_write_check.cpp).
// Asks up to eleven statements in one pipeline over a kept connection to each member
// (postgres_statements.cpp; permissions: kPostgres.asks), and once a timeline the primary for that timeline's
// history. Cannot see where a history left another one without the right to read that (no diverged bytes
// then), and whether a standby that is cut off has missed anything before two of its status intervals have
// passed.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/managed_services.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/login/aws_tokens.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/failover_requirements.hpp"
#include "probes/common/runbook_sides.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/read_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/probe.hpp"
#include "probes/signals/leadership/side_metrics.hpp"
#include "probes/systems/postgres/postgres_cluster.hpp"
#include "probes/systems/postgres/postgres_disk_check.hpp"
#include "probes/systems/postgres/postgres_failover.hpp"
#include "probes/systems/postgres/postgres_patroni.hpp"
#include "probes/systems/postgres/postgres_requirements.hpp"
#include "probes/systems/postgres/postgres_service.hpp"
#include "probes/systems/postgres/postgres_statements.hpp"
#include "probes/systems/postgres/postgres_unsupported.hpp"
#include "probes/systems/postgres/postgres_upgrades.hpp"
#include "probes/systems/postgres/postgres_write_check.hpp"
#include "probes/systems/postgres/postgres_writes.hpp"

namespace qw::probes {
namespace {

constexpr std::uint16_t kPort = 5432;
// PostgreSQL itself notices nothing. Those who fail it over wait longer than this (Patroni's ttl is at least
// 20 s), so what is over within it nobody took for a failure.
constexpr Nanoseconds kFailureDetection = std::chrono::seconds(10);
// A query that times out costs the connection, so optional ones need this much of the round.
constexpr Nanoseconds kShortestExtraQuery = std::chrono::milliseconds(200);
// Listing pg_wal costs the server one system call for each segment.
constexpr Nanoseconds kWalListingInterval = std::chrono::seconds(30);
// A smart shutdown waits for all sessions without notifying them. Only a new connection reveals it.
constexpr ConnectionCheck::Pace kPostgresRenewal{std::chrono::minutes(1), 1};

/// A new session costs the server a process, so the connection check's session replaces that of the probe.
struct PostgresRenewal {
  explicit PostgresRenewal(const PostgresConnection& probe)
      : connection(probe.sibling(turns, "connection check")) {}

  static Task<Result<void>> attempt(std::shared_ptr<PostgresRenewal> self, SteadyTime deadline) {
    const auto opened = co_await self->connection.open(deadline);
    // The probe also gives up its session if the server shuts down (57P03) or has lost its name.
    self->is_due = opened || opened.error().code() == "57P03" || opened.error().step() == ErrorStep::resolve;
    co_return self->is_due ? Result<void>() : opened;
  }

  HandshakeTurns turns;
  PostgresConnection connection;
  bool is_due = false;
};

bool is_postgres_primary(const PostgresOutcome& server) {
  return server.said && !server.said->in_recovery;
}

struct Options {
  Access access;
  std::string username;
  config::SecretFile password;
  AwsIamOptions aws_iam;
  std::string database = "postgres";
  std::optional<std::string> sslmode;
  bool has_tls_key = false;  ///< including `tls: false`
  std::string clock_profile = "default";
  bool read_check = true;
  bool write_check = false;
  Nanoseconds failover_time{};  ///< 0: not configured
};

class PostgresProbe final : public Probe {
 public:
  PostgresProbe(const ProbeContext& context, const std::vector<net::HostPort>& members,
                const PostgresLogin& login, const Options& options)
      : context_(context),
        clock_profile_(options.clock_profile),
        cluster_(members, options.access.found, context.memory),
        service_(members, options.read_check, context.memory),
        discard_bookmarks_(context, "split brain"),
        upgrade_bookmarks_(context, "major version"),
        write_check_(context, options.write_check),
        connection_check_(context, kPostgresRenewal, &ConnectionCheck::is_leader),
        failover_time_(options.failover_time),
        finds_members_(options.access.found),
        failover_(context.memory.keep<PostgresFailover>()) {
    for (const auto& member : members) {
      members_.push_back(
          {member, member.print(), PostgresConnection(context.net, context.clock, turns_, member, login)});
      members_.back().connection.keep_session();
    }
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool second_look = !question.only.empty();
    std::vector<Task<PostgresOutcome>> tasks;
    for (Member& member : members_) {
      if (question.includes(member.name)) tasks.push_back(query_member(member, second_look, deadline));
    }
    const auto outcomes = co_await async::all(std::move(tasks));
    co_await ask_histories(outcomes, deadline);
    const bool has_just_loaded = co_await discard_bookmarks_.load();
    if (has_just_loaded) cluster_.discards().restore(discard_bookmarks_.values(), context_.clock);
    Facts facts = cluster_.read(outcomes);
    discard_bookmarks_.values() = cluster_.discards().bookmarks(context_.clock);
    discard_bookmarks_.save(facts);
    // Nobody fences a second primary: two that write at one instant are two too many at once.
    facts.traits = {
        .fencing = Fencing::unfenced, .failure_detection = kFailureDetection, .settling = Nanoseconds{}};
    facts.traits.clock_profile = clock_profile_;
    if (!second_look) {
      service_.add_facts(outcomes, facts);
      co_await recognize_upgrade(outcomes, facts);
      add_patroni_lock(outcomes, context_.last_rounds, facts);
      if (failover_time_ == Nanoseconds{} || question.risks)
        co_await find_failover_manager(outcomes, deadline);
      if ((failover_->has_manager() || failover_time_ > Nanoseconds{}) &&
          std::ranges::count(facts.positions, Role::leader, &ReplicaPosition::role) > 1)
        facts.readings.push_back({&kSplitBrainManaged, {}, 1});
      co_await explain_missing_wal(outcomes, facts, deadline);
    }
    facts.traits.failover_time =
        failover_time_ > Nanoseconds{} ? failover_time_ : failover_->failover_time(members_.size() > 1);
    if (failover_time_ > Nanoseconds{}) facts.traits.external_failover_time = failover_time_;
    if (failover_->is_service()) mark_managed_service(members_.size(), facts.traits);
    if (second_look) co_return facts;
    if (question.risks) add_requirements(outcomes, facts);
    check_disks(outcomes, facts);
    co_await check_writes(facts, deadline);
    co_await check_connections(facts, deadline);
    co_return facts;
  }

 private:
  struct Member {
    net::HostPort address;
    std::string name;
    PostgresConnection connection;
    std::uint64_t started = 0;  ///< of the server that last responded
    std::optional<std::uint64_t> oldest_wal = std::nullopt;
    SteadyTime next_wal_listing = {};
    PostgresUnsupported unsupported = {};
    PostgresWrites writes = {};
    std::shared_ptr<PostgresRenewal> renewal = nullptr;
    bool has_subscriptions = true;
    PostgresDiskCheck disk = {};
    int version = 0;  ///< of the server that last responded

    void renew() {
      if (renewal && std::exchange(renewal->is_due, false)) connection.take_session(renewal->connection);
    }
  };

  Member& member_named(const std::string& name) { return *std::ranges::find(members_, name, &Member::name); }
  SteadyTime half_way(SteadyTime deadline) const {
    return deadline - (deadline - context_.clock.steady()) / 2;
  }

  void add_requirements(const std::vector<PostgresOutcome>& outcomes, Facts& into) {
    const auto primary = std::ranges::find_if(outcomes, &is_postgres_primary);
    if (primary == outcomes.end()) return;
    auto manager =
        into.traits.failover_time == Nanoseconds{} ? PostgresManager::none : PostgresManager::other;
    if (failover_->has_patroni())
      manager = finds_members_ && failover_->has_spilo() ? PostgresManager::spilo : PostgresManager::patroni;
    if (manager != PostgresManager::none &&
        add_patroni_requirement(*primary->said, context_.last_rounds, into)) {
      has_patroni_target_ = true;
    } else if (has_patroni_target_) {
      into.requirements.push_back(unpredictable("the Patroni target does not report this primary"));
    } else {
      add_postgres_requirements(*primary->said, cluster_.streams_of(primary->member), outcomes, manager,
                                into);
    }
    add_failover_slot_requirements(*primary->said, cluster_.streams_of(primary->member), manager, into);
  }

  Task<void> recognize_upgrade(const std::vector<PostgresOutcome>& outcomes, Facts& into) {
    co_await upgrade_bookmarks_.load();
    // Without the previous version, an upgrade would look like a reset.
    if (!upgrade_bookmarks_.is_loaded()) into.histories.clear();
    if (into.histories.size() != 1) co_return;
    auto& history = into.histories.front();
    const auto& primary = *std::ranges::find(outcomes, history.member, &PostgresOutcome::member)->said;
    if (follows_postgres_upgrade(primary, member_named(history.member).version,
                                 upgrade_bookmarks_.values()["primary"]))
      history.portable = true;
    upgrade_bookmarks_.save(into);
  }

  /// Any server will do, because a manager configures the standbys like the primary.
  Task<void> find_failover_manager(const std::vector<PostgresOutcome>& outcomes, SteadyTime deadline) {
    const bool is_due = failover_->is_due(context_.clock.steady());
    for (const auto& outcome : outcomes) {
      if (!outcome.said) continue;
      failover_->observe(*outcome.said);
      if (!is_due || deadline - context_.clock.steady() < kShortestExtraQuery) continue;
      const auto signs = co_await member_named(outcome.member)
                             .connection.query(std::string(PostgresFailover::kStatement), half_way(deadline));
      failover_->observe_signs(signs, context_.clock.steady());
    }
  }

  Task<void> explain_missing_wal(const std::vector<PostgresOutcome>& outcomes, Facts& into,
                                 SteadyTime deadline) {
    const auto primary = std::ranges::find_if(outcomes, &is_postgres_primary);
    if (primary == outcomes.end()) co_return;
    Member& source = member_named(primary->member);
    for (const auto& standby : outcomes) {
      const auto awaited = standby.said ? postgres_awaited_wal(*standby.said) : std::nullopt;
      if (!awaited || standby.said->system != primary->said->system) continue;
      const auto now = context_.clock.steady();
      if (now >= source.next_wal_listing && deadline - now >= kShortestExtraQuery) {
        source.next_wal_listing = now + kWalListingInterval;
        const auto table =
            co_await source.connection.query(postgres::oldest_wal_statement(), half_way(deadline));
        const bool has_value = table && table->size() == 1 && table->front().size() == 1;
        source.oldest_wal = has_value ? parse_uint64(table->front().front().value_or("")) : std::nullopt;
      }
      if (*awaited >= source.oldest_wal.value_or(0)) continue;
      into.warnings.push_back(
          hint("the primary has removed the WAL that this standby needs next: restore it from an archive, or "
               "rebuild the standby with pg_basebackup",
               standby.member));
    }
  }

  /// The write check, if it runs, makes the same temporary file.
  void check_disks(const std::vector<PostgresOutcome>& outcomes, Facts& into) {
    for (const auto& outcome : outcomes) {
      Member& member = member_named(outcome.member);
      const bool is_alias = !std::ranges::contains(into.claims, outcome.member, &LeadershipClaim::member);
      if (is_postgres_primary(outcome) && !is_alias && !write_check_.uses(member.name)) {
        member.disk.run(*outcome.said, member.connection, context_, into);
      } else if (outcome.said) {
        member.disk = {};
      }
    }
  }

  Task<void> check_writes(Facts& into, SteadyTime deadline) {
    const WriteCheck::Connect connect = [this](const std::string& name) {
      const Member& member = member_named(name);
      return make_postgres_write(member.connection, member.started);
    };
    co_await write_check_.run(WriteRoute::leader(), connect, into, deadline);
  }

  Task<void> check_connections(Facts& into, SteadyTime deadline) {
    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      Member& member = member_named(name);
      member.renewal = std::make_shared<PostgresRenewal>(member.connection);
      return std::bind_front(&PostgresRenewal::attempt, member.renewal);
    };
    co_await connection_check_.run(prepare, into, deadline);
    for (Member& member : members_) member.renew();
  }

  Task<PostgresOutcome> query_member(Member& member, bool second_look, SteadyTime deadline) {
    const SteadyTime since = context_.clock.steady();
    const PostgresStatements statements = [&member, second_look](int version) {
      member.version = version;
      return member.unsupported.filter(postgres::statements(version, second_look, member.has_subscriptions));
    };
    member.renew();
    auto exchange = co_await member.connection.exchange(statements, deadline);
    if (exchange) member.unsupported.update(*exchange);
    auto said = exchange ? read_postgres(member.name, *exchange) : std::unexpected(exchange.error());
    if (said) said->writes = member.writes.observe(*said, write_check_.uses(member.name));
    if (said) member.started = said->started;
    if (said && !second_look) member.has_subscriptions = said->subscriptions.exist;
    co_return PostgresOutcome{.member = member.name,
                              .peer = member.connection.peer(),
                              .asked = said ? said->asked : RequestTimes{since, context_.clock.steady()},
                              .said = std::move(said),
                              .ended_in_order = member.connection.ended_in_order()};
  }

  /// Once a timeline. What was said before stays as it is, so this may take half of the time that is left.
  Task<void> ask_histories(const std::vector<PostgresOutcome>& outcomes, SteadyTime deadline) {
    for (const auto& outcome : outcomes) {
      const SteadyTime now = context_.clock.steady();
      const auto timeline = outcome.said ? cluster_.wants_history(*outcome.said, now) : std::nullopt;
      if (!timeline) continue;
      for (Member& member : members_) {
        if (member.name != outcome.member) continue;
        const auto history =
            co_await ask_history(member, *outcome.said, *timeline, now + (deadline - now) / 2);
        cluster_.learn_history(*outcome.said, now, history);
      }
    }
  }

  /// A role with REPLICATION may still be kept out by pg_hba.conf.
  Task<Result<std::vector<wire::TimelineSwitch>>> ask_history(Member& member, const PostgresSaid& said,
                                                              std::uint32_t timeline, SteadyTime deadline) {
    Result<PostgresTable> table = fail(ErrorKind::rejected, "no permission to read the timeline history");
    if (said.may_replicate) {
      auto connection = member.connection.for_replication();
      table = co_await connection.command(fmt::format("TIMELINE_HISTORY {}", timeline), deadline);
    }
    if (!table && said.may_read_files) {
      const PostgresStatements statements = [timeline](int) {
        return std::vector{fmt::format("SELECT '', pg_read_file('pg_wal/{:08X}.history')", timeline)};
      };
      auto exchange = co_await member.connection.exchange(statements, deadline);
      if (exchange) table = std::move(exchange->answers.front().table);
    }
    if (!table) co_return std::unexpected(table.error());
    // The file's name, then its content.
    const bool there = table->size() == 1 && table->front().size() == 2 && table->front()[1];
    if (!there) co_return fail(ErrorKind::protocol, "the timeline history does not exist");
    co_return wire::parse_timeline_history(*table->front()[1]);
  }

  ProbeContext context_;
  std::string clock_profile_;
  PostgresCluster cluster_;
  PostgresService service_;
  Bookmarks discard_bookmarks_;
  Bookmarks upgrade_bookmarks_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  Nanoseconds failover_time_;
  bool finds_members_;
  std::shared_ptr<PostgresFailover> failover_;
  bool has_patroni_target_ = false;
  HandshakeTurns turns_;
  std::deque<Member> members_;
};

void declare(config::Fields& fields, Options& options) {
  options.access = read_access(fields, kPort,
                               "Address of the primary and of each standby. Do not list connection poolers. "
                               "The default port is 5432.");
  options.has_tls_key = fields.is_set("tls");
  fields.required("username", &options.username, "A role that is a member of pg_monitor.");
  fields.optional("password_file", &options.password,
                  "The role's password. Required if the server uses password authentication.");
  aws_iam_fields(fields, options.aws_iam);
  fields.optional(
      "database", &options.database,
      "The database to connect to. If it does not exist, postgres or template1 is used, with a warning.");
  fields.optional("sslmode", &options.sslmode,
                  "The libpq TLS mode: disable, prefer, require, verify-ca or verify-full. The default is "
                  "prefer without 'tls', disable with 'tls: false', and otherwise verify-full (require with "
                  "insecure_skip_verify). verify-ca and verify-full require tls.ca_file.");
  clock_profile_field(fields, options.clock_profile);
  options.read_check = read_check_field(fields, "the probe's own queries");
  options.write_check = write_check_and_failover_fields(
      fields, "committing a transaction that changes no data", options.failover_time);
}

std::string sslmode(const Options& options) {
  if (options.sslmode) return *options.sslmode;
  if (!options.access.tls.enabled) return options.has_tls_key ? "disable" : "prefer";
  return options.access.tls.insecure_skip_verify ? "require" : "verify-full";
}

void check(config::Fields& fields, const Options& options) {
  const std::string mode = sslmode(options);
  const bool verifies = mode == "verify-ca" || mode == "verify-full";
  fields.check("username", !options.username.empty(), "must not be empty");
  fields.check("database", !options.database.empty(), "must not be empty");
  fields.check("sslmode", mode == "disable" || mode == "prefer" || mode == "require" || verifies,
               "must be disable, prefer, require, verify-ca or verify-full");
  fields.check("sslmode", mode != "prefer" || !(options.has_tls_key || options.access.tls.enabled),
               "'prefer' cannot be combined with 'tls'");
  fields.check("sslmode", mode != "disable" || !options.access.tls.enabled,
               "'disable' cannot be combined with 'tls'");
  fields.check(options.sslmode ? "sslmode" : "tls", !verifies || !options.access.tls.ca_file.value.empty(),
               fmt::format("'{}' needs tls.ca_file: libpq does not use the system's CA certificates", mode));
  fields.check("sslmode", !verifies || !options.access.tls.insecure_skip_verify,
               "cannot be combined with tls.insecure_skip_verify");
  fields.check("tls", !options.access.tls.insecure_skip_verify || options.access.tls.ca_file.value.empty(),
               "insecure_skip_verify cannot be combined with ca_file");
  fields.check("tls", options.access.tls.server_name.empty() || mode == "verify-full",
               "server_name is only used with sslmode verify-full");
  fields.check("aws_iam", !options.aws_iam.enabled || options.password.source.empty(),
               "cannot be combined with 'password_file'");
  fields.check("aws_iam", !options.aws_iam.enabled || mode == "verify-full",
               "requires 'tls' with a ca_file, and sslmode verify-full");
}

ProbeMaker read(config::Fields& fields) {
  Options options;
  declare(fields, options);
  check(fields, options);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    // Tells of files that are missing or broken now, and not at the first connection.
    auto checked = context.tls(options.access.tls);
    if (!checked) return std::unexpected(checked.error());
    forget_postgres_environment();
    auto signer = rds_signer(options.aws_iam.region, options.username, options.access.tls.server_name);
    const PostgresLogin login{.username = options.username,
                              .password = options.password.value,
                              .database = options.database,
                              .sslmode = sslmode(options),
                              .ca_file = options.access.tls.ca_file.value,
                              .cert_file = options.access.tls.cert_file.value,
                              .key_file = options.access.tls.key_file.value,
                              .server_name = options.access.tls.server_name,
                              .tokens = make_aws_tokens(context, options.aws_iam, std::move(signer))};
    return std::make_unique<PostgresProbe>(context, options.access.members, login, options);
  };
  return with_certificates(options.access.tls, make, {.greeting = net::Greeting::postgres});
}

constexpr std::array<const MetricFamily*, 10> kFamilies{
    &kPostgresReadOnly,       &kPostgresReplayPaused, &kPostgresSynchronous,
    &kPostgresCommitsHanging, &kPostgresSlotActive,   &kPostgresSlotRetained,
    &kPostgresSlotLost,       &kPostgresSlotStalled,  &kPostgresSubscriptionStopped,
    &kSplitBrainManaged};

/// The commands select a server with -h alone. These functions let it be HOST/PORT.
void add_postgres_port_functions(RunbookVariables& variables) {
  variables.add_code(R"(qw_pg() (
  tool=$1; shift
  case "${1-} ${2-}" in "-h "[!/]*/*) a=$2; shift 2; set -- -h "${a%/*}" -p "${a#*/}" "$@" ;; esac
  command "$tool" "$@"
))");
  for (const std::string_view tool : {"psql", "pg_dumpall", "pg_basebackup", "pg_isready"}) {
    if (variables.mentions(fmt::format("{} ", tool)))
      variables.add_code(fmt::format(R"({0}() {{ qw_pg {0} "$@"; }})", tool));
  }
}

void add_libpq_variables(RunbookVariables& variables) {
  variables.add_for_tool("PGDATABASE", variables.value("database", "postgres"));
  variables.add_for_tool("PGCONNECT_TIMEOUT", "10");
  const std::string_view verified = variables.skips_verification() ? "require" : "verify-full";
  auto mode = variables.value("sslmode", variables.has_key("tls") ? verified : "prefer");
  // psql cannot check a name other than the host that it connects to.
  if (mode == "verify-full" && variables.has_key("tls.server_name")) mode = "verify-ca";
  variables.add_for_tool("PGSSLMODE", mode);
  variables.add_for_tool("PGSSLROOTCERT", variables.path("tls.ca_file"));
  variables.add_for_tool("PGSSLCERT", variables.path("tls.cert_file"));
  variables.add_for_tool("PGSSLKEY", variables.path("tls.key_file"));
  variables.add_user("PGUSER", "username");
  variables.add_secret("PGPASSWORD", "password_file");
}

void add_postgres_variables(RunbookVariables& variables) {
  add_s_client(variables, "postgres");
  // The name is put into an SQL string. PostgreSQL allows no other characters in it.
  const auto slot = variables.label("slot");
  variables.add(
      "SLOT",
      slot.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string_view::npos ? slot : "");
  const auto servers = variables.addresses("members", kPort);
  if (servers.empty() ||
      !(variables.mentions("psql ") || variables.uses("PG_NODES") || variables.uses("PG_DISCARD")))
    return;
  const bool one_port =
      std::ranges::all_of(servers, [&](const auto& one) { return one.port == servers.front().port; });
  const auto hosts = [one_port](const RunbookVariables::Addresses& all) {
    std::string out;
    for (const auto& one : all)
      out += fmt::format("{}{}{}", out.empty() ? "" : " ", one.host,
                         one_port ? "" : fmt::format("/{}", one.port));
    return out;
  };
  std::string ports;
  for (const auto& one : servers) ports += fmt::format("{}{}", ports.empty() ? " port=" : ",", one.port);
  variables.add("PG_NODES", hosts(servers));
  variables.add("PG_PRIMARY", fmt::format("host={}{} target_session_attrs=read-write",
                                          RunbookVariables::join_hosts(servers, ","), one_port ? "" : ports));
  variables.add("PG_STANDBY", hosts(variables.member(kPort)));
  add_side_variables(variables, "PG", hosts);
  variables.add_for_tool("PGPORT", std::to_string(servers.front().port));
  if (!one_port) add_postgres_port_functions(variables);
  add_libpq_variables(variables);
}

}  // namespace

constexpr config::SystemAlias kPostgresAliases[] = {{.name = "postgresql"}};

extern const ProbeKind kPostgres;
const ProbeKind kPostgres{
    .system = "postgres",
    .summary = "PostgreSQL 12 to 18 with streaming replication",
    .asks =
        "pg_stat_replication, pg_stat_wal_receiver, pg_stat_activity, pg_replication_slots and system "
        "functions, over one persistent connection per server (a role in pg_monitor). Measuring how far two "
        "primaries have diverged also requires REPLICATION and a replication line in pg_hba.conf "
        "(TIMELINE_HISTORY), or EXECUTE on pg_read_file(text) with pg_read_server_files. After a rollback, a "
        "second connection to the primary runs a query that writes a temporary file. The write check "
        "uses a second connection to the primary, and needs no further privilege.",
    .metrics = kFamilies,
    .read = &read,
    .threads_ended = &wait_for_handshake_turns,
    .runbook_variables = add_postgres_variables,
    .aliases = kPostgresAliases,
};

}  // namespace qw::probes
