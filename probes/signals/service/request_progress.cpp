#include "probes/signals/service/request_progress.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

/// Some counters are read in only a few rounds.
constexpr Nanoseconds kProgressKept = std::chrono::minutes(15);
/// Member names also come from servers.
constexpr std::size_t kMaxProgressCounters = 16'384;

}  // namespace

void RequestProgress::observe(const Facts& facts) {
  evidence_.clear();
  places_.clear();
  for (const auto& work : facts.pending_work) {
    if (!work.needs_progress) continue;
    add_counter({.member = work.member,
                 .operation = work.operation,
                 .kind = work.what,
                 .observed = work.is_unblocked ? Observed::service : Observed::nothing},
                work.progress, work.asked.received);
  }
  for (const auto& counts : facts.write_counts) {
    if (counts.completed)
      add_counter({.member = counts.member, .kind = counts.what}, std::to_string(*counts.completed),
                  counts.asked.received);
  }
  std::erase_if(counters_, [this](const auto& entry) { return latest_ - entry.second.read > kProgressKept; });
}

void RequestProgress::add_counter(RequestEvidence requests, std::string value, SteadyTime read) {
  latest_ = std::max(latest_, read);
  Key key(requests.member, requests.kind);
  if (counters_.size() >= kMaxProgressCounters && !counters_.contains(key)) return;
  auto& counter = counters_.try_emplace(key, Counter{.value = value, .read = read}).first->second;
  if (counter.value != value) counter.moved = read;
  counter.value = std::move(value);
  counter.read = read;

  if (counter.moved) requests.observed = Observed::service;
  places_[std::move(key)] = evidence_.size();
  evidence_.push_back(std::move(requests));
}

void RequestProgress::add_failure(const ServiceResult& failure) {
  const Key key(failure.member, failure.ended_by);
  if (const auto counter = counters_.find(key);
      counter != counters_.end() && counter->second.moved <= failure.asked.received)
    counter->second.moved.reset();

  const auto general_kind = failure.reported ? kStatement : kOwnCheck;
  RequestEvidence harm{.member = failure.member,
                       .operation = failure.operation,
                       .kind = failure.ended_by.empty() ? std::string(general_kind) : failure.ended_by,
                       .observed = Observed::harm,
                       .limited = failure.limited};
  if (const auto place = places_.find(key); place != places_.end()) {
    evidence_[place->second] = std::move(harm);
  } else {
    evidence_.push_back(std::move(harm));
  }
}

}  // namespace qw::signals
