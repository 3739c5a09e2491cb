#pragma once
#include <functional>
#include <memory>

#include "daemon/alerting/evaluation/rule_data.hpp"
#include "daemon/alerting/rules/alert_texts.hpp"
#include "daemon/core/async/worker.hpp"

namespace qw {

/// One evaluation of one rule. Small steps run on the event loop, and the others on a worker.
class RuleEvaluation {
 public:
  /// How long alerts wait for their annotations.
  static constexpr Nanoseconds kTextWait = std::chrono::seconds(2);

  /// The rule fails after the pool's timeout.
  RuleEvaluation(const rules::ActiveGroup& group, std::size_t rule, RuleData& data, async::WorkerPool& pool);

  /// A rule with many alerts takes its wait from `shared_wait`, so that the waits of a group do not add up.
  Task<rules::ActiveGroup::Prepared> run(const rules::DataHealth& health, Nanoseconds& shared_wait);
  /// The number of alerts whose annotations were not ready in time.
  std::size_t late_texts() const { return texts_.remaining(); }

 private:
  /// Must be repeatable, and end soon after the options have expired.
  using Step = std::function<void(const promql::Options&)>;

  promql::Options options_until(SteadyTime deadline) const;
  /// These return false if the deadline has passed.
  Task<bool> compute(const Step& step, const promql::Gathered& source, SteadyTime deadline);
  Task<bool> compute_with_queries(Step step, promql::Gathered& source, SteadyTime deadline);
  Task<bool> find_alerts(SteadyTime deadline);
  Task<void> expand_annotations(SteadyTime deadline);

  const rules::ActiveGroup* group_;
  std::size_t rule_;
  RuleData* data_;
  async::WorkerPool* pool_;
  std::unique_ptr<promql::Gathered> source_ = std::make_unique<promql::Gathered>();
  Result<promql::Vector> result_;
  rules::AlertTexts texts_;
  bool needs_worker_ = false;
};

}  // namespace qw
