#pragma once
#include <string>
#include <vector>

#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/stalled_owners.hpp"

namespace qw::health {

/// `the group "billing"`, or `the queue "jobs"` if there is no group.
std::string name_consumers(const ConsumerRow& row);

/// The sentences of the alerts about one consumer. Only lag() continues an earlier sentence.
class ConsumerWords {
 public:
  /// Each measurement that a sentence states is added to `figures`.
  ConsumerWords(const ConsumerRow& row, std::vector<std::string>& figures) : row_(&row), figures_(&figures) {}

  /// For a consumer that is stopped, stalled, blocked or slow.
  std::string status(const StalledOwners& owners) const;
  /// For a page whose consumer has a status that seems harmless.
  std::string waiting_backlog() const;
  /// " The lag is about 5 minutes." Empty if it is unknown.
  std::string lag() const;
  std::string lagging() const;
  std::string retention(double seconds_left) const;

 private:
  std::string figure(std::string text) const;
  std::string lag_figure() const;
  std::string waiting() const;
  std::string consumer() const;
  std::string stopped() const;
  std::string stalled_log(const StalledOwners& owners) const;
  std::string stalled_queue() const;

  const ConsumerRow* row_;
  std::vector<std::string>* figures_;
};

}  // namespace qw::health
