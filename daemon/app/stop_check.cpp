#include "daemon/app/stop_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/app/host_lookups.hpp"
#include "daemon/app/stop_report.hpp"
#include "daemon/app/stopped_hosts.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/targets/target_plan.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/server/form.hpp"
#include "probes/common/runbook_variables.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kStopCheckPoll = std::chrono::milliseconds(250);

StopOutcome unknown_outcome(std::string reason) {
  return {.answer = StopAnswer::unknown, .reason = std::move(reason)};
}

/// One request. The configuration and the placement may change during each await.
class StopCheck {
 public:
  /// For a page, which takes the daemon's own machine for the caller's, and accepts evidence of any age.
  explicit StopCheck(Responders& by) : by_(&by), evidence_{.own = probes::own_names(by.clock.steady())} {
    evidence_.caller = names_of_machine(evidence_.own);
  }
  StopCheck(Responders& by, const exporting::Form& form)
      : by_(&by),
        hosts_(form.all("host")),
        accepted_(form.all("accept")),
        began_(by.clock.steady()),
        evidence_{.own = probes::own_names(began_)} {
    for (const auto& name : form.all("caller")) evidence_.caller.insert(normalise_host(name));
  }

  /// The report on the targets that this daemon probes.
  Task<StopReport> check_here() {
    while (true) {
      take_snapshot();
      co_await resolve_names();
      StopReport report;
      co_await async::run_borrowed(&by_->pool, [&] {
        identify_hosts();
        report = evaluate();
      });
      if (is_fresh_ || by_->clock.steady() >= began_ + kMaxStopCheckWait) co_return report;

      for (const auto& id : needed_) by_->targets.request_risks(id, began_);
      const bool awake = co_await async::sleep_until(by_->clock.steady() + kStopCheckPoll);
      if (!awake) co_return report;
    }
  }

  /// The report of another daemon, which is empty after an error.
  Task<StopReport> check_peer(std::string peer, std::string query) {
    const auto directory = co_await by_->peers.directory();
    const auto found = std::ranges::find(directory->peers, peer, &probes::Peer::name);
    if (found == directory->peers.end()) co_return StopReport();
    probes::PeerClient client(by_->targets.net(), by_->clock, directory->api, directory->address_of(*found),
                              kMaxStopReportBytes);
    const auto path = "/api/v1/ok-to-stop?local=1&" + query;
    const auto reply = co_await client.get(path, began_ + kMaxStopCheckWait + kHostLookupTimeout);
    co_return reply ? StopReport::parse(reply->body).value_or(StopReport()) : StopReport();
  }

  /// Collects the evidence for predict(), about `searched` and all hosts with a member.
  Task<void> prepare_page(std::string searched) {
    take_snapshot();
    for (const auto& target : by_->configuration.config().targets) {
      if (const auto id = id_of(target); is_cluster(id.system) && !risks_.contains(id))
        elsewhere_.push_back(id);
    }
    co_await async::run_borrowed(&by_->pool, [&] {
      const auto hosts = hosts_of_members();
      hosts_.assign(hosts.begin(), hosts.end());
    });
    if (is_valid_host(searched)) hosts_.push_back(std::move(searched));
    co_await resolve_names();
    hosts_.clear();
  }

  status::StopPrediction predict(const std::string& host) {
    if (!stopped_) identify_hosts();
    hosts_ = {host};
    stopped_->request(hosts_);
    auto report = evaluate();
    for (const auto& id : elsewhere_)
      report.clusters.try_emplace(
          id, unknown_outcome("another daemon probes this target; the command queries it"));
    const auto answer = report.answer();
    return {.answer = answer, .labels = stopped_->hosts_of(host), .clusters = std::move(report.clusters)};
  }

 private:
  void take_snapshot() {
    snapshot_ = by_->targets.snapshot();
    discovery_ = by_->targets.discovery();
    configured_ = by_->configuration.config().causes.hosts;
    pods_.clear();
    target_names_.clear();
    for (const auto& target : by_->configuration.config().targets) {
      target_names_.push_back(target.common.name);
      if (target.pods) pods_.push_back(target.pods);
    }
    risks_.clear();
    for (const auto& id : by_->targets.asked_here(by_->configuration.config())) {
      if (is_cluster(id.system)) risks_.emplace(id, nullptr);
    }
    for (const auto& round : snapshot_->rounds) {
      if (risks_.contains(round->target)) risks_[round->target] = round->risks;
    }
  }

