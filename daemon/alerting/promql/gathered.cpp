#include "daemon/alerting/promql/gathered.hpp"

#include <unordered_map>

namespace qw::promql {

/// Lengths stand before the texts, so that no two selections have the same key.
std::string key_of(std::span<const store::Matcher> matchers, Millis from, Millis to, Source::Need need) {
  constexpr std::size_t kUsualSize = 160;
  std::string key;
  key.reserve(kUsualSize);
  const auto append_bytes = [&key](auto... numbers) {
    (key.append(reinterpret_cast<const char*>(&numbers), sizeof numbers), ...);
  };
  append_bytes(from, to, need);
  for (const auto& matcher : matchers) {
    append_bytes(matcher.type, matcher.label.size(), matcher.value.size());
    key.append(matcher.label).append(matcher.value);
  }
  return key;
}

struct Gathered::Impl {
  std::unordered_map<std::string, Selection> selections;
  std::unordered_map<std::string, Ask> missing;
  std::size_t points = 0, series = 0;
};

Gathered::Gathered() : impl_(std::make_unique<Impl>()) {}
Gathered::~Gathered() = default;

void Gathered::add(const Ask& ask, Selection selection) {
  auto& kept = impl_->selections[key_of(ask.matchers, ask.from, ask.to, ask.need)];
  if (kept) return;
  kept = std::move(selection);
  impl_->series += kept->size();
  for (const auto& series : *kept) impl_->points += series.points.size();
}

std::vector<Ask> Gathered::take_missing() {
  std::vector<Ask> out;
  for (auto& [key, ask] : impl_->missing) out.push_back(std::move(ask));
  impl_->missing.clear();
  return out;
}

std::size_t Gathered::series() const {
  return impl_->series;
}

std::size_t Gathered::points() const {
  return impl_->points;
}

std::vector<Source::Series> Gathered::select(std::span<const store::Matcher> matchers, Millis from,
                                             Millis to) const {
  return *fetch(matchers, from, to, Need::all);
}

Source::Selection Gathered::fetch(std::span<const store::Matcher> matchers, Millis from, Millis to,
                                  Need need) const {
  auto key = key_of(matchers, from, to, need);
  if (const auto found = impl_->selections.find(key); found != impl_->selections.end()) return found->second;
  impl_->missing.try_emplace(
      std::move(key),
      Ask{.matchers = {matchers.begin(), matchers.end()}, .from = from, .to = to, .need = need});
  return std::make_shared<const std::vector<Series>>();
}

}  // namespace qw::promql
