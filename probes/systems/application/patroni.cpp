#include "probes/systems/application/patroni.hpp"

#include <fmt/format.h>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kPatroniStatus[] = {"/patroni/scope",
                                               "/patroni/name",
                                               "/database_system_identifier",
                                               "/state",
                                               "/replication_state",
                                               "/pause",
                                               "/cluster_unlocked",
                                               "/failsafe_mode_is_active",
                                               "/watchdog_failed",
                                               "/sync_standby",
                                               "/quorum_standby",
                                               "/tags/nofailover",
                                               "/tags/failover_priority",
                                               "/tags/nosync",
                                               "/tags/sync_priority",
                                               "/tags/nostream",
                                               "/tags/replicatefrom",
                                               "/xlog/location",
                                               "/xlog/replayed_location",
                                               "/replication/*/sync_state"};
constexpr std::string_view kPatroniConfig[] = {"/synchronous_mode",
                                               "/synchronous_mode_strict",
                                               "/synchronous_node_count",
                                               "/failsafe_mode",
                                               "/maximum_lag_on_failover",
                                               "/postgresql/parameters/synchronous_commit",
                                               "/ttl"};

std::vector<wire::Selector> selectors_at(std::span<const std::string_view> pointers) {
  std::vector<wire::Selector> out;
  for (const auto pointer : pointers) out.push_back({std::string(pointer)});
  return out;
}

Result<std::vector<wire::Selection>> parse_patroni_config(std::string_view body) {
  return wire::select_values(body, selectors_at(kPatroniConfig));
}

/// The selected values of a response, by pointer.
struct PatroniValues {
  std::span<const wire::Selection> values;
  std::span<const std::string_view> pointers = kPatroniStatus;

  const wire::Selection& all(std::string_view pointer) const {
    static const wire::Selection kMissing;
    const auto index = static_cast<std::size_t>(std::ranges::find(pointers, pointer) - pointers.begin());
    return index < values.size() ? values[index] : kMissing;
  }
  std::string text(std::string_view pointer) const {
    return all(pointer).empty() ? "" : all(pointer).begin()->second;
  }
  bool is_on(std::string_view pointer) const {
    const auto value = lower_case(text(pointer));
    return !value.empty() && value != "false" && value != "off" && value != "no" && value != "0";
  }
  bool opts_out(std::string_view tag, std::string_view priority) const {
    return all(tag).empty() ? parse_int64(text(priority)).value_or(1) <= 0 : is_on(tag);
  }
  bool may_be_promoted() const {
    return !opts_out("/tags/nofailover", "/tags/failover_priority") && !is_on("/watchdog_failed");
  }
  bool is_primary() const { return !all("/xlog/location").empty(); }
  bool lacks_store() const { return is_on("/cluster_unlocked") || is_on("/failsafe_mode_is_active"); }
  std::optional<std::uint64_t> position() const {
    return parse_uint64(text(is_primary() ? "/xlog/location" : "/xlog/replayed_location"));
  }
};

class PatroniRules {
 public:
  PatroniRules(const PatroniMember& leader, std::span<const PatroniMember> replicas, PatroniValues config,
               std::uint64_t previous_position, std::vector<Requirement>& into)
      : primary_(leader.name),
        leader_{leader.values},
        config_(config),
        replicas_(replicas),
        previous_position_(previous_position),
        into_(into) {
    for (const auto& [index, state] : leader_.all("/replication/*/sync_state")) {
      ++senders_;
      if (state != "async") ++synchronous_senders_;
    }
    for (const auto& replica : replicas) {
      if (PatroniValues{replica.values}.position()) ++running_;
      if (is_chosen({replica.values})) ++chosen_;
    }
  }

  void add(const std::optional<LockReference>& lock) {
    const bool is_paused = leader_.is_on("/pause");
    if (synchronous_senders_ > 0 && (is_paused || !is_synchronous()))
      into_.push_back(unverified(risk::kReplicas, "commits wait for standbys that Patroni would not replace",
                                 is_paused ? "run `patronictl resume`" : "use synchronous_mode"));
    if (is_paused)
      return into_.push_back({.risk = risk::kFailover,
                              .trigger = primary_,
                              .consequence = "Patroni is paused and would not fail over",
                              .remedy = "run `patronictl resume`",
                              .redundant = !replicas_.empty()});
    add_store(lock);
    add_candidates();
    if (is_synchronous()) add_synchronous_standbys();
  }

