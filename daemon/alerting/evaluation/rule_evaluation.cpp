#include "daemon/alerting/evaluation/rule_evaluation.hpp"

#include <algorithm>
#include <ctime>

namespace qw {
namespace {

/// Each of these is less than a millisecond's work.
constexpr std::size_t kMaxLoopPoints = 2'000, kMaxLoopSeries = 500, kMaxLoopAlerts = 32;
/// A subquery can be slow on little data. Such a step starts again on a worker.
constexpr Nanoseconds kMaxLoopTime = std::chrono::milliseconds(2);
/// Queries of templates may depend on the results of others this many times.
constexpr int kMaxQueryPasses = 8;
/// A late batch is lost, so the first is small. Each batch waits several times for a busy event loop.
constexpr std::size_t kFirstTextBatch = 16, kTextBatch = 512;
/// For a rule whose group has used up its shared wait.
constexpr Nanoseconds kShortestTextWait = std::chrono::milliseconds(300);

/// Workers read the time too, so this is not the daemon's injected clock.
SteadyTime evaluation_clock() {
  return SystemClock().steady();
}

Nanoseconds thread_cpu_time() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + Nanoseconds(time.tv_nsec);
}

}  // namespace

RuleEvaluation::RuleEvaluation(const rules::ActiveGroup& group, std::size_t rule, RuleData& data,
                               async::WorkerPool& pool)
    : group_(&group), rule_(rule), data_(&data), pool_(&pool), texts_(group, rule) {}

promql::Options RuleEvaluation::options_until(SteadyTime deadline) const {
  auto options = group_->options();
  options.expired = [deadline] { return evaluation_clock() >= deadline; };
  return options;
}

Task<bool> RuleEvaluation::compute(const Step& step, const promql::Gathered& source, SteadyTime deadline) {
  if (evaluation_clock() >= deadline) co_return false;
  if (!needs_worker_ && source.points() <= kMaxLoopPoints && source.series() <= kMaxLoopSeries) {
    // CPU time, because a worker is no faster on a busy machine. The other clock is cheaper to read.
    auto brief = group_->options();
    brief.expired = [end = evaluation_clock() + kMaxLoopTime, cpu_end = thread_cpu_time() + kMaxLoopTime] {
      return evaluation_clock() >= end && thread_cpu_time() >= cpu_end;
    };
    step(brief);
    if (!brief.expired()) co_return true;
  }
  needs_worker_ = true;
  const auto options = options_until(deadline);
  bool in_time = false;
  auto computing = async::run_borrowed(pool_, [&] {
    step(options);
    in_time = !options.expired();
  });
  co_await std::move(computing);
  data_->rested();
  co_return in_time;
}

/// The queries of a template are known only once it runs, so it is repeated with the data that it lacked.
Task<bool> RuleEvaluation::compute_with_queries(Step step, promql::Gathered& source, SteadyTime deadline) {
  const auto options = options_until(deadline);
  for (int pass = 1;; ++pass) {
    const bool computed = co_await compute(step, source, deadline);
    auto missing = source.take_missing();
    if (!computed || missing.empty() || pass == kMaxQueryPasses) co_return computed;
    const bool gathered = co_await data_->gather(*group_, std::move(missing), options, source);
    if (!gathered) co_return false;
  }
}

Task<bool> RuleEvaluation::find_alerts(SteadyTime deadline) {
  const auto& rule = *group_->group().rules[rule_];
  const auto at = group_->query_time();
  const auto options = options_until(deadline);
  auto asks = promql::asks_of(*rule.expr, {.start = at, .end = at, .step = 0}, options);
  const bool gathered = co_await data_->gather(*group_, std::move(asks), options, *source_);
  if (!gathered) co_return false;

  const auto& known = group_->alerts(rule_);
  const auto before = known ? known->all().size() : 0;
  needs_worker_ = before > kMaxLoopAlerts;
  Step step = [&](const promql::Options& limited) {
    result_ = rules::ActiveGroup::query(rule, *source_, at, limited);
    if (result_ && known) texts_.identify(*result_, *source_, limited);
  };
  const bool in_time = co_await compute_with_queries(std::move(step), *source_, deadline);
  needs_worker_ = needs_worker_ || (result_ && before + result_->size() > kMaxLoopAlerts);
  co_return in_time;
}

Task<void> RuleEvaluation::expand_annotations(SteadyTime deadline) {
  for (auto size = kFirstTextBatch; texts_.remaining() > 0; size = kTextBatch) {
    promql::Gathered source;
    Step step = [&](const promql::Options& options) { texts_.expand_batch(size, source, options); };
    const bool in_time = co_await compute_with_queries(std::move(step), source, deadline);
    if (!in_time) co_return;
    texts_.accept_batch();
  }
}

Task<rules::ActiveGroup::Prepared> RuleEvaluation::run(const rules::DataHealth& health,
                                                       Nanoseconds& shared_wait) {
  const bool in_time = co_await find_alerts(evaluation_clock() + pool_->timeout());
  if (!in_time) result_ = fail(ErrorKind::timeout, "query timed out in expression evaluation");

  const bool is_alerting = result_ && group_->alerts(rule_);
  if (is_alerting && texts_.remaining() > 0) {
    const bool has_many = result_->size() > rules::AlertTexts::kFewAlerts;
    const auto began = evaluation_clock();
    // A large expression can have few alerts, whose texts need not wait for a worker.
    const bool is_large = std::exchange(needs_worker_, texts_.remaining() > kMaxLoopAlerts);
    co_await expand_annotations(began + (has_many ? std::max(shared_wait, kShortestTextWait) : kTextWait));
    needs_worker_ = needs_worker_ || is_large;
    if (has_many) shared_wait -= evaluation_clock() - began;
  }

  rules::ActiveGroup::Prepared prepared;
  auto preparing = async::run_borrowed(needs_worker_ ? pool_ : nullptr, [&] {
    prepared =
        is_alerting ? texts_.finish(*source_, health) : group_->prepare(rule_, result_, *source_, health);
    // Freeing large data takes long too.
    source_.reset();
    result_ = promql::Vector();
  });
  co_await std::move(preparing);
  if (needs_worker_) data_->rested();
  co_return prepared;
}

}  // namespace qw
