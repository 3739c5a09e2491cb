#include "tests/support/cpp/on_call.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/history.hpp"
#include "daemon/core/model/facts.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::test {
namespace {

std::vector<rules::RuleGroup> shipped_rules() {
  std::vector<rules::RuleGroup> out;
  for (const auto& entry :
       std::filesystem::directory_iterator(qw::test::source_dir() + "/dashboards/alerts")) {
    if (entry.path().extension() != ".yml") continue;
    std::ifstream in(entry.path());
    std::stringstream text;
    text << in.rdbuf();
    auto read = rules::read_rule_file(text.str(), entry.path().filename());
    if (!read.problems.empty()) throw std::runtime_error(read.problems.front().print());
    for (auto& group : read.groups) out.push_back(std::move(group));
  }
  return out;
}

}  // namespace

OnCall::OnCall(Rules use) {
  static const auto kGroups = shipped_rules();
  rules::GroupSettings settings;
  settings.external_labels = std::make_shared<const Labels>();
  engine_.replace(use == Rules::shared ? kGroups : shipped_rules(), settings, 0);
  store_.set_retention(std::max<Nanoseconds>(std::chrono::minutes(5), rules::keep_history(store_, engine_)));
}

void OnCall::separate_failovers() {
  engine_.verdict().forget_if([](const TargetId&) { return true; });
}

void OnCall::hear(const RoundPtr& round) {
  store_.publish(round);
  engine_.verdict().on_round(*round);
  const auto at = std::chrono::floor<std::chrono::milliseconds>(round->finished.time_since_epoch()).count();
  engine_.publish_verdict(store_, round->finished, at, {});
  rules::DataHealth health;
  health.targets = {
      {.system = round->target.system, .target = round->target.name, .coverage = Coverage::of(*round)}};
  const promql::StoreSource source(index_, Nanoseconds{});
  active_.clear();
  Names ended_splits;
  // A problem that the verdict has not reported yet is the equivalent of a pending alert.
  for (const auto& problem : engine_.verdict().problems()) {
    if (problem.code->shortest > 0 && problem.state == qw::health::State::healthy)
      ended_splits.emplace(problem.code->alert);
    const bool is_pending =
        problem.stage == qw::health::Stage::waiting || problem.progress == qw::health::Progress::pending;
    if (!is_pending || problem.state != qw::health::State::failing) continue;
    active_.emplace(problem.code->alert);
    raised_.emplace(problem.code->alert);
  }
  for (std::size_t i = 0; i < engine_.size(); ++i) {
    auto& group = engine_.group(i);
    group.evaluate(source, at, health);
    for (std::size_t rule = 0; rule < group.size(); ++rule) {
      const auto& states = group.alerts(rule);
      if (!states || states->state() == rules::AlertState::inactive) continue;
      if (!ended_splits.contains(states->rule().name)) active_.insert(states->rule().name);
      raised_.insert(states->rule().name);
      if (states->state() == rules::AlertState::firing) fired_.insert(states->rule().name);
    }
  }
}

}  // namespace qw::test
