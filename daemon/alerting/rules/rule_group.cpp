#include "daemon/alerting/rules/rule_group.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "daemon/alerting/promql/emptiness.hpp"
#include "daemon/alerting/rules/alert_sources.hpp"
#include "daemon/alerting/rules/alert_texts.hpp"
#include "daemon/alerting/rules/written_source.hpp"

namespace qw::rules {

/// What the rules wrote in this cycle and in the one before.
struct ActiveGroup::Written {
  std::vector<std::vector<DerivedSample>> of_rule;
  WrittenSamples cycle;
};

namespace {

std::vector<std::string> recorded_names(const RuleGroup& group) {
  std::vector<std::string> out;
  for (const auto& rule : group.rules) {
    if (!rule->alerting) out.push_back(rule->name);
  }
  return out;
}

/// The series of `before` that `now` does not have.
std::vector<DerivedSeriesPtr> ended_series(const std::vector<DerivedSample>& before,
                                           const std::vector<DerivedSample>& now) {
  std::vector<DerivedSeriesPtr> out;
  // Mostly they are the same, in the same order.
  std::size_t same = 0;
  while (same < std::min(before.size(), now.size()) && before[same].series == now[same].series) ++same;
  if (same == before.size()) return out;
  std::unordered_multimap<std::uint64_t, const Labels*> there;
  for (auto i = same; i < now.size(); ++i)
    there.emplace(now[i].series->labels->hash, &now[i].series->labels->labels);
  for (auto i = same; i < before.size(); ++i) {
    const auto& labels = *before[i].series->labels;
    const auto [first, last] = there.equal_range(labels.hash);
    if (!std::any_of(first, last, [&](const auto& one) { return *one.second == labels.labels; }))
      out.push_back(before[i].series);
  }
  return out;
}

Labels recorded_labels(const Rule& rule, const Labels& source) {
  std::vector<Labels::Pair> pairs;
  pairs.reserve(1 + source.size() + rule.labels.size());
  pairs.emplace_back(kNameLabel, rule.name);
  const auto add = [&pairs](const std::string& name, const std::string& value) {
    if (name != kNameLabel && !value.empty()) pairs.emplace_back(name, value);
  };
  for (const auto& [name, value] : source) {
    if (std::ranges::count(rule.labels, name, &NamedTemplate::name) == 0) add(name, value);
  }
  for (const auto& label : rule.labels) add(label.name, label.text.text());
  return Labels(std::move(pairs));
}

}  // namespace

ActiveGroup::ActiveGroup(RuleGroup group, GroupSettings settings)
    : group_(std::move(group)),
      settings_(std::move(settings)),
      health_(group_.rules.size()),
      families_(recorded_names(group_)),
      written_(std::make_unique<Written>()) {
  written_->of_rule.resize(group_.rules.size());
  for (const auto& rule : group_.rules) {
    states_.push_back(rule->alerting ? std::make_shared<const AlertStates>(rule) : nullptr);
  }
}

ActiveGroup::~ActiveGroup() = default;

void ActiveGroup::begin(Millis at) {
  at_ = at;
  ++cycles_;
  output_ = {};
  written_->cycle.clear(query_time());
}

std::unique_ptr<const promql::Source> ActiveGroup::view(const promql::Source& base) const {
  return std::make_unique<WrittenSource>(base, written_->cycle);
}

promql::Source::Selection ActiveGroup::view(promql::Source::Selection base, const promql::Ask& ask) const {
  return written_->cycle.on_top_of(std::move(base), ask.matchers, ask.from, ask.to);
}

Result<promql::Vector> ActiveGroup::query(const Rule& rule, const promql::Source& source, Millis at,
                                          const promql::Options& options) {
  auto answer = promql::evaluate(*rule.expr, source, at, options);
  if (!answer) return std::unexpected(answer.error());
  if (auto* vector = std::get_if<promql::Vector>(&answer->value)) return std::move(*vector);
  if (const auto* scalar = std::get_if<promql::Scalar>(&answer->value)) {
    return promql::Vector{{.labels = {}, .at = scalar->at, .value = scalar->value}};
  }
  return fail(ErrorKind::rejected, "rule result is not a vector or scalar");
}

ActiveGroup::Prepared ActiveGroup::prepare(std::size_t rule, const promql::Source& source,
                                           const DataHealth& health) const {
  return prepare(rule, query(*group_.rules[rule], source, query_time(), settings_.promql), source, health);
}

ActiveGroup::Prepared ActiveGroup::prepare(std::size_t rule, const Result<promql::Vector>& result,
                                           const promql::Source& source, const DataHealth& health) const {
  Prepared out;
  if (!result) {
    out.error = result.error().message();
  } else if (states_[rule]) {
    return AlertTexts(*this, rule).run(*result, source, health);
  } else {
    record(rule, *result, out);
  }
  if (out.error.empty()) out.ended = ended_series(written_->of_rule[rule], out.samples);
  return out;
}

std::shared_ptr<const void> ActiveGroup::apply(std::size_t rule, Prepared prepared) {
  struct Replaced {
    AlertStatesPtr states;
    std::vector<DerivedSample> written;
  };
  const auto replaced = std::make_shared<Replaced>();
  auto& fared = health_[rule];
  fared.at = at_;
  fared.error = std::move(prepared.error);
  output_.template_failures += prepared.template_failures;
  if (prepared.states) replaced->states = std::exchange(states_[rule], std::move(prepared.states));
  auto& written = written_->of_rule[rule];
  if (!fared.error.empty()) {
    ++output_.failures;
    output_.held.insert(output_.held.end(), written.begin(), written.end());
    return replaced;
  }
  replaced->written = std::exchange(written, std::move(prepared.samples));
  for (const auto& sample : written) {
    // Of two rules that write the same series, the first one has it.
    if (written_->cycle.add(*sample.series, sample.value)) output_.samples.push_back(sample);
  }
  for (auto& series : prepared.ended) {
    written_->cycle.add(*series, store::stale_marker());
    output_.ended.push_back(std::move(series));
  }
  return replaced;
}

bool ActiveGroup::pass_over(std::size_t rule, const promql::StoreSource& source) {
  // Only an evaluation finds that labels do not match, so each rule has one in so many cycles.
  constexpr std::size_t kEvaluatedEach = 24;
  if (!group_.rules[rule]->codes.empty()) {
    write_recorded_alerts(rule);
    return true;
  }
  auto& fared = health_[rule];
  if (!fared.at || !fared.error.empty() || (cycles_ + rule) % kEvaluatedEach == 0) return false;
  if (!written_->of_rule[rule].empty() || (states_[rule] && !states_[rule]->all().empty())) return false;
  const auto spread_of = [&](const promql::VectorSelector& selector, Millis range) {
    const bool just_written = written_->cycle.samples().contains(selector.name);
    return just_written ? std::nullopt : source.spread(selector, query_time(), range);
  };
  if (!promql::is_surely_empty(*group_.rules[rule]->expr, spread_of)) return false;
  fared.at = at_;
  return true;
}

void ActiveGroup::write_recorded_alerts(std::size_t rule) {
  health_[rule].at = at_;
  if (states_[rule]->all().empty() && written_->of_rule[rule].empty()) return;
  auto states = std::make_shared<AlertStates>(*states_[rule]);
  states->forget_resolved(at_);
  Prepared out;
  out.samples = states->write(families_);
  out.ended = ended_series(written_->of_rule[rule], out.samples);
  out.states = std::move(states);
  apply(rule, std::move(out));
}

void ActiveGroup::record_alerts(std::size_t rule, const TargetId& target, std::map<Labels, Labels> firing,
                                Millis at, const DataHealth& health) {
  auto states = *states_[rule];
  states.record(target, std::move(firing), at, health);
  states_[rule] = std::make_shared<const AlertStates>(std::move(states));
}

void ActiveGroup::restore(std::size_t rule, std::vector<ActiveAlert> alerts) {
  auto states = *states_[rule];
  states.restore(std::move(alerts));
  states_[rule] = std::make_shared<const AlertStates>(std::move(states));
}

void ActiveGroup::adopt(std::size_t rule, std::vector<ActiveAlert> alerts) {
  auto states = *states_[rule];
  states.adopt(std::move(alerts));
  states_[rule] = std::make_shared<const AlertStates>(std::move(states));
}

std::vector<ActiveAlertPtr> ActiveGroup::let_go(std::string_view system, std::string_view target) {
  std::vector<ActiveAlertPtr> gone;
  for (auto& one : states_) {
    if (!one) continue;
    auto states = *one;
    auto some = states.let_go(system, target);
    if (some.empty()) continue;
    one = std::make_shared<const AlertStates>(std::move(states));
    gone.insert(gone.end(), some.begin(), some.end());
  }
  return gone;
}

ActiveGroup::Prepared ActiveGroup::prepare_alerts(std::size_t rule,
                                                  std::vector<AlertStates::Candidate> candidates,
                                                  const promql::Source& source,
                                                  const DataHealth& health) const {
  auto states = std::make_shared<AlertStates>(*states_[rule]);
  AlertSources sources(*group_.rules[rule], source, query_time(), settings_.promql);
  const auto look = [&](const ActiveAlert& alert) { return sources.presence(alert); };
  const auto lasted = [&](const ActiveAlert& alert) { return sources.longest_duration(alert); };
  const auto updated = states->update(std::move(candidates), at_, group_.limit,
                                      settings_.keep_without_data ? &health : nullptr, look, lasted);
  states->defer_first_steps(health);
  Prepared out;
  if (updated) {
    out.samples = states->write(families_);
    out.ended = ended_series(written_->of_rule[rule], out.samples);
  } else {
    out.error = updated.error().message();
  }
  out.states = std::move(states);
  return out;
}

void ActiveGroup::record(std::size_t number, const promql::Vector& result, Prepared& into) const {
  struct Known {
    DerivedSeriesPtr series;
    bool is_written = false;
  };
  std::unordered_multimap<std::uint64_t, Known> by_hash;
  by_hash.reserve(result.size());
  for (const auto& sample : written_->of_rule[number])
    by_hash.emplace(sample.series->labels->hash, Known{sample.series});
  for (const auto& sample : result) {
    const promql::SeriesLabels made(recorded_labels(*group_.rules[number], sample.labels));
    const auto [first, last] = by_hash.equal_range(made.hash);
    auto known = std::find_if(
        first, last, [&made](const auto& one) { return one.second.series->labels->labels == made.labels; });
    if (known == last) known = by_hash.emplace(made.hash, Known{families_.make(made.labels)});
    if (std::exchange(known->second.is_written, true)) {
      into.error = "vector contains metrics with the same labelset after applying rule labels";
      return;
    }
    into.samples.push_back({known->second.series, sample.value});
  }
  if (group_.limit > 0 && into.samples.size() > group_.limit) {
    into.error = fmt::format("exceeded limit of {} with {} series", group_.limit, into.samples.size());
  }
}

std::uint64_t ActiveGroup::transitions() const {
  std::uint64_t sum = 0;
  for (const auto& states : states_) sum += states ? states->transitions() : 0;
  return sum;
}

ActiveGroup::Output ActiveGroup::finish() {
  // A series that moved from one rule to another has not ended.
  std::erase_if(output_.ended, [this](const DerivedSeriesPtr& series) {
    return !store::is_stale_marker(written_->cycle.value_of(*series->labels));
  });
  output_.rest = std::make_shared<WrittenSamples::ByName>(written_->cycle.take());
  return std::exchange(output_, {});
}

ActiveGroup::Output ActiveGroup::evaluate(const promql::Source& base, Millis at, const DataHealth& health) {
  begin(at);
  for (std::size_t i = 0; i < size(); ++i) {
    if (!group_.rules[i]->codes.empty()) {
      write_recorded_alerts(i);
      continue;
    }
    const auto source = view(base);
    const auto result = query(*group_.rules[i], *source, query_time(), settings_.promql);
    // Rule tests compare every annotation with that of Prometheus.
    apply(i, result && states_[i]
                 ? AlertTexts(*this, i, AlertTexts::Refresh::all).run(*result, *source, health)
                 : prepare(i, result, *source, health));
  }
  return finish();
}

}  // namespace qw::rules
