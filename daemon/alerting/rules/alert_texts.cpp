#include "daemon/alerting/rules/alert_texts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::rules {
namespace {

/// The period of the rotation grows with the number of alerts, up to the default interval of resending.
constexpr Millis kRotationPerAlert = 50, kLongestRotation = 60'000;
/// A pending alert is shown, but not sent.
constexpr Millis kPendingRotations = 5;

bool same_bits(double a, double b) {
  return std::bit_cast<std::uint64_t>(a) == std::bit_cast<std::uint64_t>(b);
}

/// Whether the texts come out the same for the same labels and, unless they are plain, the same value.
bool all_same(const std::vector<NamedTemplate>& texts, bool same_value) {
  return std::ranges::all_of(texts, [same_value](const NamedTemplate& one) {
    return one.text.is_plain() || (same_value && one.text.is_pure());
  });
}

std::optional<std::size_t> position_of(const AlertStates& states, const Labels& labels) {
  const auto& all = states.all();
  const auto found = std::ranges::lower_bound(
      all, labels, {}, [](const AlertStates::Entry& entry) -> const Labels& { return entry.alert->labels; });
  if (found == all.end() || found->alert->labels != labels) return std::nullopt;
  return static_cast<std::size_t>(found - all.begin());
}

/// Stands in for an annotation whose queries did not finish in time.
std::string static_annotation(std::string_view name, const Rule& rule, const AlertStates::Candidate& alert) {
  if (name == "summary") return rule.name;
  if (name == "first_step") return std::string(kGeneralFirstStep);
  if (name != "description") return "";
  return (alert.target.empty() ? "" : fmt::format("{} {}: ", alert.system, alert.target)) +
         "quorumwatch could not prepare the details of this alert in time.";
}

}  // namespace

Labels alert_labels(const Rule& rule, const Labels& source,
                    const std::function<std::string(const Template&)>& expanded) {
  std::map<std::string, std::string, std::less<>> labels;
  for (const auto& [name, value] : source) {
    if (name != "__name__" && !value.empty()) labels.emplace(name, value);
  }
  for (const auto& label : rule.labels) {
    auto value = expanded(label.text);
    if (value.empty()) {
      labels.erase(label.name);
    } else {
      labels[label.name] = std::move(value);
    }
  }
  labels["alertname"] = rule.name;
  return Labels(std::vector<Labels::Pair>(labels.begin(), labels.end()));
}

void name_own_machine(std::string_view machine, std::string_view alert, const Labels& labels,
                      Labels& annotations) {
  if (machine.empty() || !health::is_built_in(alert) || !annotations.get("host").empty()) return;
  const auto host = labels.get("host");
  if (!host.empty() && host != "localhost") return;
  if (labels.get("system") == kHostSystem || (labels.get("target").empty() && labels.get("cause").empty()))
    annotations.set("host", machine);
}

/// Expands templates over one source, and runs equal queries once.
class AlertTexts::Expander {
 public:
  Expander(AlertTexts& texts, const promql::Source& source, const promql::Options& options)
      : texts_(&texts), source_(&source), options_(&options) {}

  void select(const AlertStates::Candidate& alert) {
    const auto& settings = texts_->group_->settings();
    auto data = std::make_shared<TemplateData>();
    data->labels = alert.source;
    data->value = alert.value;
    data->external_labels = settings.external_labels;
    data->external_url = settings.external_url;
    data_ = std::move(data);
    failures_ = 0;
  }
  std::string expand(const Template& text) {
    const TemplateContext context{.alert = texts_->rule_->name,
                                  .at = texts_->group_->evaluation_time(),
                                  .query = [this](const std::string& query) { return cached(query); }};
    auto made = text.expand(data_, context);
    if (made) return std::move(*made);
    ++failures_;
    return fmt::format("<error expanding template: {}>", made.error().message());
  }
  /// Since select().
  std::size_t failures() const { return failures_; }

 private:
  Result<QuerySamples> cached(const std::string& query) {
    const auto found = results_.find(query);
    return (found != results_.end() ? found : results_.emplace(query, evaluate(query)).first)->second;
  }
  Result<QuerySamples> evaluate(const std::string& query) {
    auto& expr = texts_->parsed_[query];
    if (!expr) {
      auto parsed = promql::parse(query);
      if (!parsed) return fail(ErrorKind::rejected, parsed.error().print(query));
      expr = std::move(*parsed);
    }
    Rule rule;
    rule.expr = expr;
    auto result = ActiveGroup::query(rule, *source_, texts_->group_->query_time(), *options_);
    if (!result) return std::unexpected(result.error());
    QuerySamples samples;
    for (auto& sample : *result)
      samples.push_back(
          std::make_shared<const QuerySample>(QuerySample{std::move(sample.labels), sample.value}));
    return samples;
  }

  AlertTexts* texts_;
  const promql::Source* source_;
  const promql::Options* options_;
  std::shared_ptr<const TemplateData> data_;
  std::size_t failures_ = 0;
  std::unordered_map<std::string, Result<QuerySamples>> results_;
};

AlertTexts::AlertTexts(const ActiveGroup& group, std::size_t rule, Refresh refresh)
    : group_(&group), number_(rule), rule_(group.group().rules[rule].get()), refresh_(refresh) {}

