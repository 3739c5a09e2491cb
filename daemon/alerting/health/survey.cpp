#include "daemon/alerting/health/survey.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/evidence.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

bool are_same(const std::vector<std::string>& names) {
  return std::ranges::count(names, names.front()) == std::ssize(names);
}

}  // namespace

std::string journal_subject(const Sample& sample, std::string_view member) {
  const auto& fault = sample.series->family->fault;
  if (fault.when == journal::FaultWhen::never) return name_in_scope(member, label(&sample, "scope"));
  return fmt::format("{}{}{}", member, member.empty() || fault.label.empty() ? "" : " ",
                     label(&sample, fault.label));
}

std::string journal_subject(const Reading& reading) {
  std::string out;
  for (const auto& [name, value] : reading.labels) out.insert(name == "member" ? 0 : out.size(), value + " ");
  if (!out.empty()) out.pop_back();
  return out;
}

Survey::Selection Survey::select(std::string_view metric, Test test) const {
  Selection out;
  if (metric.empty()) return out;
  const auto consider = [&](const Sample& sample) {
    if (test == nullptr || test(sample.value)) out.push_back(&sample);
  };
  const auto search = [&](const PageLayout& layout, std::span<const Sample> samples) {
    for (const auto& run : layout.runs()) {
      if (run.family->name != metric) continue;
      for (const auto& line : layout.lines().subspan(run.begin, run.end - run.begin))
        consider(samples[line.sample]);
    }
  };
  if (round_->layout) {
    search(*round_->layout, round_->samples);
  } else {
    for (const auto& sample : round_->samples) {
      if (sample.series->family->name == metric) consider(sample);
    }
  }
  if (const auto& more = round_->unexported) search(*more->layout, more->samples);
  return out;
}

Survey::Selection Survey::select(std::string_view metric, std::string_view name, std::string_view value,
                                 Test test) {
  const auto [index, is_new] = indexes_.try_emplace({std::string(metric), std::string(name)});
  if (is_new) {
    for (const auto* sample : select(metric)) index->second[label(sample, name)].push_back(sample);
  }
  const auto found = index->second.find(value);
  if (found == index->second.end()) return {};
  auto out = found->second;
  if (test != nullptr) std::erase_if(out, [test](const Sample* sample) { return !test(sample->value); });
  return out;
}

const Sample* Survey::find(std::string_view metric, const Labels& subject) {
  // `method` is the precision of a consumer's lag, and no part of its name.
  const auto key_of = [](const auto& labels) {
    const auto topic = labels.get("topic");
    return std::array{
        labels.get("member"),         labels.get("scope"),
        labels.get("consumer_group"), topic,
        labels.get("slot"),           topic.empty() ? labels.get("method") : std::string_view()};
  };
  const auto [index, is_new] = by_subject_.try_emplace(metric);
  if (is_new) {
    // Of the series for each status, only one is 1.
    for (const auto* sample : select(metric, metric == metric::kConsumerStatus ? is_positive : nullptr))
      index->second.try_emplace(key_of(sample->series->labels), sample);
  }
  const auto found = index->second.find(key_of(subject));
  return found == index->second.end() ? nullptr : found->second;
}

const Coverage& Survey::coverage() {
  if (!coverage_) coverage_ = Coverage::of(*round_, Coverage::Reader::verdict);
  return *coverage_;
}

const LeadershipRow& Survey::leadership(std::string_view scope) {
  static const LeadershipRow kNone{};
  if (!rows_) rows_ = leaderships_of(round_->samples);
  const auto row = std::ranges::lower_bound(*rows_, scope, {}, &LeadershipRow::scope);
  return row != rows_->end() && row->scope == scope ? *row : kNone;
}

bool Survey::has_completed(std::string_view operation) {
  return !select(metric::kServiceUp, "operation", operation, is_positive).empty() &&
         select(metric::kServiceOutageSeconds, "operation", operation).empty();
}

bool Survey::is_refused() const {
  return std::ranges::all_of(round_->facts->unanswered, [](const Unanswered& failure) {
    return failure.error.kind() == ErrorKind::refused;
  });
}

std::string Survey::with_host(std::string_view member) const {
  const auto host = machine_of(round_->tuning.get(), member);
  return words::member(member, host == machine_of(nullptr, member) ? std::string_view() : host);
}

std::vector<std::string> Survey::names(const Selection& samples) const {
  std::vector<std::string> out;
  for (const auto* sample : samples) {
    if (!label(sample, "member").empty()) out.push_back(with_host(label(sample, "member")));
  }
  return out;
}

std::string Survey::own_host() const {
  const auto& listed = round_->facts->traits.own_host;
  return name_own_host(listed.empty() ? machine_ : machine_of(round_->tuning.get(), listed));
}

