#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "daemon/core/series/label_index.hpp"
#include "daemon/core/series/matchers.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/core/series/track.hpp"

namespace qw::store {

/// The points of every series of every target, as far back as somebody looks at its name.
class History {
 public:
  History(Nanoseconds retention, std::size_t max_series) : retention_(retention), max_series_(max_series) {}

  /// Adds the round's samples at its end; series of the target that are not in it get a stale marker.
  void append(const Round& round);
  /// Does the work of append() for so many series in advance; readers see none of it before append(). True:
  /// nothing is left to do. If another round of the target comes instead, this one is appended first.
  bool stage(const RoundPtr& round, std::size_t series);
  void forget(const TargetId& target);
  std::vector<SeriesView> select(const Selector& selector, SteadyTime from, SteadyTime to) const;
  /// The series that match, with or without points; good until version() changes.
  std::vector<const Track*> find(const Selector& selector) const;
  /// Rises when a series comes or goes.
  std::uint64_t version() const { return version_; }
  /// The same for series of that name alone.
  std::uint64_t version_of(const std::string& name) const;
  /// Rises when a series of that name gets another value; 0: there is no such series.
  std::uint64_t changes_of(const std::string& name) const;
  void mark();
  /// Further rounds, and what is there, are kept for so long.
  void set_retention(Nanoseconds retention);
  /// Of these names, where it is longer; set_retention() drops what is then too old.
  void keep_longer(std::map<std::string, Nanoseconds> names);
  std::size_t series() const { return series_; }
  /// What the points take, without the labels.
  std::size_t bytes() const;
  /// How many series all lookups have compared with their selectors.
  std::uint64_t comparisons() const { return comparisons_; }

 private:
  struct Named;
  struct Line {
    Line(SeriesPtr series, const RoundTimes& times) : track(std::move(series), times) {}
    Track track;
    Named* named = nullptr;
    std::uint64_t round = 0;     ///< the last one that had the series
    std::size_t name_index = 0;  ///< where it stands in by_name_
    Nanoseconds longer{0};       ///< as keep_longer() wants it
  };
  struct Target {
    RoundTimes times;
    /// Each key is the series of its line's track, which keeps it alive.
    std::unordered_map<const Series*, Line, SameSeries, SameSeries> lines;
    /// The lines in the order of the last round's samples: the next round mostly has the same, which saves
    /// the look-up.
    std::vector<Line*> order;
    std::vector<Line*> all;  ///< in any order
    std::uint64_t rounds = 0;
    SteadyTime now;                   ///< the end of the newest round, also of one that is staged
    std::size_t most_present = 0;     ///< lines in any round
    std::uint64_t dropped_until = 0;  ///< lines that were last present in this round or earlier are dropped
    // How far the newest round has got.
    RoundPtr staged;
    std::size_t added = 0;    ///< of its samples
    std::size_t present = 0;  ///< lines that it has
    std::size_t checked = 0;  ///< of `all`, for whether they have vanished
  };

  template <class Visit>
  void for_each(const Selector& selector, Visit visit) const;
  Line* find_or_make(Target& target, const SeriesPtr& series, std::size_t position);
  void begin(Target& target, const Round& round);
  bool advance(Target& target, const Round& round, std::size_t series);
  void commit(Target& target, const Round& round);
  void limit_vanished(Target& target) const;
  /// True: nothing is left of the line.
  bool end_vanished(Line& line, const Target& target, RoundTimes::Number usual) const;
  /// The first round of which the series is kept; `usual`: of most.
  RoundTimes::Number first_of(const Line& line, const Target& target, RoundTimes::Number usual) const;
  /// Of most series. Forgets the times that no series needs.
  RoundTimes::Number drop_times(Target& target) const;
  void unlist(const Line& line);

  Nanoseconds retention_;
  std::map<std::string, Nanoseconds> longer_;
  Nanoseconds longest_{0};  ///< of longer_
  std::size_t max_series_;
  std::size_t series_ = 0;
  std::uint64_t version_ = 1;
  std::uint64_t changes_ = 0;
  mutable std::uint64_t comparisons_ = 0;
  std::map<TargetId, Target> targets_;
  struct Named {
    std::vector<Line*> lines;
    std::uint64_t version = 0;
    std::uint64_t changes = 0;
    mutable LabelIndex<Line> index;
  };
  std::unordered_map<std::string, Named> by_name_;
};

}  // namespace qw::store
