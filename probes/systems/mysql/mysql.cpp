// Measures which MySQL or MariaDB servers accept writes and which receive them, replication lag, and errant
// transactions. Sends read-only statements to every server (permissions: kMysql.asks).
// Only the optional write check writes. Cannot see writes that are in no binary log.
#include <fmt/format.h>

#include <array>
#include <set>
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/managed_services.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/login/aws_tokens.hpp"
#include "probes/common/members/balancers.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/runbook_sides.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/read_check.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/signals/leadership/side_metrics.hpp"
#include "probes/signals/writers/writer_metrics.hpp"
#include "probes/systems/mysql/galera_options.hpp"
#include "probes/systems/mysql/mysql_connection.hpp"
#include "probes/systems/mysql/mysql_errors.hpp"
#include "probes/systems/mysql/mysql_groups.hpp"
#include "probes/systems/mysql/mysql_members.hpp"
#include "probes/systems/mysql/mysql_replication.hpp"
#include "probes/systems/mysql/mysql_requirements.hpp"
#include "probes/systems/mysql/mysql_service.hpp"
#include "probes/systems/mysql/mysql_write_check.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

// A variable that the version lacks gives no row and no error.
constexpr std::string_view kMysqlVariables =
    "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version','server_uuid','server_id','hostname','port',"
    "'datadir','log_bin','read_only','innodb_read_only','gtid_mode','aurora_server_id','wsrep_on','wsrep_"
    "provider',"
    "'max_connections','rpl_semi_sync_master_timeout','rpl_semi_sync_source_timeout',"
    "'rpl_semi_sync_master_wait_for_slave_count','rpl_semi_sync_source_wait_for_replica_count',"
    "'wsrep_node_name','wsrep_sync_wait','group_replication_group_name','group_replication_single_primary_"
    "mode','rpl_semi_sync_master_enabled','rpl_semi_sync_source_enabled','innodb_flush_log_at_timeout')";
constexpr std::string_view kMysqlStatus =
    "SHOW GLOBAL STATUS WHERE Variable_name IN ('Uptime','Slave_running','wsrep_cluster_status',"
    "'wsrep_cluster_size','wsrep_cluster_state_uuid','wsrep_incoming_addresses','wsrep_local_state',"
    "'Threads_connected','wsrep_ready','wsrep_local_recv_queue','wsrep_flow_control_paused_ns','Com_insert',"
    "'Com_insert_select','Com_update','Com_update_multi','Com_delete','Com_delete_multi','Com_replace',"
    "'Com_load','Binlog_cache_use','Binlog_stmt_cache_use','Ongoing_anonymous_transaction_count',"
    "'Rpl_semi_sync_master_status','Rpl_semi_sync_master_wait_sessions','Rpl_semi_sync_master_yes_tx',"
    "'Rpl_semi_sync_source_status','Rpl_semi_sync_source_wait_sessions','Rpl_semi_sync_source_yes_tx',"
    "'Rpl_semi_sync_master_clients','Rpl_semi_sync_source_clients','Rpl_semi_sync_slave_status',"
    "'Rpl_semi_sync_replica_status','wsrep_cluster_weight',"
    "'Innodb_lsn_current','Innodb_lsn_flushed','Innodb_redo_log_current_lsn','Innodb_redo_log_flushed_to_"
    "disk_lsn',"
    "'Threads_running','Handler_write','Handler_update','Handler_delete',"
    "'Innodb_rows_inserted','Innodb_rows_updated','Innodb_rows_deleted','Key_write_requests',"
    "'wsrep_flow_control_requested',"
    "'wsrep_flow_control_active','wsrep_local_send_queue','wsrep_last_committed','Connection_errors_max_"
    "connections')";
// The value has several kilobytes, so it is read only for the requirements.
constexpr std::string_view kGaleraOptions = "SHOW GLOBAL VARIABLES LIKE 'wsrep_provider_options'";
constexpr std::string_view kMysqlNow =
    "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6)) AS micros";