  /// Returns the names that have not been looked up yet.
  HostSet update_evidence() {
    add_configured_hosts(configured_.get(), pods_, evidence_);
    HostSet names(hosts_.begin(), hosts_.end());
    for (const auto& [id, risks] : risks_) {
      if (!risks) continue;
      for (const auto& [member, host] : risks->hosts) names.insert(host);
    }
    return names_to_look_up(evidence_, std::move(names));
  }

  Task<void> resolve_names() {
    HostSet names;
    co_await async::run_borrowed(&by_->pool, [&] { names = update_evidence(); });
    const auto deadline = by_->clock.steady() + kHostLookupTimeout;
    auto timed_out =
        co_await look_up_hosts(&by_->targets.net().resolver(), std::move(names), deadline, &evidence_);
    if (!timed_out.empty()) timed_out_ = std::move(timed_out);
  }

  HostSet hosts_of_members() const {
    HostSet out;
    for (const auto& round : snapshot_->rounds) {
      for (const auto& member : members_in(*round->facts))
        out.emplace(machine_of(round->tuning.get(), member));
    }
    return out;
  }

  void identify_hosts() {
    members_.clear();
    for (const auto& round : snapshot_->rounds) {
      if (!round->risks) continue;
      for (const auto& [member, host] : round->risks->hosts)
        members_[host].push_back(fmt::format("{} {} {}", round->target.system, round->target.name, member));
    }
    stopped_ = std::make_unique<StoppedHosts>(evidence_, hosts_, risks_, hosts_of_members());
  }

  std::vector<std::string> waivers_of(const TargetId& id) const {
    std::vector<std::string> out;
    for (const auto& name : {id.name, id.system + "/" + id.name}) {
      for (const auto& entry : accepted_) {
        if (entry == name || entry.starts_with(name + ":")) out.push_back(entry.substr(name.size()));
        if (entry.starts_with(name + "/")) out.push_back(entry.substr(name.size() + 1));
      }
    }
    return out;
  }

  /// Targets of different systems may have the same name.
  std::string print_waiver(const TargetId& id, const std::string& waiver) const {
    const bool is_ambiguous = std::ranges::count(target_names_, id.name) > 1;
    return probes::shell_quote((is_ambiguous ? id.system + "/" : "") + id.name +
                               (waiver.starts_with(':') ? "" : "/") + waiver);
  }

  /// Notes that the answer depends on the target, and returns whether its evidence is from after the request.
  bool require_fresh(const TargetId& id) {
    needed_.insert(id);
    const auto& risks = risks_.at(id);
    const bool is_fresh = risks && risks->as_of >= began_;
    is_fresh_ = is_fresh_ && is_fresh;
    return is_fresh;
  }

  std::optional<StopOutcome> outcome_of(const TargetId& id, const Risks* risks, const StoppedHosts& stopped) {
    if (risks == nullptr) {
      require_fresh(id);
      return unknown_outcome("the target has not been probed yet");
    }

    const auto stores = stores_of(risks->requirements, [this](const TargetId& store) {
      return risks_.contains(store) ? risks_.at(store) : nullptr;
    });
    WaiversByTarget of_stores;
    for (const auto& store : stores) of_stores.emplace(store.first, waivers_of(store.first));
    auto outcome = stopped.predict(*risks, stores, waivers_of(id), of_stores);
    if (!outcome) return std::nullopt;

    bool is_fresh = require_fresh(id);
    for (const auto& store : stores) is_fresh &= require_fresh(store.first);
    if (!is_fresh)
      return unknown_outcome("no probe round or listing has finished since the request" +
                             (outcome->answer == StopAnswer::yes ? "" : "; earlier: " + outcome->reason));
    if (!outcome->waiver.empty()) {
      outcome->reason +=
          ". Waiting will not help; to take this risk, add --accept=" + print_waiver(id, outcome->waiver);
    } else if (outcome->answer == StopAnswer::unknown && outcome->permanent && !timed_out_.empty()) {
      return unknown_outcome(fmt::format("the DNS lookup of {} timed out; {}", timed_out_, outcome->reason));
    }
    return outcome;
  }

  StopReport evaluate() {
    StopReport report;
    for (const auto& name : hosts_) {
      auto& entry = report.hosts[name];
      entry.known = stopped_->is_known(name);
      for (const auto& host : stopped_->hosts_of(name))
        entry.members.insert(members_[host].begin(), members_[host].end());
    }
    is_fresh_ = true;
    for (const auto& [id, risks] : risks_) {
      if (auto outcome = outcome_of(id, risks.get(), *stopped_)) {
        report.clusters.emplace(id, std::move(*outcome));
      } else {
        report.unaffected.insert(id);
      }
    }
    for (const auto& standing : discovery_) {
      const auto& id = standing.id;
      const bool has_failed = standing.reasons.size() > standing.reasons.count(members::reason::kNoPods);
      if (!has_failed || !is_cluster(id.system) || report.clusters[id].answer != StopAnswer::yes) continue;
      report.unaffected.erase(id);
      report.clusters[id] = unknown_outcome("service discovery fails, so members may have moved or stopped");
    }
    return report;
  }