AlertTexts::Urgency AlertTexts::urgency_of(const AlertStates::Entry* old, double value,
                                           std::size_t alerts) const {
  if (old == nullptr) return rule_->hold == 0 ? Urgency::firing : Urgency::pending;
  const auto& alert = *old->alert;
  const auto now = group_->evaluation_time();
  const bool fires = now - alert.active_at >= rule_->hold;
  if (fires && alert.state != AlertState::firing) return Urgency::firing;
  if (old->incomplete || !old->source) return Urgency::pending;
  if (refresh_ == Refresh::all || alerts <= kFewAlerts) {
    // After a rotation, the annotations may be older than the alert's value.
    const bool is_current =
        same_bits(alert.value, value) && group_->alerts(number_)->all().size() <= kFewAlerts;
    return all_same(rule_->annotations, is_current) ? Urgency::none : Urgency::refresh;
  }

  const auto period = std::min(kRotationPerAlert * static_cast<Millis>(alerts), kLongestRotation) *
                      (fires ? 1 : kPendingRotations);
  std::uint64_t hash = 0;
  for (const auto& [name, text] : alert.labels) hash += promql::hash_pair(name, text);
  const auto phase = static_cast<Millis>(hash % static_cast<std::uint64_t>(period));
  const auto before = group_->health(number_).at.value_or(now - period);
  return (now + phase) / period == (before + phase) / period ? Urgency::none : Urgency::refresh;
}

void AlertTexts::identify(const promql::Vector& result, const promql::Source& source,
                          const promql::Options& options) {
  const auto& before = *group_->alerts(number_);
  Expander expander(*this, source, options);
  candidates_.clear();
  candidates_.reserve(result.size());
  due_.clear();
  failures_ = 0;
  std::size_t cursor = 0;
  for (const auto& sample : result) {
    auto& candidate = candidates_.emplace_back();
    candidate.value = sample.value;
    candidate.system = sample.labels.get("system");
    candidate.target = sample.labels.get("target");
    candidate.source = sample.labels;
    candidate.known = before.recall(cursor, sample.labels);
    const auto* old = candidate.known ? &before.all()[*candidate.known] : nullptr;
    if (!old || old->incomplete || !all_same(rule_->labels, same_bits(old->alert->value, sample.value))) {
      expander.select(candidate);
      candidate.labels =
          alert_labels(*rule_, sample.labels, [&](const Template& text) { return expander.expand(text); });
      candidate.incomplete = expander.failures() > 0;
      failures_ += expander.failures();
      candidate.known = position_of(before, candidate.labels);
      old = candidate.known ? &before.all()[*candidate.known] : nullptr;
    }
    // The annotations of a resolved alert describe an earlier fault.
    if (old && old->alert->state == AlertState::inactive) old = nullptr;
    const bool has_new_source = old && old->source && *old->source != sample.labels;
    const auto urgency = has_new_source ? Urgency::pending : urgency_of(old, sample.value, result.size());
    candidate.same_annotations = urgency == Urgency::none;
    if (urgency != Urgency::none) due_.push_back({urgency, candidates_.size() - 1, old == nullptr});
  }
  std::ranges::sort(due_, {}, [](const Due& due) { return std::pair(due.urgency, due.candidate); });
}

bool AlertTexts::expand_batch(std::size_t size, const promql::Source& source,
                              const promql::Options& options) {
  Expander expander(*this, source, options);
  batch_.clear();
  for (const auto& due : std::span(due_).subspan(done_, std::min(size, remaining()))) {
    expander.select(candidates_[due.candidate]);
    std::vector<Labels::Pair> annotations;
    annotations.reserve(rule_->annotations.size());
    for (const auto& annotation : rule_->annotations)
      annotations.emplace_back(annotation.name, expander.expand(annotation.text));
    if (options.expired && options.expired()) return false;
    batch_.push_back({Labels(std::move(annotations)), expander.failures()});
  }
  return true;
}

void AlertTexts::accept_batch() {
  for (auto& [annotations, failures] : batch_) {
    auto& candidate = candidates_[due_[done_++].candidate];
    candidate.annotations = std::move(annotations);
    name_own_machine(group_->settings().machine, rule_->name, candidate.source, candidate.annotations);
    candidate.incomplete = candidate.incomplete || failures > 0;
    failures_ += failures;
  }
  batch_.clear();
  parsed_.clear();
}

ActiveGroup::Prepared AlertTexts::finish(const promql::Source& source, const DataHealth& health) {
  Expander expander(*this, source, group_->options());
  for (const auto& due : std::span(due_).subspan(done_)) {
    auto& candidate = candidates_[due.candidate];
    candidate.incomplete = true;
    candidate.same_annotations = !due.is_new;
    if (!due.is_new) continue;
    expander.select(candidate);
    for (const auto& annotation : rule_->annotations) {
      candidate.annotations.set(annotation.name, annotation.text.queries()
                                                     ? static_annotation(annotation.name, *rule_, candidate)
                                                     : expander.expand(annotation.text));
    }
  }
  auto out = group_->prepare_alerts(number_, std::exchange(candidates_, {}), source, health);
  out.template_failures = failures_;
  return out;
}

ActiveGroup::Prepared AlertTexts::run(const promql::Vector& result, const promql::Source& source,
                                      const DataHealth& health) {
  constexpr std::size_t kBatch = 256;
  identify(result, source, group_->options());
  while (remaining() > 0 && expand_batch(kBatch, source, group_->options())) accept_batch();
  return finish(source, health);
}

}  // namespace qw::rules