constexpr std::string_view kMysqlLogStatus = "SHOW BINARY LOG STATUS";
constexpr std::string_view kMysqlOldLogStatus = "SHOW MASTER STATUS";  // before MySQL 8.2
constexpr std::string_view kMysqlGroupMembers = "SELECT * FROM performance_schema.replication_group_members";
constexpr std::string_view kAuroraLag =
    "SELECT FLOOR(replica_lag_in_milliseconds) AS millis FROM information_schema.replica_host_status WHERE "
    "server_id = @@aurora_server_id";

constexpr std::string_view kMysqlParseError = "1064";
constexpr std::string_view kMysqlMissingPrivilege = "1227";
/// The server does not know a column, the syntax, a table (two codes) or a variable.
constexpr std::array<std::string_view, 5> kMysqlUnknownNames{"1054", kMysqlParseError, "1109", "1146",
                                                             "1193"};
constexpr std::string_view kMysqlNotSupported = "1235";
/// A Galera node outside the primary component, which has its own alerts.
constexpr std::string_view kGaleraNotReady = "1047";

struct MysqlOptions {
  Access access;
  Login login;
  AwsIamOptions aws_iam;
  std::vector<std::string> never_primary;
  std::string sslmode = "verify-full";
  bool prefers_tls = false;  ///< there is no `tls` key
  std::string clock_profile = "default";
  bool read_check = true;
  bool write_check = false;
  Nanoseconds failover_time{};  ///< 0: not configured

  std::vector<std::string> member_names() const {
    std::vector<std::string> out;
    for (const auto& member : access.members) out.push_back(mysql_member_name(member));
    return out;
  }
};

/// One poll of one server. A statement that the server refuses leaves a part unknown.
class MysqlPoll {
 public:
  /// `followed_by_position`: some member follows its source by file and position.
  MysqlPoll(const Clock& clock, MysqlConnection& server, bool followed_by_position, SteadyTime deadline)
      : server_(server),
        followed_by_position_(followed_by_position),
        deadline_(deadline),
        answer_{server.name(), {}, {}},
        optional_(clock, server.name(), deadline, answer_.state.other_facts.warnings) {}

  Task<Result<MysqlAnswer>> run(bool with_requirements) {
    co_await query_values(kMysqlVariables);
    answer_.times = last_.times;
    if (state().values["server_id"].empty())
      co_return std::unexpected(
          broken_.value_or(last_.rows ? Error(ErrorKind::protocol, "the server does not report a server_id")
                                      : last_.rows.error()));

    // In MariaDB, the status waits for the same lock as SHOW REPLICA STATUS. Only Galera depends on it.
    if (state().is_galera()) co_await query_values(kMysqlStatus);
    is_up_ = true;
    if (!state().is_galera() && !skips(kMysqlStatus, GapPart::replication))
      co_await query_values(kMysqlStatus);
    report_refusal(GapPart::replication, "its status variables");
    if (with_requirements && state().is_galera()) co_await query_values(kGaleraOptions);
    co_await query_channels();
    if (state().is_grouped() && !skips(kMysqlGroupMembers, GapPart::membership)) {
      state().group = co_await rows(kMysqlGroupMembers);
      if (!state().group && !has_timed_out_ && !report_refusal(GapPart::membership, "its group members"))
        warn(GapPart::membership, GapReason::permission,
             "cannot read the group members: GRANT SELECT ON performance_schema.replication_group_members");
    }
    if (state().is_aurora() && !skips(kAuroraLag, GapPart::replication)) {
      const auto lag = co_await rows(kAuroraLag);
      report_refusal(GapPart::replication, "its replica lag");
      if (lag && !lag->empty())
        state().aurora_lag =
            parse_uint64(lag->front()["millis"]).transform(&wire::bounded_time<std::chrono::milliseconds>);
    }
    co_await query_gtids();
    co_await query_log_position();

    if (broken_) co_return std::unexpected(*broken_);
    answer_.times.received = last_.times.received;
    if (is_proxy())
      warn(
          "this address is a proxy or router, which can hide a second primary: list each server by its own "
          "address");
    co_return std::move(answer_);
  }