  Responders* by_;
  std::vector<std::string> hosts_, accepted_;
  SteadyTime began_ = SteadyTime::min();
  HostEvidence evidence_;
  std::string timed_out_;  ///< a name whose lookup timed out
  std::shared_ptr<const HostNames> configured_;
  PodLists pods_;
  std::vector<std::string> target_names_;
  store::SnapshotPtr snapshot_;
  std::vector<members::Standing> discovery_;
  RisksByTarget risks_;
  std::vector<TargetId> elsewhere_;                          ///< the clusters that other daemons probe
  std::map<std::string, std::vector<std::string>> members_;  ///< by host
  std::unique_ptr<StoppedHosts> stopped_;
  std::set<TargetId> needed_;
  bool is_fresh_ = false;
};

Result<void> validate_stop_request(const exporting::Form& form, const std::string& peer) {
  const auto hosts = form.all("host"), caller = form.all("caller");
  if (caller.size() > kMaxCallerNames || !std::ranges::all_of(caller, is_valid_host))
    return fail(ErrorKind::config,
                fmt::format("`caller` takes up to {} host names or IP addresses", kMaxCallerNames));
  if (caller.empty() && !is_loopback_name(peer) && std::ranges::any_of(hosts, is_loopback_name))
    return fail(ErrorKind::config,
                "a loopback name does not identify your machine to a remote daemon; use the machine's name");
  return validate_stop_hosts(hosts);
}

/// Takes from `peers` the clusters that `report` does not cover. A cluster that no report covers is unknown.
void add_other_daemons(const Responders& by, std::span<const StopReport> peers, StopReport& report) {
  for (const auto& target : by.configuration.config().targets) {
    const auto id = id_of(target);
    const auto covers = [&id](const StopReport& other) {
      return other.clusters.contains(id) || other.unaffected.contains(id);
    };
    if (!is_cluster(id.system) || covers(report)) continue;
    const auto peer = std::ranges::find_if(peers, covers);
    if (peer == peers.end()) {
      report.clusters[id] =
          unknown_outcome("the daemon that probes this target did not respond; see /api/v1/placement");
    } else if (peer->clusters.contains(id)) {
      report.clusters[id] = peer->clusters.at(id);
    } else {
      report.unaffected.insert(id);
    }
  }
  for (const auto& peer : peers) {
    for (const auto& [name, host] : peer.hosts) {
      report.hosts[name].known |= host.known;
      report.hosts[name].members.insert(host.members.begin(), host.members.end());
    }
  }
}

}  // namespace

Task<status::StopPredictor> stop_predictor(Responders& by, std::string searched) {
  const auto check = std::make_shared<StopCheck>(by);
  co_await check->prepare_page(std::move(searched));
  co_return std::bind_front(&StopCheck::predict, check);
}

Task<net::ServerReply> ok_to_stop_reply(Responders& by, net::ServerRequest request) {
  const exporting::Form form(request.query, "");
  if (const auto valid = validate_stop_request(form, request.peer_ip); !valid)
    co_return net::json_reply(400, exporting::error_json("bad_data", valid.error().message()));
  // A queue could deadlock two daemons that query each other.
  if (by.stop_checks->in_use() >= kMaxStopChecks)
    co_return net::json_reply(429, exporting::error_json("unavailable", "too many checks are in progress"));
  const auto turn = co_await by.stop_checks->acquire();

  StopCheck check(by, form);
  const bool is_local = form.get("local") == "1";
  std::vector<Task<StopReport>> checks;
  checks.push_back(check.check_here());
  std::set<std::string> peers{""};
  for (const auto& [id, standing] : by.targets.placement()) {
    if (!is_local && !standing.here && is_cluster(id.system) && peers.insert(standing.asker).second)
      checks.push_back(check.check_peer(standing.asker, request.query));
  }
  auto reports = co_await async::all(std::move(checks));

  auto& report = reports.front();
  if (!is_local) add_other_daemons(by, std::span(reports).subspan(1), report);
  constexpr std::array<unsigned, 3> kStatuses{200, 503, 409};
  co_return net::json_reply(kStatuses.at(std::to_underlying(report.answer())), report.json());
}

}  // namespace qw
