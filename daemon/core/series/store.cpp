#include "daemon/core/series/store.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "daemon/core/base/thread_owner.hpp"
#include "daemon/core/series/budget.hpp"
#include "daemon/core/series/history.hpp"
#include "daemon/core/series/matchers.hpp"

namespace qw::store {
namespace {

/// Prometheus' value.StaleNaN: a signalling NaN that no arithmetic yields.
constexpr std::uint64_t kStaleBits = 0x7ff0000000000002;
constexpr std::size_t kNoLimit = static_cast<std::size_t>(-1);

}  // namespace

double stale_marker() {
  return std::bit_cast<double>(kStaleBits);
}
bool is_stale_marker(double value) {
  return std::bit_cast<std::uint64_t>(value) == kStaleBits;
}

struct Store::Impl {
  explicit Impl(Options options_)
      : options(options_), budget(options.max_series), history(options.retention, options.max_series) {}

  bool keeps_history() const { return options.retention.count() > 0; }

  ThreadOwner thread;
  Options options;
  std::map<TargetId, RoundPtr> rounds;
  Budget budget;
  History history;
  std::size_t samples = 0;  ///< in the last rounds
  std::size_t most_series = kNoLimit;
  std::uint64_t dropped = 0;
  std::uint64_t generation = 0;
  // What was built for readers since the last change.
  mutable SnapshotPtr cached;
  mutable Patterns patterns;
};

Store::Store(Options options) : impl_(std::make_unique<Impl>(options)) {}
Store::~Store() = default;

Store::Impl& Store::impl() const {
  impl_->thread.check();
  return *impl_;
}

void Store::release_thread() {
  impl_->thread.release();
}

void Store::publish(RoundPtr round) {
  const auto offered = round->samples.size();
  round = impl().budget.fit(round);
  impl().dropped += offered - round->samples.size();
  auto& last = impl().rounds[round->target];
  const std::size_t before = last ? last->samples.size() : 0;
  if (impl().samples - before + offered > impl().most_series) set_retention({});
  if (impl().keeps_history()) impl().history.append(*round);
  impl().samples = impl().samples - before + round->samples.size();
  last = std::move(round);
  ++impl().generation;
  impl().cached = nullptr;
}

bool Store::stage(const RoundPtr& round, std::size_t series) {
  // publish() may be about to give up the history.
  const auto last = last_round(round->target);
  const auto others = impl().samples - (last ? last->samples.size() : 0);
  if (!impl().keeps_history() || others + round->samples.size() > impl().most_series) return true;
  return impl().history.stage(impl().budget.fit(round), series);
}

void Store::remember(const Round& round) {
  if (impl().keeps_history()) impl().history.append(round);
}

void Store::reserve(MetricNames names) {
  impl().budget.reserve(std::move(names));
}

void Store::forget(const TargetId& target) {
  impl().budget.forget(target);
  impl().history.forget(target);
  const auto found = impl().rounds.find(target);
  if (found == impl().rounds.end()) return;
  impl().samples -= found->second->samples.size();
  impl().rounds.erase(found);
  ++impl().generation;
  impl().cached = nullptr;
}

SnapshotPtr Store::snapshot() const {
  if (!impl().cached) {
    auto made = std::make_shared<Snapshot>();
    made->generation = impl().generation;
    made->rounds.reserve(impl().rounds.size());
    for (const auto& [target, round] : impl().rounds) {
      (round->derived ? made->derived : made->rounds).push_back(round);
    }
    impl().cached = std::move(made);
  }
  return impl().cached;
}

RoundPtr Store::last_round(const TargetId& target) const {
  const auto found = impl().rounds.find(target);
  return found == impl().rounds.end() ? nullptr : found->second;
}

std::vector<RoundPtr> Store::last_rounds_of(std::string_view system) const {
  std::vector<RoundPtr> out;
  const auto& rounds = impl().rounds;
  for (auto next = rounds.lower_bound({.system = std::string(system), .name = {}});
       next != rounds.end() && next->first.system == system; ++next) {
    if (!next->second->derived) out.push_back(next->second);
  }
  return out;
}

std::vector<SeriesView> Store::select(std::span<const Matcher> matchers, SteadyTime from,
                                      SteadyTime to) const {
  const Selector selector(matchers, impl().patterns);
  if (impl().keeps_history()) return impl().history.select(selector, from, to);
  std::vector<SeriesView> out;
  for (const auto& [target, round] : impl().rounds) {
    if (round->finished < from || round->finished > to) continue;
    for (const auto& sample : round->samples) {
      if (!selector.matches(*sample.series)) continue;
      out.push_back({.series = sample.series, .points = {{.at = round->finished, .value = sample.value}}});
    }
  }
  return out;
}

std::vector<const Track*> Store::find(std::span<const Matcher> matchers) const {
  if (!impl().keeps_history()) return {};
  return impl().history.find(Selector(matchers, impl().patterns));
}

std::uint64_t Store::tracks_version(std::span<const Matcher> matchers) const {
  const auto named = std::ranges::find_if(matchers, [](const Matcher& matcher) {
    return matcher.type == MatchType::equal && matcher.label == "__name__" && !matcher.value.empty();
  });
  return named == matchers.end() ? impl().history.version() : impl().history.version_of(named->value);
}

std::uint64_t Store::changes_of(const std::string& name) const {
  return impl().history.changes_of(name);
}

void Store::mark() {
  impl().history.mark();
}

std::uint64_t Store::tracks_version() const {
  return impl().history.version();
}

void Store::set_retention(Nanoseconds retention) {
  set_retention(retention, kNoLimit);
}

void Store::set_retention(Nanoseconds retention, std::size_t most_series) {
  impl().most_series = most_series;
  if (impl().samples > most_series) retention = {};
  const bool kept = impl().keeps_history();
  impl().options.retention = retention;
  if (!impl().keeps_history()) {
    for (const auto& [target, round] : impl().rounds) impl().history.forget(target);
    return;
  }
  impl().history.set_retention(retention);
  if (kept) return;
  for (const auto& [target, round] : impl().rounds) impl().history.append(*round);
}

Nanoseconds Store::retention() const {
  return impl().options.retention;
}

void Store::keep_longer(std::map<std::string, Nanoseconds> names) {
  impl().history.keep_longer(std::move(names));
}

std::size_t Store::history_bytes() const {
  return impl().history.bytes();
}

std::size_t Store::series() const {
  return impl().keeps_history() ? impl().history.series() : impl().samples;
}
std::uint64_t Store::series_dropped() const {
  return impl().dropped;
}

}  // namespace qw::store