 private:
  MysqlState& state() { return answer_.state; }
  void warn(std::string text) {
    state().other_facts.warnings.push_back(hint(std::move(text), answer_.member));
  }
  void warn(GapPart part, GapReason reason, std::string text) {
    state().other_facts.warnings.push_back(gap(part, reason, std::move(text), answer_.member));
  }

  /// Repeating a statement that still hangs would block another server thread. The rest is still reported.
  bool skips(std::string_view statement, GapPart part) {
    if (broken_ || !server_.is_hanging(statement)) return false;
    warn(part, GapReason::timeout,
         std::string(mysql_statement_name(statement)) +
             " hangs and is not repeated until it ends; check the server for a full disk or a lock");
    return true;
  }

  Task<std::optional<wire::SqlRows>> rows(std::string_view statement) {
    if (broken_ || has_timed_out_) co_return std::nullopt;
    auto response =
        co_await server_.query(std::string(statement), is_up_ ? optional_.next_deadline() : deadline_);
    if (!response) {
      has_timed_out_ = is_up_ && response.error().kind() == ErrorKind::timeout;
      if (has_timed_out_) optional_.failed(GapPart::replication, "its replication state", response.error());
      if (!has_timed_out_) broken_ = response.error();
      co_return std::nullopt;
    }
    last_ = std::move(*response);
    is_refusal_handled_ = false;
    co_return last_.rows ? std::optional(*last_.rows) : std::nullopt;
  }

  bool refused_with(std::string_view code) const { return !last_.rows && last_.rows.error().code() == code; }

  /// Adds a gap, and returns true, if the server refused the last statement for another reason than a missing
  /// privilege or feature.
  bool report_refusal(GapPart part, std::string_view what) {
    if (last_.rows || std::exchange(is_refusal_handled_, true)) return false;
    const auto& error = last_.rows.error();
    if (is_mysql_denial(error) || refused_with(kMysqlNotSupported) || refused_with(kGaleraNotReady))
      return false;
    auto warning = failed_request(part, what, error, answer_.member);
    if (std::ranges::count(kMysqlUnknownNames, error.code()) > 0) warning.reason = GapReason::unreadable;
    state().other_facts.warnings.push_back(std::move(warning));
    return true;
  }

  Task<void> query_values(std::string_view statement) {
    const auto response = co_await rows(statement);
    for (const auto& row : response.value_or(wire::SqlRows()))
      state().values.values[lower_case(row["variable_name"])] = row["value"];
  }

  Task<void> query_channels() {
    // Without ALL, MariaDB hides channels that have a name.
    const auto* const statement = state().is_mariadb() ? "SHOW ALL SLAVES STATUS" : "SHOW REPLICA STATUS";
    if (skips(statement, GapPart::replication) || skips("SHOW SLAVE STATUS", GapPart::replication)) co_return;
    auto response = co_await rows(statement);
    if (refused_with(kMysqlParseError)) response = co_await rows("SHOW SLAVE STATUS");  // before MySQL 8.0.22
    if (refused_with(kMysqlMissingPrivilege) && !state().is_galera())
      warn(GapPart::replication, GapReason::permission,
           std::string("cannot read the replica status: GRANT ") +
               (state().is_mariadb() ? "REPLICA MONITOR" : "REPLICATION CLIENT") + " ON *.*");
    report_refusal(GapPart::replication, "its replica status");
    if (!response) co_return;
    auto& channels = state().channels.emplace();
    for (const auto& row : *response) {
      if (row["channel_name"].starts_with("group_replication_")) continue;
      channels.push_back(read_mysql_channel(row));
      state().received_gtids = row[state().is_mariadb() ? "gtid_io_pos" : "retrieved_gtid_set"];
    }
  }

