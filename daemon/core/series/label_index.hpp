#pragma once
#include <algorithm>
#include <cstddef>
#include <functional>
#include <list>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/series/store.hpp"

namespace qw::store {

/// Finds the series of one metric by the values of some labels. An index costs memory, so a combination of
/// labels gets one only after it has been requested often. `Line` has a member `track`.
template <class Line>
class LabelIndex {
 public:
  void add(const Line& line) {
    for (auto& index : indexes_) {
      if (!index.entries.empty()) index.entries.insert(index.entry_of(line));
    }
  }
  void remove(const Line& line) {
    for (auto& index : indexes_) {
      if (!index.entries.empty()) index.entries.erase(index.entry_of(line));
    }
  }

  /// A superset of the lines that satisfy the equality matchers, in any order. Nothing: scan `all`.
  std::optional<std::vector<const Line*>> candidates(std::span<const Matcher* const> equalities,
                                                     std::span<Line* const> all) {
    if (equalities.empty() || all.size() <= kMaxScannedLines) return std::nullopt;
    auto& index = index_for(equalities);
    if (++index.lookups <= kScansBeforeIndex) return std::nullopt;
    if (index.entries.empty()) {
      for (const auto* line : all) index.entries.insert(index.entry_of(*line));
    }

    std::size_t hash = 0;
    for (const auto* matcher : equalities) hash = combine(hash, matcher->value);
    std::vector<const Line*> out;
    for (auto entry = index.entries.lower_bound({hash, nullptr});
         entry != index.entries.end() && entry->first == hash; ++entry)
      out.push_back(entry->second);
    return out;
  }

 private:
  static constexpr std::size_t kMaxScannedLines = 64, kScansBeforeIndex = 16, kMaxIndexes = 16;

  static std::size_t combine(std::size_t hash, std::string_view value) {
    return (hash * 31) + std::hash<std::string_view>()(value);
  }

  using Entry = std::pair<std::size_t, const Line*>;
  struct Index {
    std::vector<std::string> labels;
    std::size_t lookups = 0;
    std::set<Entry> entries;  ///< empty until it is built

    Entry entry_of(const Line& line) const {
      std::size_t hash = 0;
      for (const auto& label : labels) hash = combine(hash, line.track.series()->labels.get(label));
      return {hash, &line};
    }
  };

  Index& index_for(std::span<const Matcher* const> equalities) {
    const auto found = std::ranges::find_if(indexes_, [equalities](const Index& index) {
      return std::ranges::equal(index.labels, equalities, {}, {}, &Matcher::label);
    });
    if (found != indexes_.end()) {
      indexes_.splice(indexes_.begin(), indexes_, found);
      return indexes_.front();
    }
    if (indexes_.size() == kMaxIndexes) indexes_.pop_back();
    auto& added = indexes_.emplace_front();
    for (const auto* matcher : equalities) added.labels.push_back(matcher->label);
    return added;
  }

  std::list<Index> indexes_;  ///< the most recently used first
};

}  // namespace qw::store
