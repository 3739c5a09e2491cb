#include "probes/target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include <map>
#include <tuple>

#include "daemon/core/model/fact_bytes.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "probes/own_host.hpp"
#include "probes/signals/tuning_samples.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kProbeSuccess{
    .name = metric::kProbeSuccess,
    .type = MetricType::gauge,
    .help =
        "Whether any member of the target responded in the last probe round. While this is 0, only the probe "
        "and member reachability series are present, and those of a failing write check.",
    .labels = ""};

constexpr MetricFamily kWarnings{
    .name = metric::kTargetWarnings,
    .type = MetricType::gauge,
    .help =
        "Number of warnings for the target, such as a missing privilege or a proxy listed as a member. The "
        "status page and `once` show each warning and its fix.",
    .labels = ""};

/// The first look may use this part of the time, so that second looks, which prove or refute an overlap, have
/// the rest.
constexpr int kFirstLookPercent = 80;

/// Writing so many samples takes about a millisecond.
constexpr std::size_t kManySeries = 2'000;

/// Names in one reason; a target of a hundred members must not fill the log.
constexpr std::size_t kMaxNamed = 3;
constexpr std::size_t kMaxReasons = 4;

/// Then the facts name every member there is. A probe's own readings name none.
bool any_member_spoke(const Facts& facts) {
  return !facts.claims.empty() || !facts.memberships.empty() || !facts.positions.empty() ||
         !facts.round_trips.empty() || !facts.clocks.empty() || !facts.clock_states.empty();
}

/// "connection refused (a, b, c and 2 more), deadline exceeded (d)", the most common first.
std::string reasons_of(const std::vector<Unanswered>& unanswered) {
  std::map<std::string, std::vector<std::string_view>> by_reason;
  for (const auto& one : unanswered) {
    std::string_view reason = one.error.message();
    // Members that are named twice make equal reasons look different.
    const std::string prefix = one.member + ": ";
    // errors-lint: allow: this only shortens the text that is shown
    while (reason.starts_with(prefix)) reason.remove_prefix(prefix.size());
    by_reason[std::string(reason)].push_back(one.member);
  }
  std::multimap<std::size_t, std::string, std::greater<>> by_count;
  for (const auto& [reason, members] : by_reason) {
    std::string text = reason + " (";
    for (std::size_t i = 0; i < members.size() && i < kMaxNamed; ++i)
      text += fmt::format("{}{}", i ? ", " : "", members[i]);
    if (members.size() > kMaxNamed) text += fmt::format(" and {} more", members.size() - kMaxNamed);
    by_count.emplace(members.size(), text + ")");
  }
  std::string out;
  std::size_t listed = 0;
  for (const auto& [count, text] : by_count) {
    if (listed++ == kMaxReasons) return out + ", and others";
    out += (out.empty() ? "" : ", ") + text;
  }
  return out;
}

std::string why_unreachable(const Facts& facts) {
  if (facts.unanswered.empty()) return "the target has no members to probe";
  return "no member answered: " + reasons_of(facts.unanswered);
}

std::string outside_in(const TargetId& id, std::string_view reason) {
  return fmt::format("{} {}: {}", id.system, id.name, reason);
}

/// A second look brings the readings of its member again: the last one counts, since a series has one value
/// in a round.
void add_readings(const std::vector<Reading>& readings, Samples& out) {
  std::map<std::pair<std::string_view, std::vector<Labels::Pair>>, const Reading*> last;
  for (const auto& reading : readings) last[{reading.family->name, reading.labels}] = &reading;
  std::vector<Samples::Label> labels;
  for (const auto& [key, reading] : last) {
    labels.clear();
    for (const auto& [name, value] : reading->labels) labels.push_back({name, value});
    out.add(*reading->family, reading->value, labels);
  }
}