  /// Uses SELECT, because SHOW truncates long values.
  Task<void> query_gtids() {
    const bool mariadb = state().is_mariadb();
    // With wsrep_sync_wait, a SELECT waits for as long as a backup keeps the Galera node paused.
    const std::string no_wait =
        mariadb && state().is_on("wsrep_sync_wait") ? "SET STATEMENT wsrep_sync_wait = 0 FOR " : "";
    const auto statement =
        no_wait + std::string(kMysqlNow) +
        (mariadb ? ", @@global.gtid_binlog_state AS logged, @@global.gtid_slave_pos AS applied"
                 : ", @@global.gtid_executed AS logged, @@global.gtid_owned AS owned");
    if (skips(statement, GapPart::replication)) co_return;
    const auto response = co_await rows(statement);
    report_refusal(GapPart::replication, "its GTIDs and its time");
    const auto row = response && !response->empty() ? response->front() : wire::SqlRow();
    last_.add_timing(answer_.member, "mysql", parse_uint64(row["micros"]), std::chrono::microseconds(1),
                     state().other_facts);

    if (!response || state().is_aurora()) co_return;
    if (!mariadb && state().values["gtid_mode"] != "ON") {
      state().committing = parse_uint64(state().values["ongoing_anonymous_transaction_count"]);
      co_return;
    }
    if (!mariadb && !state().is_grouped())
      state().committing = wire::count_owned_gtids(row["owned"], state().origin());
    auto gtids = mariadb ? wire::parse_mariadb_gtids(row["logged"], row["applied"])
                         : wire::parse_mysql_gtids(row["logged"]);
    if (gtids) {
      state().gtids = std::move(*gtids);
    } else {
      warn(GapPart::replication, gap_reason(gtids.error()), gtids.error().message());
    }
  }

  Task<void> query_log_position() {
    // MariaDB always has GTIDs, and a replica that follows by position adopts those before its start.
    if (!state().is_on("log_bin") || state().is_aurora() || state().is_mariadb()) co_return;
    // The statement waits for the binary log's lock, so it is sent only if the result is needed.
    if ((state().gtids && !followed_by_position_) || skips(kMysqlLogStatus, GapPart::replication) ||
        skips(kMysqlOldLogStatus, GapPart::replication))
      co_return;
    auto response = co_await rows(kMysqlLogStatus);
    if (refused_with(kMysqlParseError)) response = co_await rows(kMysqlOldLogStatus);
    report_refusal(GapPart::replication, "its binary log position");
    if (response && !response->empty())
      state().log_position =
          wire::parse_log_position(response->front()["file"], response->front()["position"], kLogFileSpan);
  }

  /// ProxySQL and MaxScale greet with a version of their own. MySQL Router is known by its ports alone.
  bool is_proxy() {
    const auto version = state().values["version"];
    const auto port = std::string_view(answer_.member).substr(answer_.member.rfind(':') + 1);
    return !server_.greeting().contains(version.substr(0, version.find('-'))) ||
           server_.greeting().contains("maxscale") ||
           (port != state().values["port"] && (port == "6446" || port == "6447" || port == "6033"));
  }

  MysqlConnection& server_;
  bool followed_by_position_;
  SteadyTime deadline_;
  MysqlAnswer answer_;
  OptionalRequests optional_;
  bool is_up_ = false;          ///< the remaining statements are optional
  bool has_timed_out_ = false;  ///< one of them, which ends the poll
  SqlAnswer last_;
  bool is_refusal_handled_ = false;  ///< that of `last_`, which stays when a later statement times out
  std::optional<Error> broken_;
};

