#pragma once
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/affected_partitions.hpp"
#include "daemon/core/model/consumers.hpp"

namespace qw::health {

/// `the group "billing"`, or `the queue "jobs"` if there is no group.
std::string name_consumers(const ConsumerRow& row);

/// The sentences of the alerts about one consumer. Only lag() continues an earlier sentence.
class ConsumerWords {
 public:
  /// Each measurement that a sentence states is added to `figures`.
  ConsumerWords(const Round& round, const ConsumerRow& row, std::vector<std::string>& figures)
      : round_(&round), row_(&row), figures_(&figures) {}

  // All thresholds are in seconds.
  /// For a consumer that is stopped, stalled, blocked or slow.
  std::string status() const;
  /// For a page whose consumer has a status that seems harmless.
  std::string waiting_backlog() const;
  /// " The lag is about 5 minutes." Empty if it is unknown.
  std::string lag(std::optional<double> threshold = std::nullopt) const;
  /// If the lag is unknown, the threshold applies to the time without progress.
  std::string lagging(double threshold) const;
  std::string retention(double seconds_left, double margin) const;

 private:
  std::string figure(std::string text) const;
  std::string lag_figure() const;
  std::string waiting() const;
  std::string consumer() const;
  std::string stopped() const;
  std::string stalled_log() const;
  std::string stalled_queue() const;
  std::string reason(const AffectedPartitions& named) const;
  std::string threshold_and_reason(double threshold, const AffectedPartitions& affected) const;

  const Round* round_;
  const ConsumerRow* row_;
  std::vector<std::string>* figures_;
};

}  // namespace qw::health