/// Follow-up requests repeat warnings.
void keep_one_each(Round& round) {
  auto& warnings = round.facts->warnings;
  std::ranges::sort(warnings, {}, [](const Warning& one) { return std::tie(one.member, one.text); });
  const auto again = std::ranges::unique(warnings);
  warnings.erase(again.begin(), again.end());
  // Recordings hold what lies within the looks, and must not take in the warnings that signals append.
  constexpr auto kList = fact_list_index(&Facts::warnings);
  for (auto& look : round.looks) look.until[kList] = std::min(look.until[kList], warnings.size());
}

}  // namespace

std::vector<const MetricFamily*> round_families() {
  std::vector<const MetricFamily*> out;
  const auto add = [&out](const auto& families) { out.insert(out.end(), families.begin(), families.end()); };
  add(target_families());
  add(signals::signal_families());
  for (const auto* kind : probe_kinds()) add(kind->metrics);
  return out;
}

std::span<const MetricFamily* const> target_families() {
  static const auto kFamilies = [] {
    std::vector<const MetricFamily*> all{&kProbeSuccess, &kWarnings, &signals::FaultTexts::kFamily};
    for (const auto part : {signals::Reachability::families(), signals::Gaps::families(),
                            signals::Redundancy::families(), signals::tuning_families()})
      all.insert(all.end(), part.begin(), part.end());
    return all;
  }();
  return kFamilies;
}

Absences absences_in(const Round& round) {
  Absences out;
  for (const auto& [series, value] : round.samples) {
    if (value > 0 && series->family->name == metric::kLeaderAbsentSeconds)
      out.emplace(series->labels.get("scope"), round.finished - std::chrono::duration_cast<Nanoseconds>(
                                                                    std::chrono::duration<double>(value)));
  }
  return out;
}

Target::Target(TargetId id, std::unique_ptr<Probe> probe, const Clock& clock, EarlierAbsences earlier)
    : id_(std::move(id)),
      probe_(std::move(probe)),
      clock_(clock),
      earlier_(std::move(earlier)),
      samples_(id_.system, id_.name),
      overflow_(id_.system, id_.name) {}

Task<Round> Target::measure(SteadyTime deadline) {
  auto measuring = measure_unless_delayed(deadline, [] { return OwnDelay::none; });
  auto round = co_await std::move(measuring);
  co_return std::move(round).value_or(Round());
}

Task<std::optional<Round>> Target::measure_unless_delayed(SteadyTime deadline,
                                                          std::function<OwnDelay()> own_delay) {
  thread_.check();
  ++rounds_;
  started_ = clock_.steady();
  at_ = clock_.wall();
  cancelled_ = false;
  apply_tuning();
  Round round = new_round();

  const auto question = first_question();
  auto first = co_await probe_->ask(question, started_ + (deadline - started_) / 100 * kFirstLookPercent);
  first = unless_short_of_resources(std::move(first));
  const auto delay = has_timeout(first) ? own_delay() : OwnDelay::none;
  if (first) {
    const auto before = std::exchange(failed_members_, {});
    for (const auto& failure : first->unanswered) {
      if (delay != OwnDelay::recent || before.contains(failure.member))
        failed_members_.insert(failure.member);
    }
  }
  if (delay == OwnDelay::recent && !(first && doubt_timeouts(*first, failed_members_)))
    co_return std::nullopt;
  if (delay != OwnDelay::none) mention_own_delay(first);

  if (first) {
    prepare_first(round, *first);
    // Without an await, the reply of a probe that ignored its cancellation still counts as a sign of life.
    if (large_) {
      co_await judge([&] { observe_first(round, std::move(*first)); });
    } else {
      observe_first(round, std::move(*first));
    }
    note_look(round, Look::About::members, "");
    co_await follow_up(round, deadline);
  }

  round.finished = clock_.steady();
  if (lists_risks_) round.facts->traits.lists_risks = question.risks;
  round.success = first && !round.facts->responded.empty();
  if (!round.success)
    round.reason = outside_in(id_, first ? why_unreachable(*round.facts) : first.error().message());
  if (round.success && earlier_) resume_absences();

  co_await judge([&] {
    if (!first) judgement_.begin();
    finish(round);
  });
  large_ = large_ || round.samples.size() > kManySeries;
  co_return round;
}

