#pragma once
#include <boost/asio/io_context.hpp>

#include "probes/target.hpp"
#include "tests/simulator/model/cluster.hpp"

namespace qw::sim {

/// Passes the facts of a model cluster through the daemon's signals.
class Prober final : private Clock {
 public:
  using EarlierAbsences = std::function<probes::Absences(const TargetId&, const Clock&)>;

  Prober(const Environment& environment, const Cluster& cluster, Index daemon, EarlierAbsences earlier = {},
         ObservationSource observations_of = {});

  /// A probe round that begins now. With a timeout, it ends in a later second.
  RoundPtr measure(TuningPtr tuning = nullptr);

 private:
  class ModelProbe;
  SteadyTime steady() const override { return now_; }
  WallTime wall() const override { return WallTime(now_.time_since_epoch()); }
  Facts poll(const probes::Question& question, SteadyTime deadline);

  const Environment* environment_;
  const Cluster* cluster_;
  Index daemon_;
  ObservationSource observations_of_;
  SteadyTime now_;
  asio::io_context io_{1};
  probes::Target target_;
};

}  // namespace qw::sim