 private:
  /// A standby cluster ignores the setting.
  bool is_synchronous() const { return config_.is_on("/synchronous_mode") && leader_.is_primary(); }
  static bool is_chosen(const PatroniValues& replica) {
    return replica.is_on("/sync_standby") || replica.is_on("/quorum_standby");
  }

  Readiness readiness_of(const PatroniValues& replica) const {
    if (replica.values.empty()) return Readiness::derived;
    // Before 3.0.4, a member reports neither its name nor its replication state. Its position is enough for a
    // promotion.
    const bool may_stream = !is_synchronous() || is_chosen(replica) || senders_ >= running_;
    const bool streams =
        replica.is_on("/patroni/name") ? replica.text("/replication_state") == "streaming" : may_stream;
    const bool is_ready = streams && replica.text("/state") == "running" && !replica.lacks_store() &&
                          replica.position() >= previous_position_;
    return is_ready ? Readiness::ready : Readiness::behind;
  }

  void add_store(const std::optional<LockReference>& lock) {
    if (!lock)
      return into_.push_back(unverified(risk::kStore, "the hosts of Patroni's store are unknown",
                                        "monitor the store, and name it in the Patroni target's 'lock'"));
    Requirement store{.risk = risk::kStore,
                      .consequence = "Patroni would lose its store and have no primary",
                      .remedy = "run the store on at least three hosts",
                      .redundant = !replicas_.empty(),
                      .store_system = lock->target.system,
                      .store_target = lock->target.name};
    if (!config_.is_on("/failsafe_mode") || running_ < replicas_.size()) return into_.push_back(store);
    // In failsafe mode, the primary outlives the store as long as it reaches every member.
    into_.emplace_back(store).trigger = primary_;
    for (const auto& replica : replicas_) into_.emplace_back(store).trigger = replica.name;
  }

  void add_candidates() {
    const auto commit = config_.text("/postgresql/parameters/synchronous_commit");
    const bool is_lossless = is_synchronous() && commit != "local" && commit != "off" && commit != "false";
    Requirement failover{
        .risk = risk::kSuccessor,
        .trigger = primary_,
        .consequence = "Patroni would have no replica to promote",
        .remedy =
            "keep a replica on another host, without nofailover, with a working watchdog, and "
            "synchronous if synchronous_mode is on",
        .takeover = is_lossless ? Takeover::lossless : Takeover::asynchronous,
        .redundant = !replicas_.empty()};
    failover.pause =
        wire::bounded_time<std::chrono::seconds>(parse_uint64(config_.text("/ttl")).value_or(30));
    const auto lag_limit = parse_uint64(config_.text("/maximum_lag_on_failover")).value_or(1U << 20U);
    const auto end = leader_.position().value_or(0);
    std::uint64_t largest_lag = 0;
    for (const auto& [name, values] : replicas_) {
      const PatroniValues replica{values};
      if (!replica.may_be_promoted()) continue;
      auto readiness = readiness_of(replica);
      if (readiness == Readiness::ready) {
        const auto lag = end - std::min(end, replica.position().value_or(0));
        const bool is_spare = is_synchronous() && !is_chosen(replica);
        if (is_spare && chosen_ > 0) continue;
        if (is_spare || lag > lag_limit) readiness = Readiness::behind;
        if (readiness == Readiness::ready) largest_lag = std::max(largest_lag, lag);
      }
      failover.members.push_back({name, readiness});
    }
    into_.push_back(std::move(failover));
    if (!is_lossless)
      into_.push_back(
          {.trigger = primary_,
           .if_unmet = IfUnmet::notice,
           .consequence = fmt::format("the candidates are now up to {} bytes behind", largest_lag)});
  }