void Target::list_risks(std::function<RoundPtr(const TargetId&)> last_round) {
  lists_risks_ = true;
  last_round_ = std::move(last_round);
}

void Target::request_risks(SteadyTime since) {
  thread_.check();
  fresh_since_ = std::max(since, fresh_since_.value_or(since));
  requested_until_ = clock_.steady() + std::chrono::seconds(1);
}

Question Target::first_question() {
  Question out;
  out.fresh_since = fresh_since_;
  out.risks = lists_risks_ && (fresh_since_ || exchanged_ || redundancy_.is_due(started_));
  if (started_ >= requested_until_) fresh_since_.reset();
  return out;
}

void Target::find_stores(const Facts& facts) {
  stores_ = stores_of(facts.requirements, [this](const TargetId& id) {
    const auto round = last_round_ ? last_round_(id) : nullptr;
    return round ? round->risks : nullptr;
  });
}

/// The labels of Pods are known only after the first poll.
void Target::prepare_first(Round& round, Facts& facts) {
  pod_hosts_.observe(facts.traits.pods);
  apply_tuning();
  round.tuning = facts.traits.consumers.tuning = samples_.tuning();
  if (detects_own_host_)
    facts.traits.own_host = find_own_host(facts, own_names(round.started), round.tuning.get());
  find_stores(facts);
  note_size(facts);
}

void Target::observe_first(Round& round, Facts facts) {
  judgement_.begin();
  judgement_.derive(facts);
  judgement_.observe(facts);
  reachability_.observe(facts, round.started);
  if (exchanged_ && any_member_spoke(facts)) {
    judgement_.keep_only(members_in(facts));
    exchanged_ = false;
    round.new_members = true;
  }
  round.facts = std::move(facts);
}

/// A target stays large: the signals keep its state through rounds with few facts.
void Target::note_size(const Facts& facts) {
  // A packet costs a hundredth of what a queue does.
  large_ = large_ || fact_bytes(facts) - std::span(facts.round_trips).size_bytes() > kManyFactBytes;
}

Task<void> Target::judge(std::function<void()> work) {
  thread_.check();
  if (!large_ || pool_ == nullptr) {
    work();
    co_return;
  }
  if (retired_) throw boost::system::system_error(asio::error::operation_aborted);
  co_await async::run_borrowed(pool_, std::move(work), async::IfCancelled::finish);
  const auto cancellation = co_await asio::this_coro::cancellation_state;
  cancelled_ = cancellation.cancelled() != asio::cancellation_type::none;
}

void Target::exchange_probe(std::unique_ptr<Probe> probe) {
  thread_.check();
  probe_ = std::move(probe);
  memory_.prune();
  exchanged_ = true;
}

Round Target::abandon(std::string_view reason) {
  thread_.check();
  Round round = new_round();
  round.finished = clock_.steady();
  round.reason = outside_in(id_, reason);
  finish(round);
  return round;
}

void Target::apply_tuning() {
  thread_.check();
  const auto& tuning = pod_hosts_.apply(tuning_);
  if (samples_.tuning() == tuning) return;
  samples_.set_tuning(tuning);
  overflow_.set_tuning(tuning);
}

Round Target::new_round() const {
  Round round;
  round.target = id_;
  round.number = rounds_;
  round.started = started_;
  round.at = at_;
  round.tuning = samples_.tuning();
  return round;
}

/// What was found before stays true where nobody can be asked again.
Task<bool> Target::look(Round& round, Question question, SteadyTime deadline) {
  const auto about = question.about();
  auto member = question.only.empty() ? std::string() : question.only.front();
  auto seen = co_await probe_->ask(std::move(question), deadline);
  if (!seen) co_return false;
  seen->traits.consumers.tuning = round.tuning;
  note_size(*seen);
  co_await judge([&] {
    auto facts = std::move(*seen);
    judgement_.derive(facts);
    judgement_.observe(facts);
    round.facts->append(std::move(facts));
  });
  note_look(round, about, std::move(member));
  co_return true;
}

