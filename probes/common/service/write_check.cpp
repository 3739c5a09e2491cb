#include "probes/common/service/write_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/write_path.hpp"
#include "probes/signals/service/write_gate.hpp"

namespace qw::probes {

bool write_check_field(config::Fields& fields, std::string_view write,
                       const std::function<void(config::Fields&)>& keys) {
  const auto doc = fmt::format("Verifies writes by {} in each probe round.", write);
  return fields.optional_object("write_check", doc, [&keys](config::Fields& inner) {
    if (keys) keys(inner);
  });
}

bool write_check_and_failover_fields(config::Fields& fields, std::string_view write,
                                     Nanoseconds& failover_time) {
  fields.optional("failover_time", &failover_time,
                  "How long your failover manager takes to replace a primary. Use 1s if there is none. With "
                  "0, the daemon estimates the time.");
  return write_check_field(fields, write);
}

class WriteCheck::State {
 public:
  explicit State(const ProbeContext& context)
      : executor_(context.net.executor()),
        clock_(&context.clock),
        target_(context.target),
        last_round_(context.last_round) {}

  bool uses(std::string_view member) const {
    return std::ranges::any_of(paths_, [member](const auto& entry) { return entry.second.uses(member); });
  }
  void use_secrets(std::uint64_t fingerprint) {
    if (std::exchange(secrets_fingerprint_, fingerprint) != fingerprint) paths_.clear();
  }
  Task<void> run(const WriteRoute& route, const Connect& connect, Facts& into, SteadyTime deadline);

 private:
  /// Longer than a failover takes.
  static constexpr Nanoseconds kMaxSkipped = std::chrono::minutes(1);

  /// What happens in one scope in this round.
  struct Plan {
    std::string scope = {};
    std::string name = {};           ///< the member that the results name, if any
    WritePath::Destination to = {};  ///< without members if the scope is skipped
    CheckResult why_not = {};
  };

  Plan plan_for(const WriteRoute& route, const std::string& scope);
  void disconnect_restarted(const Facts& facts);
  Task<std::optional<WritePath::Report>> follow(const Plan& plan, const Connect& connect, SteadyTime until);
  void add_report(const Plan& plan, WritePath::Report report, Facts& into);