class Mysql final : public MemberProbe<MysqlConnection, MysqlState> {
 public:
  Mysql(const ProbeContext& context, std::deque<MysqlConnection> members, const MysqlOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        options_(options),
        same_(options.member_names(), options.access.found),
        replication_(options.member_names(), options.never_primary, context.memory),
        service_(options.member_names(), options.never_primary, options.read_check, context.memory),

        write_check_(context, options.write_check),
        connection_check_(
            context, ConnectionCheck::pace(options.access.tls.enabled),
            [this](const Facts&, const std::string& member) { return service_.is_primary(member); }),
        polled_(context.memory.keep_each<MysqlPolledServer>(options.member_names())) {}

 private:
  Task<Result<MysqlAnswer>> query_member(MysqlConnection& member, bool /*is_confirmation*/,
                                         SteadyTime deadline) override {
    member.allow_renewal(connection_check_.has_connected(member.name()));
    MysqlPoll poll(clock(), member, !by_position_.empty(), deadline);
    auto answer = co_await poll.run(question().risks);
    if (!answer) co_return answer;
    by_position_.erase(member.name());
    if (answer->state.follows_by_position()) by_position_.insert(member.name());
    if (const auto checked = balancers_.observe(member, answer->state.identity()); !checked)
      co_return std::unexpected(checked.error());
    co_return answer;
  }

  Facts read(std::span<const MysqlAnswer> answers) override {
    Facts facts;
    // A switchover first makes the old primary read-only. Failover is done by external tools, so the server
    // does not report its cause.
    facts.traits = {
        .settling = std::chrono::seconds(2), .clock_profile = options_.clock_profile, .shows_causes = false};
    for (const auto& answer : answers) {
      same_.observe(answer.member, answer.state.identity());
      polled_.at(answer.member)->is_managed = answer.state.is_managed();
      facts.append(Facts(answer.state.other_facts));
    }
    replication_.add(answers, facts);
    add_mysql_groups(answers, size(), facts);
    return facts;
  }

  Task<void> check_service(std::span<const MysqlAnswer> answers, Facts& into, SteadyTime deadline) override {
    service_.add_facts(answers, into);
    for (const auto& answer : answers) {
      if (service_.is_primary(answer.member)) co_await check_lock_waits(answer, into, half_way(deadline));
    }
    add_unlisted_mysql_voters(answers, size(), into);
    // The gate must not take two addresses of one server for two primaries.
    same_.join(into);
    // A failover manager leaves no trace on the servers, so only the write check assumes that there is none.
    if (options_.write_check && !answers.empty()) failover_time_ = mysql_failover_time(answers);

    for (const auto& answer : answers) polled_.at(answer.member)->identity = answer.state.identity();
    const WriteCheck::Connect connect = [this](const std::string& member) {
      return make_mysql_write(client_of(member), polled_.at(member));
    };
    auto route = mysql_write_route(answers, into);
    co_await write_check_.run(std::move(route), connect, into, deadline);

    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      return std::bind_front(&MysqlConnection::check_login,
                             std::make_shared<MysqlConnection>(client_of(name).for_logins()));
    };
    co_await connection_check_.run(prepare, into, deadline);
  }

  Task<void> check_lock_waits(const MysqlAnswer& primary, Facts& into, SteadyTime deadline) {
    auto& waits = service_.lock_waits(primary.member);
    co_await waits.add_facts(primary, client_of(primary), into, deadline);
    if (options_.write_check || waits.obstacle().empty()) co_return;
    into.service.push_back(not_verified(
        Operation::write,
        fmt::format("write_check is not enabled, and writers that wait for a lock are not visible without {}",
                    waits.obstacle())));
  }

  void add_risks(std::span<const MysqlAnswer> answers, Facts& into) override {
    const auto primary = std::ranges::find_if(
        answers, [this](const auto& answer) { return service_.is_primary(answer.member); });
    const bool has_manager = options_.failover_time > Nanoseconds{} || !mysql_failover_time(answers);
    add_mysql_requirements(answers, primary == answers.end() ? nullptr : &*primary, has_manager, into);
    add_risky_galera_options(answers, into);
    if (const auto time = galera_failover_time(answers)) galera_failover_time_ = time;
  }

  void finish(Facts& facts, bool is_confirmation) override {
    if (failover_time_) failover_time_ = std::max(failover_time_, galera_failover_time_);
    facts.traits.failover_time =
        options_.failover_time > Nanoseconds{} ? options_.failover_time : failover_time_;
    if (options_.failover_time > Nanoseconds{}) facts.traits.external_failover_time = options_.failover_time;
    const auto is_managed = [](const auto& member) {
      return member.second->is_managed || is_managed_endpoint(member.first);
    };
    if (!polled_.empty() && std::ranges::all_of(polled_, is_managed))
      mark_managed_service(size(), facts.traits);
    if (!is_confirmation) return;
    same_.join(facts);
    // Readings compare members, and a confirmation queries only some of them.
    facts.readings.clear();
  }

