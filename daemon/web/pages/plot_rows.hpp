#pragma once
#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "daemon/web/pages/plots.hpp"

/// A plot with its name and summary, for the main page and for the page of a target.
namespace qw::status {

/// The history of one host or target, or the worst of several.
template <class Value>
struct Plot {
  std::string name;
  History::Slots<Value> slots;
  const History::Target* target = nullptr;  ///< for the names of leaders; null in a shared plot
  double interest = 0;                      ///< 0: nothing happened
  const Tuning* tuning = nullptr;           ///< for the names of the leaders' hosts
  std::size_t elections = 0;                ///< in the journal, during the time of the plot
};

/// Grows with the time of the last slot that `is_bad`, so that current problems come first. 0: there is none.
template <class Value, class IsBad>
double recency(const History::Slots<Value>& slots, IsBad is_bad) {
  return static_cast<double>(slots.rend() - std::find_if(slots.rbegin(), slots.rend(), is_bad));
}

/// The length of so many slots: "about 2m".
std::string lasted(std::ptrdiff_t slots, const TimeAxis& axis);

/// A row: the name, what `draw` writes, and the summary.
void write_plot_row(Html& html, std::string_view name, std::string_view summary, std::string_view style,
                    const std::function<void(std::string_view description)>& draw);

/// Marks each slot in which another member has become leader.
History::Slots<bool> leader_changes(const History::Slots<History::Leader>& slots);
void write_leader_plot(Html& html, const Plot<History::Leader>& plot, const TimeAxis& axis);

}  // namespace qw::status
