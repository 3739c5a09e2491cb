#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

/// What the daemon remembers of a consumer's lag. All times are in seconds.
namespace qw::health {

/// The long lags that a consumer has worked off, as a scheduled job does on each run.
struct ClearedLags {
  struct Lag {
    double length = 0;
    double age = 0;  ///< since it was cleared
  };
  static constexpr std::size_t kMaxKept = 8;

  double peak = 0;        ///< of the current lag, once that is long
  std::vector<Lag> kept;  ///< the oldest first

  /// `lag` is 0 without a backlog. A lag that ends while `is_working` is false has expired or was purged.
  void follow(double lag, bool is_working, double elapsed);
  /// The second-longest lag of the last 15 days, so that a single outage is ignored. 0 without two lags.
  double usual() const;
};

/// Whether a consumer that is far behind is catching up. Lag rises between two commits, so only the values
/// directly after a commit are compared.
class LagTrend {
 public:
  void follow(double lag, std::uint64_t backlog, bool has_progressed, double elapsed);
  /// Whether the latest comparison found that neither the lag nor the backlog had fallen.
  bool stays_behind() const { return stays_behind_; }

 private:
  struct Mark {
    double lag = 0;
    std::uint64_t backlog = 0;
    double age = 0;
  };
  std::optional<Mark> mark_;
  bool stays_behind_ = false;
};

}  // namespace qw::health
