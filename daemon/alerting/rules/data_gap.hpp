#pragma once
#include <algorithm>

#include "daemon/alerting/promql/ast.hpp"

namespace qw::rules {

using promql::Millis;

/// The time for which an alert has lacked data since it was last confirmed. Separate gaps add up.
class DataGap {
 public:
  /// Called at each evaluation. A gap lasts until the first evaluation that has data.
  void update(Millis at, bool lacks_data) {
    if (!is_open_ && !lacks_data) return;
    if (!is_open_) begin_ += at - end_;
    end_ = at;
    is_open_ = lacks_data;
  }
  bool is_open() const { return is_open_; }

  /// Moves the start of a period forward, so that its length leaves out the time without data.
  Millis postpone(Millis start) const { return start + std::max<Millis>(0, end_ - std::max(begin_, start)); }

 private:
  Millis begin_ = 0, end_ = 0;  ///< as if all gaps had directly preceded the end of the last one
  bool is_open_ = false;
};

}  // namespace qw::rules
