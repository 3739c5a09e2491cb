// Measures which instances of an application report being the leader, whether the leader makes progress and
// holds its lock, and how far replicas and consumers are behind. Requests one path from every instance, and
// selects values from the JSON or the metrics. Cannot see why the leader changed, or whether an instance acts
// as it reports.
#include <fmt/format.h>

#include "daemon/core/base/random.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/systems/application/application_backlog.hpp"
#include "probes/systems/application/application_lock.hpp"
#include "probes/systems/application/application_replication.hpp"
#include "probes/systems/application/job_states.hpp"
#include "probes/systems/application/patroni.hpp"
#include "probes/systems/application/patroni_mode.hpp"
#include "probes/systems/application/selected_values.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;

constexpr MetricFamily kActive{"quorumwatch_application_active", MetricType::gauge,
                               "1 if the instance is active, with `expect: all_active`. Taken from `leader` "
                               "if that is set; otherwise any response counts.",
                               "member"};
/// The number of recent responses whose instance name is remembered.
constexpr std::size_t kInstancesKept = 8;
/// More selected values than this are converted by a worker.
constexpr std::size_t kValuesOnLoop = 500;

class Application final : public MemberProbe<HttpMember, InstanceState> {
 public:
  Application(const ProbeContext& context, std::deque<HttpMember> members, const ApplicationOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        shared_options_(std::make_shared<const ApplicationOptions>(options)),
        options_(*shared_options_),
        selectors_(options.selectors.begin(), options.selectors.end()),
        last_round_(context.last_round),
        pool_(context.pool),
        same_(options.access),
        proven_(context.memory.keep<ProvenSelectors>()),
        tenures_(context.memory.keep<Tenures>()) {
    if (options.lock && last_round_) lock_.emplace(*options.lock, options.access, context.memory);
    if (options.has_replication()) replication_.emplace(context, options_);
    if (options.has_backlog()) backlog_.emplace(context, options_);
    if (!options.reads_patroni_status) return;
    patroni_.emplace(options.lock);
    std::ranges::copy(Patroni::selectors(), std::back_inserter(selectors_));
  }

 private:
  Task<Result<Answer<InstanceState>>> query_member(HttpMember& member, bool is_confirmation,
                                                   SteadyTime deadline) override {
    // The lock must be read before the claims, so that it lies between two polls.
    if (lock_ && !is_confirmation) keeper_ = last_round_(options_.lock->target);
    // Only a new connection shows a load balancer.
    if (!options_.selectors[Part::instance].empty()) member.close();

    const auto sent = clock().steady();
    auto reply = co_await member.exchange(net::HttpRequest("GET", options_.path), deadline);
    if (!reply && options_.standbys_refuse && reply.error().kind() == ErrorKind::refused)
      co_return Answer<InstanceState>{member.name(), {sent, clock().steady()}, {}};
    if (!reply) co_return std::unexpected(reply.error());

    const auto refusal = member.refusal_in(*reply);
    const auto select = [selectors = selectors_, options = shared_options_](std::string_view body) {
      auto selected = InstanceState::select(body, selectors);
      if (selected) test_jobs(*options, *selected);
      return selected;
    };
    auto state = co_await member.read<InstanceState>(std::move(reply->body), select);
    // Standbys return 503 or 429 on purpose, and report their role in the body.
    if (reply->status / 100 != 2 && (!state || !state->has_role_or_measurement()))
      co_return std::unexpected(refusal);
    if (!state) co_return std::unexpected(state.error());

    member.cancel_backoff();
    Answer<InstanceState> answer{member.name(), {reply->sent, reply->received}, std::move(*state)};
    if (is_balanced(answer))
      co_return fail(ErrorKind::config,
                     "several instances respond at this address, so it is a Service or load balancer: list "
                     "each instance's own address");
    co_return answer;
  }

  /// A replaced instance does not return after its successor, so alternating names reveal a load balancer.
  bool is_balanced(const Answer<InstanceState>& answer) {
    const auto instance = answer.state.value(Part::instance);
    if (!instance) return false;
    auto& seen = instances_[answer.member];
    if (seen.size() == kInstancesKept) seen.erase(seen.begin());
    seen.push_back(*instance);
    std::set<std::string_view> different;
    for (std::size_t i = 0; i < seen.size(); ++i) {
      if (!different.insert(seen[i]).second && seen[i] != seen[i - 1]) return true;
    }
    return false;
  }

  Facts read(std::span<const Answer<InstanceState>> answers) override {
    Facts facts;
    facts.traits = {.fencing = options_.fenced ? Fencing::fenced : Fencing::unfenced,
                    .settling = options_.settling,
                    .consumers = options_.queues.detail,
                    .shared_epochs = true,
                    .failover_time = options_.failover_time,
                    .shows_causes = false,
                    .leader_reports_itself = true};

    for (const auto& answer : answers) {
      if (const auto instance = answer.state.value(Part::instance)) {
        same_.observe(answer.member, *instance);
        if (lock_) lock_->observe(answer.member, *instance);
      } else if (lock_ && !answer.state.parts.empty() && !options_.selectors[Part::instance].empty()) {
        lock_->observe_missing_name(is_old_version(answer.state));
      }
      if (options_.all_active) add_activity(answer, facts);
      if (options_.elects_leader()) add_claims(answer, facts);
    }
    for (const auto& answer : answers) add_serving(answer, facts);

    const auto lacks_value = [this](const Answer<InstanceState>& instance) {
      return claim_in(instance.state, "") == Claim::unknown && instance.state.parts[Part::leader].empty();
    };
    const auto& selector = options_.selectors[Part::leader];
    if (!selector.empty() && !answers.empty() && std::ranges::all_of(answers, lacks_value))
      facts.warnings.push_back(
          gap(GapPart::leadership, GapReason::missing,
              fmt::format("no response has a value for {}{}: check 'path' and 'leader', or set 'not_leader' "
                          "if instances omit the value while there is no leader",
                          selector.pointer, selector.metric)));
    return facts;
  }

  Claim claim_in(const InstanceState& state, std::string_view key) const {
    if (state.parts.empty()) return Claim::not_leader;
    if (is_among(state.value(Part::not_leader, key), options_.not_leader_values)) return Claim::not_leader;
    const auto value = state.value(Part::leader, key);
    if (!value || !state.meets_only_if(options_, key)) return Claim::unknown;
    return is_among(value, options_.leader_values) ? Claim::leader : Claim::not_leader;
  }

  bool is_old_version(const InstanceState& state) const {
    return is_among(state.value(Part::old_version), options_.old_version_values);
  }

  /// Why the instance is out of service for the scope under `key`; empty if it is in service.
  std::string find_fault(const InstanceState& state, const std::string& key, const Facts& facts) const {
    const auto describe = [&](std::string_view option, Part part) {
      const auto& selector = options_.selectors[part];
      const auto value = state.value(part, key);
      return fmt::format("'{}' is not met: {}{} is {}", option, selector.pointer, selector.metric,
                         value ? "'" + sanitize(*value, 60) + "'" : "missing");
    };
    if (!state.meets_only_if(options_, key)) return describe("only_if", Part::only_if);
    if (options_.selectors[Part::follower].empty() || claim_in(state, key) != Claim::not_leader ||
        is_among(state.value(Part::follower, key), options_.follower_values))
      return {};
    if (!state.value(Part::follower, key) && is_old_version(state)) return {};
    const auto scope = state.scope_of(options_, key);
    const bool has_leader = std::ranges::any_of(facts.claims, [&](const LeadershipClaim& claim) {
      return claim.claim == Claim::leader && claim.scope == scope;
    });
    return has_leader ? describe("follower", Part::follower) : "";
  }

  void add_serving(const Answer<InstanceState>& answer, Facts& facts) const {
    const auto& state = answer.state;
    const auto& selectors = options_.selectors;
    if (state.parts.empty() || (selectors[Part::only_if].empty() && selectors[Part::follower].empty()))
      return;
    auto fault = selectors[Part::leader].stars() == 0 ? find_fault(state, "", facts) : "";
    for (const auto& [key, value] : state.parts[Part::leader]) {
      if (fault.empty()) fault = find_fault(state, key, facts);
    }
    if (fault.empty()) fault = state.job_failures;
    Readings(facts).of("member", answer.member).add(kMemberServing, fault.empty(), fault);
  }

  void add_activity(const Answer<InstanceState>& answer, Facts& facts) const {
    const auto claim = options_.selectors[Part::leader].empty() ? Claim::leader : claim_in(answer.state, "");
    if (claim != Claim::unknown)
      facts.readings.push_back({&kActive, {{"member", answer.member}}, claim == Claim::leader ? 1.0 : 0.0});
  }

  void add_claims(const Answer<InstanceState>& answer, Facts& facts) const {
    if (options_.selectors[Part::leader].stars() == 0) return add_claim(answer, "", facts);
    if (answer.state.parts.empty()) return;
    for (const auto& [key, value] : answer.state.parts[Part::leader]) add_claim(answer, key, facts);
  }

  void add_claim(const Answer<InstanceState>& answer, const std::string& key, Facts& facts) const {
    const auto& state = answer.state;
    const auto scope = state.scope_of(options_, key);
    if (!scope) return;
    LeadershipClaim claim;
    claim.member = answer.member;
    claim.asked = answer.times;
    claim.names_leader = true;
    claim.scope = *scope;
    claim.votes = false;
    claim.claim = claim_in(state, key);
    claim.hears_leader = claim.claim == Claim::not_leader &&
                         is_among(state.value(Part::follower, key), options_.follower_values);
    // Only the leader has current values for these.
    if (claim.claim == Claim::leader) {
      claim.tenure.epoch = state.value(Part::epoch, key).and_then(parse_uint64);
      claim.progress = state.value(Part::progress, key);
    }
    facts.claims.push_back(std::move(claim));
  }

  Task<void> check_service(std::span<const Answer<InstanceState>> answers, Facts& into,
                           SteadyTime deadline) override {
    if (options_.has_measurements()) co_await add_measurements(answers, into);
    if (!patroni_ || into.claims.empty()) co_return;
    std::vector<PatroniMember> leaders, replicas;
    for (const auto& [member, times, state] : answers) {
      if (state.parts.empty() || same_.representative(member) != member) continue;
      auto& group = claim_in(state, "") == Claim::leader ? leaders : replicas;
      group.push_back({member, std::span(state.parts).subspan(Part::parts)});
    }
    for (const auto& absent : into.unanswered) replicas.push_back({absent.member});
    if (leaders.size() == 1)
      co_await patroni_->add_facts(client_of(leaders[0].name), leaders[0], replicas, question(), into,
                                   deadline);
  }

  Task<void> add_measurements(std::span<const Answer<InstanceState>> answers, Facts& into) {
    std::vector<const Answer<InstanceState>*> distinct;
    std::size_t values = 0;
    for (const auto& answer : answers) {
      if (same_.representative(answer.member) == answer.member) distinct.push_back(&answer);
      for (const auto& part : answer.state.parts) values += part.size();
    }
    if (backlog_) co_await backlog_->history().load(clock().wall());
    const auto now = clock().wall();
    co_await async::run_borrowed(values > kValuesOnLoop ? pool_ : nullptr, [&] {
      for (const auto& answer : answers) {
        proven_->observe(answer.state);
        add_selected_values(options_, answer, into);
      }
      if (replication_) replication_->add_positions(distinct, *proven_, into);
      if (backlog_) backlog_->add_backlogs(distinct, *proven_, now, into);
    });
    if (backlog_) backlog_->history().save(into);
  }

  /// An unreachable member must leave time to read Patroni's settings.
  bool sends_read_checks() const override { return patroni_ && options_.lock; }

  void finish(Facts& facts, bool is_confirmation) override {
    // Web frameworks cache their Date, and its whole seconds could never prove a clock right.
    facts.clocks.clear();
    // A confirmation probe covers one instance, so it cannot show whether another one is the leader.
    if (is_confirmation)
      std::erase_if(facts.readings, [](const Reading& reading) { return reading.family == &kMemberServing; });
    same_.join(facts);
    // Refused connections alone are not a response if they yield no facts, as with scopes.
    if (facts.round_trips.empty() && facts.claims.empty() && facts.readings.empty()) facts.responded.clear();
    name_tenures(facts, is_confirmation);
    if (lock_ && !is_confirmation) lock_->add_claims(std::exchange(keeper_, nullptr).get(), facts);
    // If all roles are known, a follower proves nothing: it may be connected to another follower.
    if (std::ranges::find(facts.claims, Claim::unknown, &LeadershipClaim::claim) == facts.claims.end() &&
        !may_follow_unreachable_leader(facts)) {
      for (auto& claim : facts.claims) claim.hears_leader = false;
    }
  }

  /// Followers can be slow to notice a dead leader, so a second sign is required.
  bool may_follow_unreachable_leader(const Facts& facts) const {
    // In a cascade, only the first follower loses its connection.
    if (facts.unanswered.empty() || !std::ranges::all_of(facts.claims, &LeadershipClaim::hears_leader))
      return false;
    if (!facts.lock_claims.empty() && facts.lock_claims.back().holds.has_value())
      return std::ranges::count(facts.unanswered, facts.lock_claims.back().holder, &Unanswered::member) > 0;
    // A host that refuses connections would also have closed the WAL stream of a stopped server.
    return options_.follower_streams_wal && facts.unanswered.size() == 1 &&
           facts.unanswered.front().error.kind() == ErrorKind::refused;
  }

  /// Applications do not identify a tenure. It lasts until the instance reports that it is not the leader, or
  /// until another instance leads while it is unreachable, because it may have been re-elected meanwhile.
  void name_tenures(Facts& facts, bool is_confirmation) {
    Tenures::ByScope now;
    auto& kept = tenures_->tokens;
    for (auto& claim : facts.claims) {
      auto& known = kept[claim.scope];
      auto& leaders = now[claim.scope];
      if (claim.claim == Claim::not_leader) known.erase(claim.member);
      if (claim.claim != Claim::leader) continue;
      auto& token = known[claim.member];
      if (token.empty()) token = random_name();
      leaders[claim.member] = claim.tenure.token = token;
    }
    if (is_confirmation || now.empty()) return;
    for (auto& [scope, leaders] : now) {
      if (leaders.empty()) leaders = std::move(kept[scope]);
    }
    kept = std::move(now);
  }

  struct Tenures {
    using ByScope = std::map<std::string, std::map<std::string, std::string>>;
    ByScope tokens;  ///< by scope and member
  };

  std::shared_ptr<const ApplicationOptions> shared_options_;  ///< a worker may outlive the probe
  const ApplicationOptions& options_;
  std::vector<wire::Selector> selectors_;  ///< those of the options, then those of `patroni_`
  std::optional<Patroni> patroni_;
  std::function<RoundPtr(const TargetId&)> last_round_;
  async::WorkerPool* pool_;
  SameServer same_;
  std::optional<ApplicationReplication> replication_;
  std::optional<ApplicationBacklog> backlog_;
  std::optional<ApplicationLock> lock_;
  RoundPtr keeper_;
  std::shared_ptr<ProvenSelectors> proven_;
  std::shared_ptr<Tenures> tenures_;
  std::map<std::string, std::vector<std::string>> instances_;  ///< by member, oldest first
};

ProbeMaker read_application(config::Fields& fields) {
  const auto options = read_application_options(fields);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access, options.token);
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Application>(context, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kApplicationFamilies[]{&kActive, &kMemberServing, &kSelectedValues};

constexpr KnownProgram kApplicationPrograms[] = {
    {.program = "vault",
     .listens_on = 8200,
     .probe_port = 8200,
     .complete = true,
     .advice = "Add the other nodes: `vault operator raft list-peers` lists them.",
     .alias = "vault",
     .tls_signs = "tls_cert_file"},
    {.program = "patroni",
     .listens_on = 8008,
     .probe_port = 8008,
     .complete = true,
     .advice = "Add the other members: `patronictl list` lists them.",
     .alias = "patroni",
     .tls_signs = "certfile:"},
};

void add_application_variables(RunbookVariables& variables) {
  const auto port = parse_uint64(variables.value("port", "")).value_or(variables.uses_tls() ? 443 : 80);
  add_http_variables(variables, static_cast<std::uint16_t>(port), variables.value("path", "/"));
}

}  // namespace

constexpr std::string_view kVaultPreset = R"(
port: 8200
path: /v1/sys/health
leader: {pointer: /standby, values: ["false"]}
only_if: {pointer: /sealed, values: ["false"]}
not_leader: {pointer: /sealed}
fenced: true
)";
constexpr config::SystemAlias kApplicationAliases[] = {{.name = "patroni", .preset = kPatroniPreset},
                                                       {.name = "vault", .preset = kVaultPreset}};

extern const ProbeKind kApplication;
const ProbeKind kApplication{
    .system = "application",
    .summary = "A service or exporter that reports its leader, replication lag or backlog over HTTP",
    .asks =
        "GET of one path on every instance. The response is JSON or Prometheus metrics. For Patroni, also "
        "GET /config on the leader once a minute.",
    .metrics = kApplicationFamilies,
    .read = read_application,
    .programs = kApplicationPrograms,
    .runbook_variables = add_application_variables,
    .aliases = kApplicationAliases,
};

}  // namespace qw::probes