  MysqlOptions options_;
  SameServer same_;
  Balancers balancers_;
  MysqlReplication replication_;
  MysqlService service_;
  WriteCheck write_check_;
  ConnectionCheck connection_check_;
  ProbeMemory::ByMember<MysqlPolledServer> polled_;
  std::optional<Nanoseconds> failover_time_, galera_failover_time_;
  std::set<std::string> by_position_;  ///< members that follow their source by file and position
};

void read_never_primary(config::Fields& fields, MysqlOptions& options) {
  fields.optional("never_primary", &options.never_primary,
                  "Members that are never promoted, such as a reporting replica with its own schema. Their "
                  "writes count neither as a split brain nor as errant transactions.");
  for (auto& member : options.never_primary) {
    const auto address = parse_mysql_member(member);
    const bool listed =
        address && (options.access.found || std::ranges::count(options.access.members, *address) > 0);
    fields.check("never_primary", listed,
                 "'" + sanitize(member) + "' is not a member: use an address that is listed in 'members'");
    if (address) member = mysql_member_name(*address);
  }
}

void check_mysql_aws_iam(config::Fields& fields, const MysqlOptions& options) {
  if (!options.aws_iam.enabled) return;
  fields.check("aws_iam", options.login.password.source.empty(), "cannot be combined with 'password_file'");
  fields.check("aws_iam", is_verified(options.access.tls) && options.sslmode == "verify-full",
               "requires 'tls' without insecure_skip_verify, and sslmode verify-full");
  fields.check("aws_iam", std::ranges::none_of(options.access.members, is_unix_socket),
               "cannot be used with a Unix socket");
}

ProbeMaker read_mysql(config::Fields& fields) {
  MysqlOptions options;
  options.access = read_mysql_access(fields);
  options.login =
      read_login(fields, "A user with REPLICATION CLIENT (MySQL) or REPLICA MONITOR (MariaDB).", true);
  aws_iam_fields(fields, options.aws_iam);
  read_never_primary(fields, options);
  fields.optional(
      "sslmode", config::Choice{&options.sslmode, {"verify-full", "verify-ca"}},
      "Used with `tls`. verify-ca checks the certificate's CA but not its host name. Use it for the "
      "certificate that MySQL generates.");
  const auto& tls = options.access.tls;
  options.prefers_tls = !tls.enabled && !fields.is_set("tls");
  fields.check("sslmode",
               options.sslmode != "verify-ca" || (!tls.ca_file.value.empty() && !tls.insecure_skip_verify),
               "verify-ca requires tls.ca_file and cannot be combined with tls.insecure_skip_verify");
  check_mysql_aws_iam(fields, options);

  clock_profile_field(fields, options.clock_profile);
  options.read_check = read_check_field(fields, "the probe's own statements");
  options.write_check = write_check_and_failover_fields(
      fields, "replacing the server's row in `quorumwatch.write_check`", options.failover_time);

  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    const auto tokens = make_aws_tokens(
        context, options.aws_iam,
        rds_signer(options.aws_iam.region, options.login.username, options.access.tls.server_name));
    const MysqlTls encryption{.required = options.access.tls,
                              .verifies_name = options.sslmode == "verify-full",
                              .is_preferred = options.prefers_tls};
    std::deque<MysqlConnection> members;
    for (const auto& address : options.access.members)
      members.emplace_back(context, address, encryption, options.login, tokens);
    return std::make_unique<Mysql>(context, std::move(members), options);
  };
  return with_certificates(options.access.tls, make, {.greeting = net::Greeting::mysql});
}

constexpr const MetricFamily* kMysqlFamilies[] = {
    &kDivergedTransactions,  &kMysqlStopped,   &kMysqlWritable, &kMemberServing,       &kMysqlGroupSize,
    &kQuorumExpectedMembers, &kGaleraState,    &kGaleraPaused,  &kGaleraQueue,         &kMysqlSemiSync,
    &kMysqlCommitsHanging,   &kMysqlChannelUp, &kMysqlMissing,  &kUnsharedTransactions};