  void add_synchronous_standbys() {
    std::vector<RequiredMember> chosen, voting, eligible;
    for (const auto& [name, values] : replicas_) {
      const PatroniValues replica{values};
      if (is_chosen(replica)) chosen.push_back({name, readiness_of(replica)});
      if (is_chosen(replica) && replica.may_be_promoted()) voting.push_back(chosen.back());
      const bool is_indirect = replica.is_on("/tags/nostream") || replica.is_on("/tags/replicatefrom");
      if (is_chosen(replica) || (!is_indirect && !replica.opts_out("/tags/nosync", "/tags/sync_priority")))
        eligible.push_back({name, readiness_of(replica)});
    }
    const auto voters = std::max(synchronous_senders_, chosen_);
    add_unlisted(voters, chosen_, chosen);
    add_unlisted(voters, chosen_, voting);
    const auto wanted =
        std::max<std::uint64_t>(parse_uint64(config_.text("/synchronous_node_count")).value_or(1), 1);
    const auto copies = static_cast<unsigned>(std::min<std::uint64_t>(wanted, voters));
    into_.push_back({.members = chosen,
                     .needed = copies,
                     .if_unmet = IfUnmet::notice,
                     .consequence = "commits would pause until Patroni changes its synchronous standbys"});
    // With quorum commit, a candidate must compare itself with enough standbys to find the last commit.
    if (voters > copies)
      into_.push_back({.risk = risk::kQuorum,
                       .members = voting,
                       .needed = voters - copies + 1,
                       .trigger = primary_,
                       .consequence = "too few quorum standbys would remain for Patroni to promote one",
                       .remedy = "run each member on its own host"});
    if (!config_.is_on("/synchronous_mode_strict")) return;

    Requirement strict{.risk = risk::kReplicas,
                       .members = eligible,
                       .consequence = "commits would hang, because synchronous_mode_strict needs a standby",
                       .remedy = "keep two replicas without nosync on separate hosts"};
    into_.push_back(strict);
    // The promotion uses up one standby.
    strict.needed = 2;
    strict.trigger = primary_;
    into_.push_back(std::move(strict));
  }

  std::string primary_;
  PatroniValues leader_, config_;
  std::span<const PatroniMember> replicas_;
  std::uint64_t previous_position_;
  std::vector<Requirement>& into_;
  unsigned senders_ = 0, synchronous_senders_ = 0, running_ = 0, chosen_ = 0;
};

}  // namespace

std::vector<wire::Selector> Patroni::selectors() {
  return selectors_at(kPatroniStatus);
}

Task<void> Patroni::add_facts(HttpMember& client, const PatroniMember& leader,
                              std::span<const PatroniMember> replicas, const Question& question, Facts& into,
                              SteadyTime deadline) {
  const PatroniValues status{leader.values};
  const auto previous = std::exchange(position_, status.position());
  if (!position_ || status.all("/patroni/scope").empty()) co_return;
  into.traits.managed_primary = hash_managed_primary(status.text("/database_system_identifier"),
                                                     status.text("/patroni/scope"), leader.name);
  if (!question.risks) co_return;
  if (status.lacks_store()) {
    into.requirements.push_back(unpredictable("the primary has no leader lock in Patroni's store"));
    co_return;
  }

  if (const auto now = into.claims.front().asked.received; schedule_.is_due(question, now)) {
    auto config = co_await client.get("/config", &parse_patroni_config, deadline);
    // A proxy that denies this path must not delay the next status request.
    client.cancel_backoff();
    schedule_.observe(now, !config && config.error().kind() == ErrorKind::rejected);
    config_ = config ? std::move(config->value) : std::vector<wire::Selection>();
  }
  if (config_.empty()) {
    into.requirements.push_back(unverified(risk::kService, "Patroni's settings cannot be read",
                                           schedule_.is_denied() ? "allow GET /config" : ""));
  } else {
    PatroniRules(leader, replicas, {config_, kPatroniConfig}, previous.value_or(*position_),
                 into.requirements)
        .add(lock_);
  }
}

}  // namespace qw::probes