void Target::note_look(Round& round, Look::About about, std::string member) {
  round.looks.push_back({.about = about,
                         .member = std::move(member),
                         .ended = clock_.steady(),
                         .until = round.facts->counts()});
}

/// Sends the requests that the signals need, one kind after the other. Each response decides the next
/// request.
Task<void> Target::follow_up(Round& round, SteadyTime deadline) {
  using enum Look::About;
  static constexpr std::pair<Look::About, unsigned> kMaxFollowUps[]{
      {members, 7}, {reads, 4}, {offsets, 16}, {trains, 4}};
  for (const auto& [about, limit] : kMaxFollowUps) {
    for (unsigned looks = 0; looks < limit && may_look(deadline); ++looks) {
      Question question;
      co_await judge([&, kind = about] { question = next_question(kind); });
      const bool is_empty = question.about() == members && question.only.empty();
      if (is_empty || !may_look(deadline)) break;
      const bool asked = co_await look(round, std::move(question), deadline);
      if (!asked) break;
    }
  }
}

Question Target::next_question(Look::About about) {
  if (about == Look::About::reads) return Question(judgement_.ask_reads());
  if (about == Look::About::offsets) return Question(judgement_.ask_offsets());
  if (about == Look::About::trains) return Question(judgement_.ask_trains());
  // The first member's response may settle the matter, or change which member is next.
  auto members = judgement_.ask_again();
  if (members.size() > 1) members.resize(1);
  return Question(std::move(members));
}

void Target::resume_absences() {
  const auto absences = earlier_(id_);
  if (!absences) return;
  for (const auto& [scope, since] : *absences) judgement_.resume_absence(scope, since);
  earlier_ = nullptr;
}

void Target::finish(Round& round) {
  samples_.add(kProbeSuccess, round.success ? 1 : 0);
  const auto labelled = signals::report_target_labels(samples_);
  const auto always_present = 1 + labelled + reachability_.report(samples_);
  keep_one_each(round);
  const bool judged = round.success || !round.facts->unanswered.empty();
  if (judged) judgement_.report(round.finished, samples_, round.success ? &overflow_ : nullptr);
  if (round.success) round.partitions = judgement_.take_partitions();
  if (judged) round.requests = judgement_.requests();
  if (judged) judgement_.add_readings(round.facts->readings);
  add_readings(round.facts->readings, samples_);
  if (round.success) judgement_.add_gaps(round.facts->warnings);
  overflow_.add_gaps(round.facts->warnings);
  round.unexported = overflow_.take();
  if (round.success && !round.facts->traits.listing_deferred) round.consumers = judgement_.consumers();
  gaps_.report(round.facts->warnings, round.finished, samples_);
  fault_texts_.report(*round.facts, round.success, samples_);
  samples_.add(kWarnings, static_cast<double>(round.facts->warnings.size()));
  round.risks = redundancy_.observe(round, stores_);
  redundancy_.report(samples_);
  signals::report_thresholds(samples_);
  round.samples = samples_.take();
  round.layout = samples_.layout();
  if (round.success) return;
  // An unreachable target has no other series, not even those that the signals remember (truth rule 1).
  // The exceptions are the write check's verdict and the errors of this very round.
  const auto is_remembered = [](const Sample& sample) {
    const auto* family = sample.series->family;
    return !family->name.starts_with("quorumwatch_service_") && family != &signals::FaultTexts::kFamily;
  };
  round.samples.erase(std::remove_if(round.samples.begin() + static_cast<std::ptrdiff_t>(always_present),
                                     round.samples.end(), is_remembered),
                      round.samples.end());
  round.layout = nullptr;
}

}  // namespace qw::probes
