#include "probes/signals/judgement.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {

void Judgement::begin() {
  views_.begin();
  writers_.begin();
  scopes_.begin();
  lock_claims_.begin();
  consumer_lag_.begin();
  backlogs_.begin();
  round_trips_.begin();
  safety_margin_.begin();
  clocks_.begin();
  names_.begin();
  backends_.begin();
  first_poll_ = true;
}

void Judgement::derive(Facts& facts) {
  writers_.derive(facts);
  contacts_.derive(facts);
}

void Judgement::observe(const Facts& facts) {
  views_.observe(facts);
  scopes_.observe(facts);
  lock_claims_.observe(facts);
  consumer_lag_.observe(facts);
  backlogs_.observe(facts);
  round_trips_.observe(facts);
  member_round_trips_.observe(facts);
  safety_margin_.observe(facts);
  clocks_.observe(facts);
  names_.observe(facts);
  backends_.observe(facts);
  if (!std::exchange(first_poll_, false)) return;
  service_.observe(facts);
  restarts_.observe(facts);
  resets_.observe(facts);
  divergence_.observe(facts);
  limits_.observe(facts);
}

void Judgement::keep_only(const MemberNames& members) {
  contacts_.keep_only(members);
  scopes_.keep_only(members);
  round_trips_.keep_only(members);
  member_round_trips_.keep_only(members);
  clocks_.keep_only(members);
}

std::vector<std::string> Judgement::ask_again() const {
  return scopes_.ask_again();
}

std::vector<ReadQuestion> Judgement::ask_reads() {
  return consumer_lag_.ask_reads();
}

std::vector<OffsetQuestion> Judgement::ask_offsets() {
  return consumer_lag_.ask_offsets();
}

std::vector<TrainQuestion> Judgement::ask_trains() const {
  return round_trips_.ask_trains();
}

void Judgement::report(SteadyTime now, Samples& out, ConsumerOverflow* overflow) {
  scopes_.report(now, views_.report(now), out);
  lock_claims_.report(out);
  consumer_lag_.report(now, out, overflow);
  backlogs_.report(now, out, overflow);
  round_trips_.report(now, out);
  safety_margin_.report(member_round_trips_.report(now, out), out);
  clocks_.report(now, out);
  names_.report(now);
  service_.report(out);
  restarts_.report(now, out);
  limits_.report(now);
}

void Judgement::add_readings(std::vector<Reading>& into) const {
  into.insert(into.end(), views_.readings().begin(), views_.readings().end());
  into.insert(into.end(), names_.readings().begin(), names_.readings().end());
  into.insert(into.end(), backends_.readings().begin(), backends_.readings().end());
  for (const auto* readings : {&service_.readings(), &resets_.readings(), &divergence_.readings()})
    into.insert(into.end(), readings->begin(), readings->end());
  limits_.add_readings(into);
}

void Judgement::add_gaps(std::vector<Warning>& into) const {
  writers_.add_hints(into);
  scopes_.add_gaps(into);
  consumer_lag_.add_gaps(into);
  backlogs_.add_gaps(into);
  round_trips_.add_gaps(into);
  clocks_.add_gaps(into);
  into.insert(into.end(), names_.hints().begin(), names_.hints().end());
}

std::vector<ConsumerActivity> Judgement::consumers() const {
  std::vector<ConsumerActivity> out;
  consumer_lag_.add_activity(out);
  backlogs_.add_activity(out);
  std::ranges::sort(out, {}, &ConsumerActivity::key);
  return out;
}

std::span<const MetricFamily* const> signal_families() {
  static const auto all = [] {
    std::vector<const MetricFamily*> families;
    for (const auto part : {Leadership::families(), Scopes::families(), Lock::families(),
                            LockClaims::families(), Replication::families(), ConsumerLag::families(),
                            RoundTrips::families(), MemberRoundTrips::families(), SafetyMargin::families(),
                            Clocks::families(), std::span<const MetricFamily* const>(kServiceFamilies)}) {
      families.insert(families.end(), part.begin(), part.end());
    }
    return families;
  }();
  return all;
}

}  // namespace qw::signals
