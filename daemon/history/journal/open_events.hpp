#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// What began and has not ended, as events tell one after the other.
class OpenEvents {
 public:
  /// Further ones are not kept.
  static constexpr std::size_t kMost = 20'000;

  struct Entry {
    Event began;
    std::optional<Event> update = std::nullopt;  ///< the worst

    const Event& worst() const { return update ? *update : began; }
  };

  void take(const Event& event);
  std::vector<const Entry*> entries() const;
  /// The beginnings, in order of time. Of something that began again without an end, as after kill -9, the
  /// first. Each has the severity, text and evidence of its worst update.
  std::vector<Event> list() const;

 private:
  using Key = std::tuple<TargetId, Kind, std::string, std::string>;
  std::map<Key, Entry> open_;
};

/// What an event is about, whatever it says of it; of events that stay where they are.
using About = std::tuple<std::string_view, std::string_view, Kind, std::string_view, std::string_view>;
About about(const Event& event);

/// The end of what `began` began; says how long it lasted.
Event end_of(const Event& began, WallTime at, std::string text,
             std::vector<std::pair<std::string, std::string>> evidence = {});

}  // namespace qw::journal
