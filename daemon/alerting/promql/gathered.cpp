#include "daemon/alerting/promql/gathered.hpp"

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

void Gathered::add(const Ask& ask, Selection selection) {
  auto& kept = selections_[key_of(ask.matchers, ask.from, ask.to, ask.need)];
  if (kept) return;
  kept = std::move(selection);
  series_ += kept->size();
  for (const auto& series : *kept) points_ += series.points.size();
}

std::vector<Ask> Gathered::take_missing() {
  std::vector<Ask> out;
  for (auto& [key, ask] : missing_) out.push_back(std::move(ask));
  missing_.clear();
  return out;
}

Source::Selection Gathered::fetch(std::span<const store::Matcher> matchers, Millis from, Millis to,
                                  Need need) const {
  auto key = key_of(matchers, from, to, need);
  if (const auto found = selections_.find(key); found != selections_.end()) return found->second;
  missing_.try_emplace(
      std::move(key),
      Ask{.matchers = {matchers.begin(), matchers.end()}, .from = from, .to = to, .need = need});
  return std::make_shared<const std::vector<Series>>();
}

}  // namespace qw::promql