constexpr std::string_view kMysqlAdvice =
    "Add the other servers and a user, and `tls: {ca_file: FILE}` to verify their certificates. See "
    "`quorumwatch probes mysql`.";
constexpr KnownProgram kMysqlPrograms[] = {
    {.program = "mysqld", .listens_on = 3306, .probe_port = 3306, .advice = kMysqlAdvice},
    {.program = "mariadbd", .listens_on = 3306, .probe_port = 3306, .advice = kMysqlAdvice},
};

void add_mysql_variables(RunbookVariables& variables) {
  add_s_client(variables, "mysql");
  if (!variables.uses("MYSQL")) return;
  variables.add("MYSQL_NODES", RunbookVariables::join_unbracketed(variables.addresses("members", 3306)));
  add_side_variables(variables, "MYSQL", RunbookVariables::join_unbracketed);
  variables.add_user("MYSQL_USER", "username");
  variables.add_secret("MYSQL_PWD", "password_file");

  // The two clients have different options for verification, and neither can check another name than the
  // host.
  std::string_view mariadb, mysql;
  if (variables.has_key("tls") && variables.skips_verification()) {
    mariadb = " --ssl --skip-ssl-verify-server-cert";
    mysql = " --ssl-mode=REQUIRED";
  } else if (variables.value("sslmode") == "verify-ca" || variables.has_key("tls.server_name")) {
    mariadb = " --ssl --skip-ssl-verify-server-cert";
    mysql = " --ssl-mode=VERIFY_CA";
  } else if (variables.has_key("tls")) {
    mariadb = " --ssl-verify-server-cert";
    mysql = " --ssl-mode=VERIFY_IDENTITY";
  }
  const auto files = variables.path_option("--ssl-ca=", "tls.ca_file") +
                     variables.path_option("--ssl-cert=", "tls.cert_file") +
                     variables.path_option("--ssl-key=", "tls.key_file");
  variables.add_command(
      "MYSQL", "",
      fmt::format(R"(  set -- --protocol=tcp --connect-timeout=10 ${{MYSQL_USER:+-u "$MYSQL_USER"}}{} "$@")"
                  "\n"
                  R"(  if command -v mariadb >/dev/null; then mariadb{} "$@"; else mysql{} "$@"; fi)",
                  files, mariadb, mysql));
  variables.add_command(
      "MYSQLDUMP", "",
      fmt::format(
          R"(  set -- --protocol=tcp ${{MYSQL_USER:+-u "$MYSQL_USER"}}{} "$@")"
          "\n"
          R"(  if command -v mariadb >/dev/null; then mariadb-dump{} "$@"; else mysqldump{} "$@"; fi)",
          files, mariadb, mysql));
}

}  // namespace

constexpr config::SystemAlias kMysqlAliases[] = {{.name = "mariadb"}, {.name = "galera"}};

extern const ProbeKind kMysql;
const ProbeKind kMysql{
    .system = "mysql",
    .summary = "MySQL 8.0 to 9 and MariaDB 10.6 to 11: replication, Group Replication, Galera, Aurora",
    .asks =
        "SHOW GLOBAL VARIABLES and STATUS (no privilege), SHOW REPLICA STATUS (REPLICATION CLIENT, or "
        "REPLICA MONITOR in MariaDB), SHOW BINARY LOG STATUS if MySQL replicates by file and position "
        "(REPLICATION CLIENT) and, with Group Replication, "
        "performance_schema.replication_group_members (SELECT). While no row changes on the primary, it "
        "counts the writers that wait for a lock in performance_schema.metadata_locks (SELECT on three "
        "columns) or, in MariaDB, in the process list (PROCESS, optional). The write check uses a second "
        "connection, "
        "and needs INSERT and DELETE on its table.",
    .metrics = kMysqlFamilies,
    .read = read_mysql,
    .threads_ended = &wait_for_handshake_turns,
    .programs = kMysqlPrograms,
    .runbook_variables = add_mysql_variables,
    .aliases = kMysqlAliases,
};

}  // namespace qw::probes