std::string Survey::hints(std::string_view member) {
  constexpr std::size_t kMaxHints = 2;
  if (!hints_) {
    hints_.emplace();
    for (const auto& warning : round_->facts->warnings) {
      // describe_members() names the unlisted voters.
      if (warning.reason != GapReason::none || !warning.part.empty()) continue;
      auto& texts = (*hints_)[warning.member];
      if (texts.size() < kMaxHints && std::ranges::count(texts, warning.text) == 0)
        texts.emplace_back(warning.text);
    }
  }
  const auto found = hints_->find(member);
  if (found == hints_->end()) return "";
  std::string out;
  for (const auto text : found->second) out += fmt::format(" Note: {}.", text);
  return out;
}

bool Survey::is_member(std::string_view address) {
  return !select(metric::kMemberUp, "member", address).empty();
}

const Survey::Down& Survey::down() {
  if (down_) return *down_;
  auto& down = down_.emplace(Down());
  for (const auto& failure : round_->facts->unanswered) {
    const bool refuses = failure.error.kind() == ErrorKind::refused;
    if (!refuses && !is_lost(failure.error)) continue;
    down.names.push_back(with_host(failure.member));
    (refuses ? down.refusing : down.unreachable).push_back(down.names.back());
  }
  for (const auto* broker : select(profile_->broker_up_metric, is_zero)) {
    if (is_member(label(broker, "member"))) continue;
    down.names.push_back(with_host(label(broker, "member")));
  }
  std::ranges::sort(down.names, NumericLess());
  down.names.erase(std::ranges::unique(down.names).begin(), down.names.end());
  return down;
}

std::string Survey::reason(std::string_view intro, std::string_view metric, std::string_view member) {
  if (metric.empty()) return "";
  for (const auto* info : select(metric::kFaultInfo, "what", metric.substr(metric.find('_') + 1))) {
    if (member.empty() || label(info, "member") == member)
      return fmt::format(" {} {}.", intro, label(info, "reason"));
  }
  return "";
}

std::string Survey::detail(const Sample& sample) {
  if (!details_) {
    details_.emplace();
    for (const auto& reading : round_->facts->readings) {
      if (!reading.detail.empty()) (*details_)[{reading.family, journal_subject(reading)}] = reading.detail;
    }
  }
  const auto found =
      details_->find({sample.series->family, journal_subject(sample, label(&sample, "member"))});
  return found == details_->end() ? "" : fmt::format(": {}", found->second);
}

Problem& Survey::add(ProblemCode code, const Sample* sample, std::string text,
                     std::initializer_list<std::string_view> without) {
  auto& problem = found_.emplace_back();
  problem.code = &code_of(code);
  problem.target = round_->target;
  for (const auto& [name, value] : sample->series->labels) {
    if (!value.empty() && std::ranges::count(without, name) == 0) problem.labels.set(name, value);
  }
  problem.subject = problem.code->is_measured() ? journal_subject(problem.labels)
                                                : journal_subject(*sample, problem.labels.get("member"));
  problem.text = std::move(text);
  problem.first_step = profile_->problem(code).first_step;
  problem.metric = sample->series->family->name;
  problem.impact = problem.code->impact;
  problem.denied = coverage().denied_parts();
  if (problem.text.empty()) return problem;

  const auto& fault = sample->series->family->fault;
  const std::string_view full = problem.text;
  const bool quotes_fault = !fault.text.empty() && full.contains(fault.text);
  const auto clause = quotes_fault ? fault.text : full.substr(0, full.size() - 1);
  problem.entry = {.kind = fault.kind,
                   .statement = std::string(clause) + detail(*sample),
                   .evidence = {{problem.metric, journal::print_number(sample->value)}},
                   .size = std::nullopt,
                   .flickers = fault.flickers};
  if (fault.when != journal::FaultWhen::never) problem.entry.size = sample->value;
  return problem;
}

std::string sentence(std::vector<std::string> names, std::string_view one, std::string_view several) {
  if (names.empty()) return "";
  const auto predicate = are_same(names) ? one : several;
  return fmt::format(" {} {}.", words::list(std::move(names)), predicate);
}

std::string sentence(std::string_view one, std::string_view several, std::vector<std::string> names) {
  if (names.empty()) return "";
  const auto intro = are_same(names) ? one : several;
  return fmt::format(" {} {}.", intro, words::list(std::move(names)));
}

std::string name_own_host(std::string_view name) {
  return name.empty() ? "the quorumwatch host" : fmt::format("the quorumwatch host {}", name);
}

void advise(Problem& problem, std::string first_step) {
  if (problem.first_step.empty()) problem.first_step = std::move(first_step);
}

}  // namespace qw::health