  asio::any_io_executor executor_;
  const Clock* clock_;
  TargetId target_;
  std::function<RoundPtr(const TargetId&)> last_round_;
  std::uint64_t secrets_fingerprint_ = 0;
  signals::WriteGate gate_;
  std::map<std::string, WritePath> paths_;          ///< by Plan::name
  std::map<std::string, MemberProcess> processes_;  ///< by member
  /// By scope. A new daemon has no grace period, so that a restart does not resolve the alert.
  std::map<std::string, SteadyTime> grace_until_;
};

Task<void> WriteCheck::State::run(const WriteRoute& route, const Connect& connect, Facts& into,
                                  SteadyTime deadline) {
  gate_.observe(into, last_round_ ? last_round_(target_).get() : nullptr);
  const auto scopes =
      route.kind == WriteRoute::Kind::shard_leaders ? gate_.scopes() : std::set<std::string>{""};
  std::vector<Plan> plans;
  for (const auto& scope : scopes) plans.push_back(plan_for(route, scope));

  std::erase_if(grace_until_, [&scopes](const auto& entry) { return !scopes.contains(entry.first); });
  std::erase_if(paths_, [&plans](const auto& entry) {
    return std::ranges::none_of(
        plans, [&entry](const Plan& plan) { return plan.name == entry.first && !plan.to.members.empty(); });
  });
  disconnect_restarted(into);

  // The rest of the round is for the caller, which must not miss its deadline.
  const auto until = deadline - (deadline - clock_->steady()) / 8;
  std::vector<Task<std::optional<WritePath::Report>>> writes;
  for (const auto& plan : plans) writes.push_back(follow(plan, connect, until));
  auto reports = co_await async::all(std::move(writes));
  for (std::size_t i = 0; i < plans.size(); ++i) {
    if (auto& report = reports[i]) add_report(plans[i], std::move(*report), into);
  }
}

WriteCheck::State::Plan WriteCheck::State::plan_for(const WriteRoute& route, const std::string& scope) {
  using Kind = WriteRoute::Kind;
  if (route.kind == Kind::none) return {.why_not = route.why_not};

  const bool forwards = route.kind == Kind::leader_or || route.kind == Kind::any_of;
  const bool needs_leader = route.kind != Kind::any_of && route.kind != Kind::standalone;
  const auto verdict = needs_leader ? gate_.admit_leader(scope, forwards) : gate_.admit_cluster(scope);
  if (!verdict.objection.empty()) {
    const auto reason = scope.empty() ? verdict.objection : fmt::format("{}: {}", scope, verdict.objection);
    return {
        .scope = scope,
        .why_not = verdict.deliberate ? CheckResult::not_applicable(reason) : CheckResult::skipped(reason)};
  }

  auto members = route.members;
  std::erase(members, verdict.leader);
  if (!verdict.leader.empty()) members.insert(members.begin(), verdict.leader);
  if (members.empty()) return {.why_not = CheckResult::skipped("no member is ready to accept a write")};
  return {.scope = scope, .name = forwards ? verdict.leader : members.front(), .to = {members, forwards}};
}

/// A host that is replaced at the same address does not close the connections of its predecessor.
void WriteCheck::State::disconnect_restarted(const Facts& facts) {
  std::erase_if(processes_, [this](const auto& entry) { return !uses(entry.first); });
  for (const auto& process : facts.processes) {
    const auto before = std::exchange(processes_[process.member], process);
    const bool has_new_run = !before.run.empty() && !process.run.empty() && before.run != process.run;
    const bool has_less_uptime = process.uptime && process.uptime < before.uptime;
    if (!has_new_run && !has_less_uptime) continue;
    for (auto& [name, path] : paths_) {
      if (path.uses(process.member)) path.disconnect();
    }
  }
}

Task<std::optional<WritePath::Report>> WriteCheck::State::follow(const Plan& plan, const Connect& connect,
                                                                 SteadyTime until) {
  if (plan.to.members.empty()) co_return WritePath::Report{.member = {}, .times = {}, .result = plan.why_not};
  auto& path = paths_.try_emplace(plan.name, executor_, *clock_).first->second;
  co_return co_await path.run(plan.to, connect, until);
}

void WriteCheck::State::add_report(const Plan& plan, WritePath::Report report, Facts& into) {
  auto& result = report.result;
  const auto now = clock_->steady();
  // An unreachable target has its own alert.
  if (result.outcome != ServiceOutcome::skipped || result.deliberate || into.responded.empty()) {
    grace_until_[plan.scope] = now + kMaxSkipped;
  } else if (result.gap == GapReason::none && now >= grace_until_[plan.scope]) {
    result.gap = GapReason::unavailable;
  }
  if (result.gap != GapReason::none)
    into.warnings.push_back(
        gap(GapPart::write_check, result.gap, "write_check: " + result.reason, report.member));

  if (report.member != plan.name && !result.reason.empty())
    result.reason += fmt::format(" (through {})", report.member);
  into.service.push_back({.member = plan.name,
                          .asked = report.times,
                          .operation = Operation::write,
                          .outcome = result.outcome,
                          .essential = true,
                          .reason = std::move(result.reason),
                          .disk = result.disk});
}

WriteCheck::WriteCheck(const ProbeContext& context, bool enabled)
    : state_(enabled ? context.memory.keep<State>({}, context) : nullptr),
      secrets_fingerprint_(context.secrets_fingerprint) {}

bool WriteCheck::uses(std::string_view member) const {
  return state_ && state_->uses(member);
}

Task<void> WriteCheck::run(WriteRoute route, Connect connect, Facts& into, SteadyTime deadline) {
  if (!state_) {
    into.service.push_back(not_verified(Operation::write, "write_check is not enabled"));
    co_return;
  }
  state_->use_secrets(secrets_fingerprint_);
  co_await state_->run(route, connect, into, deadline);
}

}  // namespace qw::probes
